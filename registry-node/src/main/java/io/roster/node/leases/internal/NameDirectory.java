package io.roster.node.leases.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterators;
import com.google.common.collect.Ordering;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.time.Ticker;
import io.roster.net.internal.Waits;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.common.internal.Inline;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.search.OwnerSearch;
import io.roster.node.names.internal.table.NameSpan;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.table.UpdateListener;
import io.roster.node.names.internal.table.WorkerNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lookups, lists and watches for programs outside the cluster. Thread-safe.
 *
 * <p>Invalid input causes an {@link IllegalArgumentException}. An answer that says or implies that
 * a name is gone needs {@link Certainty}: it waits for that, and fails with a {@link
 * CannotKnowException} without it.
 */
public final class NameDirectory {
  /** The prefixes of a program that may see all names. */
  public static final List<String> ALL = List.of("");

  static final Failed LEAVING = new Failed(Problem.UNAVAILABLE, "the node is leaving");

  private static final Failed BEHIND =
      new Failed(Problem.UNAVAILABLE, "the node could not catch up with the others in time");

  private static final int PAGE_MAX = 10_000;
  private static final int WATCHES_MAX = 131_072;

  /** With the thread and the connection of its reader. */
  private static final int WATCH_BYTES = 8 << 10;

  private static final int WAITING_MAX = 1024;
  private static final Duration SYNC_WAIT = Duration.ofSeconds(5);

  /** For a lookup whose caller has stated no timeout. */
  private static final Duration LOOKUP_BUDGET = Duration.ofSeconds(5);

  /** Outlasts an election. */
  private static final Duration CURRENT_WAIT = Duration.ofSeconds(3);

  /** Runs a task when the current change of a name has reached all its watches. */
  final Executor afterChange;

  /** The watches of Java clients that wait for a {@link #catchUp}. */
  final Allowance earlyWatches;

  public final GroupMembers groups;

  private final NodeId self;
  private final Ticker clock;
  private final ByteBudget budget;
  private final Membership membership;
  private final GlobalNames names;
  private final Allowance watches;
  private final Allowance waiting;
  private final Certainty certainty;
  private final Replica replica;
  private final OwnerSearch search;
  private final NameEngine engine;
  private final boolean needsQuorum;
  private final AtomicLong startedWatches = new AtomicLong();
  private final Map<NameFeed, Subscribed> feeds = new ConcurrentHashMap<>();

  private final ListTurns turns = new ListTurns(ListTurns.OF_NODE);

  /** After this, a member whose names are missing is sick or new, and delays no first list. */
  private final AtomicLong syncEndNanos = new AtomicLong(Long.MAX_VALUE);

  private volatile boolean isLeaving;
  private volatile boolean hasSynced;

  /** A feed serves {@code count} watches, each of which has taken {@code bytes}. */
  private record Subscribed(List<NameEvent.Subscription> events, int bytes, AtomicInteger count) {}

  NameDirectory(RegistryService.Ports ports, Ticker clock) {
    self = ports.system().node();
    this.clock = clock;
    budget = ports.budget();
    membership = ports.membership();
    names = ports.names();
    engine = ports.nameEngine();
    replica = ports.table().replica();
    search = OwnerSearch.of(ports.system());
    needsQuorum = ports.quorum().isEnabled();
    afterChange = ports.table().part();
    watches = new Allowance(budget, WATCHES_MAX, "watches of a node");
    earlyWatches = new Allowance(budget, WATCHES_MAX, "watches that wait for a snapshot");
    waiting = new Allowance(budget, WAITING_MAX, "waiting lookups");
    certainty =
        new Certainty(
            ports.system(), membership, replica, clock, () -> endWatches(Certainty.NO_QUORUM));
    groups = new GroupMembers(ports.groups(), certainty, turns, budget);
    membership.subscribe(
        event -> {
          Member member = event.member();
          if (member.id().equals(self)
              && isSynced(member)
              && (!needsQuorum || member.metadata().linkAddress().isPresent())) {
            syncEndNanos.compareAndSet(Long.MAX_VALUE, clock.nowNanos() + SYNC_WAIT.toNanos());
          }
        });
  }

  /** May block if it does not find the name. */
  public Optional<RegistryReply.Entry> name(String name) {
    ProcessName checked = RegistryInput.name(name);
    long startNanos = clock.nowNanos();
    OwnerSearch.Result found = search(checked, LOOKUP_BUDGET).join();
    return found
        .claim()
        .or(() -> certainty.read(() -> names.claim(checked), doubtOf(checked, found, startNanos)))
        .map(NameFeed::entry);
  }

  /** Like {@link #currentName}, but does not block. */
  public CompletableFuture<Optional<RegistryReply.Entry>> currentNameAsync(String name) {
    var _ = votersEngine();
    Optional<Failed> full = waiting.take(0);
    return full.isPresent()
        ? CompletableFuture.failedFuture(new CannotKnowException(full.get()))
        : startWaiting(() -> currentName(name));
  }

  private NameEngine votersEngine() {
    checkArgument(needsQuorum, "a consistent lookup needs a quorum (--quorum)");
    return engine;
  }

  /** Like {@link #name}, but sees every change that was confirmed before this call. Blocks. */
  public Optional<RegistryReply.Entry> currentName(String name) {
    ProcessName checked = RegistryInput.name(name);
    if (!certainty.hasQuorum()) {
      throw new CannotKnowException(Certainty.NO_QUORUM);
    }
    var caughtUp = new CompletableFuture<Boolean>();
    votersEngine().catchUp(CURRENT_WAIT, caughtUp::complete);
    if (!Waits.await(caughtUp, CURRENT_WAIT, false)) {
      throw new CannotKnowException(
          new Failed(Problem.UNAVAILABLE, "the voters have not replied in time"));
    }
    Optional<Claim> claim =
        names
            .claim(checked)
            .or(
                () ->
                    certainty.read(
                        () -> names.claim(checked), () -> certainty.doubts(NameSpan.of(name))));
    checkArgument(
        !claim.map(WorkerNames::isWorker).orElseGet(() -> replica.workers.isReserved(checked)),
        "the voters do not know where the worker %s runs; call the worker, or use a plain lookup",
        name);
    return claim.map(NameFeed::entry);
  }

  /** For operators, who get this node's view even without {@link Certainty}. May block. */
  public Optional<Claim> claim(ProcessName name) {
    return search(name, LOOKUP_BUDGET).join().claim();
  }

  /** The owner of any name. Does not block. */
  public CompletableFuture<Optional<Pid>> whereis(ProcessName name, Duration timeout) {
    Optional<Pid> owner = names.whereis(name);
    if (owner.isPresent()) {
      return completedFuture(owner);
    }
    long startNanos = clock.nowNanos();
    return search(name, timeout)
        .thenCompose(
            found ->
                found.claim().isPresent()
                    ? completedFuture(found.owner())
                    : readAsync(() -> names.whereis(name), doubtOf(name, found, startNanos)));
  }

  /** Without the quorum, it only reads the table. */
  private CompletableFuture<OwnerSearch.Result> search(ProcessName name, Duration timeout) {
    return names
        .claim(name)
        .map(it -> completedFuture(OwnerSearch.Result.of(it)))
        .orElseGet(
            () ->
                certainty.hasQuorum()
                    ? search.find(name, Optional.empty(), timeout)
                    : completedFuture(OwnerSearch.Result.UNKNOWN));
  }

  private BooleanSupplier doubtOf(ProcessName name, OwnerSearch.Result miss, long startNanos) {
    return () -> names.whereis(name).isEmpty() && certainty.doubtsMiss(name, miss, startNanos);
  }

  private BooleanSupplier doubtOf(List<String> prefixes, String after) {
    return () -> prefixes.stream().anyMatch(it -> certainty.doubts(NameSpan.list(it, after)));
  }

  /**
   * The process for a call or a cast. Unlike a lookup, it does not wait for {@link Certainty}: with
   * a quorum, a miss that cannot be confirmed is {@code NotSent}. Does not block.
   *
   * @param gone an owner that has exited, and is never the result
   */
  public CompletableFuture<CallResult<Pid>> recipient(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    Optional<Pid> owner = names.whereis(name);
    if (owner.isPresent() && !owner.equals(gone)) {
      return completedFuture(new CallResult.Replied<>(owner.get()));
    }
    if (!certainty.hasQuorum()) {
      return completedFuture(miss(name, OwnerSearch.Result.UNKNOWN));
    }
    return search
        .find(name, gone, timeout)
        .thenApply(
            found ->
                found
                    .owner()
                    .<CallResult<Pid>>map(CallResult.Replied::new)
                    .orElseGet(() -> miss(name, found)));
  }

  private CallResult<Pid> miss(ProcessName name, OwnerSearch.Result found) {
    if (!certainty.isInformed()) {
      return CallResult.failed(new CallFailure.NotSent(certainty.refusal().detail()));
    }
    return CallResult.failed(
        !needsQuorum
                || (found.isConfirmed() && !certainty.doubtsMiss(name, found, clock.nowNanos()))
            ? new CallFailure.NoSuchName(name)
            : new CallFailure.NotSent("the node cannot confirm that " + name + " has no owner"));
  }

  /**
   * The first names that sort behind {@code after}, within the {@code allowed} prefixes. May block.
   */
  public List<RegistryReply.Entry> names(
      String prefix, List<String> allowed, String after, int limit) {
    checkArgument(
        limit >= 1 && limit <= PAGE_MAX, "expected a limit from 1 to %s, got: %s", PAGE_MAX, limit);
    List<String> prefixes = within(prefix, allowed);
    return certainty.read(
        () -> Streams.stream(claims(prefixes, after)).limit(limit).map(NameFeed::entry).toList(),
        doubtOf(prefixes, after));
  }

  /**
   * All names with the prefix, if they are few and can be read without waiting. Most lists and
   * snapshots are, and a change of threads would take longer than reading them.
   */
  Optional<List<RegistryReply.Entry>> fewNames(String prefix) {
    BooleanSupplier isDoubted = doubtOf(List.of(prefix), "");
    if (!hasSynced || replica.table.hasHidden() || !certainty.isCertain(isDoubted)) {
      return Optional.empty();
    }
    Iterator<Claim> claims = claims(RegistryInput.prefix(prefix), "");
    List<RegistryReply.Entry> entries = NameFeed.take(claims, NameFeed.SMALL_BYTES);
    boolean isWhole = !claims.hasNext() && certainty.isCertain(isDoubted) && !isLeaving;
    return isWhole ? Optional.of(entries) : Optional.empty();
  }

  private <T> CompletableFuture<T> readAsync(Supplier<T> table, BooleanSupplier isDoubted) {
    Optional<T> found = certainty.readIfCertain(table, isDoubted);
    if (found.isPresent()) {
      return completedFuture(found.get());
    }
    if (!certainty.hasQuorum() || waiting.take(0).isPresent()) {
      return CompletableFuture.failedFuture(new CannotKnowException(certainty.refusal()));
    }
    return startWaiting(() -> certainty.read(table, isDoubted));
  }

  /** The caller has taken one of {@link #waiting}. */
  private <T> CompletableFuture<T> startWaiting(Supplier<T> lookup) {
    return CompletableFuture.supplyAsync(lookup, Thread::startVirtualThread)
        .whenComplete((_, _) -> waiting.giveBack(0));
  }

  /**
   * Completes when this node shows the names that others have shown so far, or with false if it
   * cannot. A watch that comes from another node would otherwise lose the newest names for a
   * moment. Dependent stages must not block.
   */
  CompletableFuture<Boolean> catchUp() {
    if (isLeaving || !certainty.hasQuorum()) {
      return completedFuture(false);
    }
    var isDone = new CompletableFuture<Boolean>();
    engine.catchUpWithPeers(CURRENT_WAIT, isDone::complete);
    return isDone.completeOnTimeout(false, SYNC_WAIT.toNanos(), TimeUnit.NANOSECONDS);
  }

  Failed catchUpFailure() {
    if (isLeaving) {
      return LEAVING;
    }
    return certainty.hasQuorum() ? BEHIND : Certainty.NO_QUORUM;
  }

  /** Starts a watch within the {@code allowed} prefixes, which the caller must close. */
  public NameFeed watch(String prefix, List<String> allowed) {
    return watch(prefix, allowed, WATCH_BYTES);
  }

  NameFeed watch(String prefix, List<String> allowed, int bytes) {
    List<String> prefixes = within(prefix, allowed);
    NameFeed feed = newFeed(prefixes);
    synchronized (feed) { // an event can end the feed, which must find its subscription
      watches.take(bytes).ifPresentOrElse(feed::end, () -> subscribe(feed, prefixes, bytes));
    }
    if (isLeaving) {
      feed.end(LEAVING);
    }
    return feed;
  }

  /** A feed that gets no changes, and needs no closing. */
  NameFeed snapshot(String prefix, List<String> allowed) {
    return newFeed(within(prefix, allowed));
  }

  private NameFeed newFeed(List<String> prefixes) {
    var snapshot = new NameFeed.Snapshot(() -> claims(prefixes, ""), doubtOf(prefixes, ""));
    return new NameFeed(budget, names, certainty, snapshot, turns, this::unsubscribe);
  }

  private void subscribe(NameFeed feed, List<String> prefixes, int bytes) {
    NameEvent.Listener listener =
        (NameEvent.Listener & Inline & UpdateListener)
            event -> {
              if (!RegistryInput.isReserved(event.name().value())) {
                feed.onChange(event.name().value());
              }
            };
    var subscriptions = prefixes.stream().map(it -> names.watchPrefix(it, listener)).toList();
    startedWatches.incrementAndGet();
    feeds.put(feed, new Subscribed(subscriptions, bytes, new AtomicInteger(1)));
  }

  /** Counts one more watch for the feed. Returns false if it has ended, or there is no room. */
  boolean share(NameFeed feed) {
    synchronized (feed) {
      Subscribed open = feeds.get(feed);
      if (open == null || watches.take(open.bytes).isPresent()) {
        return false;
      }
      open.count.incrementAndGet();
      startedWatches.incrementAndGet();
      return true;
    }
  }

  /** Ends one watch of the feed, and the feed with its last. */
  void release(NameFeed feed) {
    synchronized (feed) {
      Subscribed open = feeds.get(feed);
      if (open != null && open.count.get() > 1) {
        open.count.decrementAndGet();
        watches.giveBack(open.bytes);
      } else {
        feed.close();
      }
    }
  }

  /** The time since the node started, or last caught up after a loss of the quorum. */
  public Duration sinceCaughtUp() {
    return certainty.sinceCaughtUp();
  }

  public int openWatches() {
    return watches.count();
  }

  public long startedWatches() {
    return startedWatches.get();
  }

  private void unsubscribe(NameFeed feed) {
    Subscribed ended = feeds.remove(feed);
    if (ended != null) {
      ended.events.forEach(NameEvent.Subscription::close);
      for (int i = 0; i < ended.count.get(); i++) {
        watches.giveBack(ended.bytes);
      }
    }
  }

  /** Sorted prefixes that do not overlap, for the allowed names that begin with {@code prefix}. */
  private static List<String> within(String prefix, List<String> allowed) {
    String checked = RegistryInput.prefix(prefix);
    var prefixes = new ArrayList<String>();
    for (String next : Ordering.natural().sortedCopy(allowed)) {
      String both = checked.startsWith(next) ? checked : next;
      if (both.startsWith(checked)
          && (prefixes.isEmpty() || !both.startsWith(prefixes.getLast()))) {
        prefixes.add(both);
      }
    }
    return prefixes;
  }

  private Iterator<Claim> claims(List<String> prefixes, String after) {
    awaitFirstSync();
    return Iterators.concat(Iterators.transform(prefixes.iterator(), it -> claims(it, after)));
  }

  private Iterator<Claim> claims(String prefix, String after) {
    return Iterators.filter(
        replica.claims(prefix, after), claim -> !RegistryInput.isReserved(claim.name().value()));
  }

  /** A node that has just started would report that the names of the others do not exist. */
  private void awaitFirstSync() {
    var waited = Stopwatch.createStarted();
    while (!hasSynced
        && clock.nowNanos() < syncEndNanos.get()
        && waited.elapsed().compareTo(SYNC_WAIT) < 0
        && !membership.members().stream().filter(Member::isUp).allMatch(this::isSynced)) {
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(20));
    }
    hasSynced = true;
  }

  private boolean isSynced(Member member) {
    return member.id().equals(self)
        ? needsQuorum || member.metadata().arbiterReady()
        : names.hasClaimsOf(member.id());
  }

  /** Ends the watches. */
  void close() {
    isLeaving = true;
    endWatches(LEAVING);
  }

  private void endWatches(Failed reason) {
    feeds.keySet().forEach(feed -> feed.end(reason));
  }
}
