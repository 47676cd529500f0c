package io.roster.node.internal.registry;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.Range;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Transport;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.node.internal.listeners.Inline;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import io.roster.node.toolbox.Toolbox;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The registry for programs outside the cluster: lists, watches and leases. The client port and the
 * HTTP port check permissions, and leave the rest to this class. Thread-safe.
 *
 * <p>Lists and watches throw {@link IllegalArgumentException} for invalid input.
 */
public final class RegistryService implements AutoCloseable {
  private static final Range<Long> TTL_MILLIS = Range.closed(1_000L, 3_600_000L);
  private static final int PAGE_MAX = 10_000;
  private static final int WATCHES_MAX = 4096;
  private static final int WATCH_BYTES = 8 << 10;
  private static final int PENDING_MAX = 65_536;
  private static final Duration SYNC_WAIT = Duration.ofSeconds(5);

  private final ProcessSystem system;
  private final Membership membership;
  private final GlobalNames names;
  private final Predicate<ProcessName> isWorker;
  private final LocalLeases local;
  private final LeaseRouter router;
  private final LeaseMoves moves;
  private final NameWaits waits;
  private final Allowance watches;
  private final Allowance acquisitions;
  private final Allowance otherRequests;
  private final Map<NameFeed, NameEvent.Subscription> feeds = new ConcurrentHashMap<>();
  private volatile boolean isLeaving;
  private volatile boolean hasSynced;

  private RegistryService(
      ProcessSystem system,
      Transport transport,
      Membership membership,
      GlobalNames names,
      Predicate<ProcessName> isWorker) {
    this.isWorker = isWorker;
    this.system = system;
    this.membership = membership;
    this.names = names;
    local = new LocalLeases(system, names);
    var links = new LeaseLinks(transport, system.timers(), local);
    router = new LeaseRouter(system, membership, links);
    moves = new LeaseMoves(membership, links);
    waits = new NameWaits(system, names, router);
    watches = new Allowance(system, WATCHES_MAX, "watches of a node");
    acquisitions = new Allowance(system, PENDING_MAX, "pending registrations and waits");
    otherRequests = new Allowance(system, PENDING_MAX, "pending renewals and releases");
  }

  /** Starts on a transport that has no links yet. */
  public static RegistryService start(
      ProcessSystem system,
      Transport transport,
      Membership membership,
      GlobalNames names,
      Predicate<ProcessName> isWorker) {
    var service = new RegistryService(system, transport, membership, names, isWorker);
    return system.extension(RegistryService.class, () -> service);
  }

  public static RegistryService of(ProcessSystem system) {
    return system.extension(
        RegistryService.class,
        () -> {
          throw new IllegalStateException("expected a cluster node, got: " + system.node());
        });
  }

  /** Starts a lease on this node. Returns {@code Opened} or {@code Failed}. */
  public RegistryReply open(long ttlMillis) {
    if (!TTL_MILLIS.contains(ttlMillis)) {
      return new Failed(
          Problem.INVALID, "expected a time to live from 1 s to 1 h, got: " + ttlMillis + " ms");
    }
    var ttl = Duration.ofMillis(ttlMillis);
    return local.open(router.newId(), ttl, ttl.toNanos());
  }

  /**
   * Sends a request to a lease of any node. Dependent stages must not block. Cancelling the result
   * ends a wait.
   */
  public CompletableFuture<RegistryReply> submit(OfLease request) {
    try {
      RegistryInput.check(request, isWorker);
    } catch (IllegalArgumentException e) {
      return completedFuture(new Failed(Problem.INVALID, String.valueOf(e.getMessage())));
    }
    // A node without room must still renew and release.
    Allowance room = request instanceof Acquire ? acquisitions : otherRequests;
    int bytes = request instanceof Acquire acquire ? RegistryInput.bytes(acquire) : 0;
    Optional<Failed> refusal = room.take(bytes);
    if (refusal.isPresent()) {
      return completedFuture(refusal.get());
    }
    if (request instanceof Acquire acquire && acquire.waitMillis() > 0) {
      var wait = waits.start(acquire);
      var _ = wait.whenComplete((_, _) -> room.giveBack(bytes));
      return wait;
    }
    return router.route(request).whenComplete((_, _) -> room.giveBack(bytes)).copy();
  }

  public Optional<RegistryReply.Entry> name(String name) {
    return names.claim(RegistryInput.name(name)).map(NameFeed::entry);
  }

  /** The first names that sort behind {@code after}. Blocks while it reads all names. */
  public List<RegistryReply.Entry> names(
      String prefix, Predicate<String> visible, String after, int limit) {
    checkArgument(
        limit >= 1 && limit <= PAGE_MAX, "expected a limit from 1 to %s, got: %s", PAGE_MAX, limit);
    return claims(RegistryInput.prefix(prefix), visible.and(name -> name.compareTo(after) > 0))
        .map(NameFeed::entry)
        .collect(Comparators.least(limit, Comparator.comparing(RegistryReply.Entry::name)));
  }

  /** The members of a group of the default scope, sorted. */
  public List<Pid> members(String group) {
    return Toolbox.of(system).groups().members(RegistryInput.name(group).value()).stream()
        .sorted()
        .toList();
  }

  /** Starts a watch, which the caller must close. {@code visible} must not block. */
  public NameFeed watch(String prefix, Predicate<String> visible) {
    String checked = RegistryInput.prefix(prefix);
    var feed =
        new NameFeed(system, names, () -> claims(checked, visible).iterator(), this::unsubscribe);
    NameEvent.Listener listener =
        (NameEvent.Listener & Inline)
            event -> {
              String name = event.name().value();
              if (!RegistryInput.isReserved(name) && visible.test(name)) {
                feed.onChange(name);
              }
            };
    synchronized (feed) { // an event can end the feed, which must find its subscription
      watches
          .take(WATCH_BYTES)
          .ifPresentOrElse(feed::end, () -> feeds.put(feed, names.watchPrefix(checked, listener)));
    }
    if (isLeaving) {
      feed.end(LocalLeases.LEAVING);
    }
    return feed;
  }

  private void unsubscribe(NameFeed feed) {
    NameEvent.Subscription events = feeds.remove(feed);
    if (events != null) {
      events.close();
      watches.giveBack(WATCH_BYTES);
    }
  }

  private Stream<Claim> claims(String prefix, Predicate<String> visible) {
    awaitFirstSync();
    return names
        .streamClaims(prefix)
        .filter(
            claim ->
                !RegistryInput.isReserved(claim.name().value())
                    && visible.test(claim.name().value()));
  }

  /** A node that has just started would report that the names of the others do not exist. */
  private void awaitFirstSync() {
    var waited = Stopwatch.createStarted();
    while (!hasSynced
        && waited.elapsed().compareTo(SYNC_WAIT) < 0
        && !membership.members().stream().filter(Member::isUp).allMatch(this::isSynced)) {
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(20));
    }
    hasSynced = true;
  }

  private boolean isSynced(Member member) {
    return member.id().equals(system.node())
        ? member.metadata().arbiterReady()
        : names.hasClaimsOf(member.id());
  }

  /**
   * Closes the service, and moves this node's leases to others. Blocks for at most {@code timeout}.
   */
  public void leave(Duration timeout) {
    close();
    moves.moveAll(local.leave(), timeout);
  }

  /** Ends the watches and waits. */
  @Override
  public void close() {
    isLeaving = true;
    feeds.keySet().forEach(feed -> feed.end(LocalLeases.LEAVING));
    waits.leave();
  }
}
