package io.roster.node.internal.registry;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lookups, lists and watches for programs outside the cluster. Thread-safe.
 *
 * <p>Invalid input causes an {@link IllegalArgumentException}.
 */
public final class NameDirectory {
  static final Failed LEAVING = new Failed(Problem.UNAVAILABLE, "the node is leaving");

  private static final int PAGE_MAX = 10_000;
  private static final int WATCHES_MAX = 4096;
  private static final int WATCH_BYTES = 8 << 10;
  private static final Duration SYNC_WAIT = Duration.ofSeconds(5);

  private final ProcessSystem system;
  private final Membership membership;
  private final GlobalNames names;
  private final Allowance watches;
  private final Map<NameFeed, NameEvent.Subscription> feeds = new ConcurrentHashMap<>();
  private volatile boolean isLeaving;
  private volatile boolean hasSynced;

  NameDirectory(ProcessSystem system, Membership membership, GlobalNames names) {
    this.system = system;
    this.membership = membership;
    this.names = names;
    watches = new Allowance(system, WATCHES_MAX, "watches of a node");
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
      feed.end(LEAVING);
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

  /** Ends the watches. */
  void close() {
    isLeaving = true;
    feeds.keySet().forEach(feed -> feed.end(LEAVING));
  }
}
