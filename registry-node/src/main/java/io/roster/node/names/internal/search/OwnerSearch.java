package io.roster.node.names.internal.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Comparators;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import io.roster.net.membership.Membership;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.NamesMessage.Registered;
import io.roster.node.names.internal.NamesMessage.Verified;
import io.roster.node.names.internal.NamesMessage.Verify;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the owner of a name whose claim may still be on its way to this node. Thread-safe and
 * non-blocking. Dependent stages must not block.
 *
 * <p>The name store has a claim before its registration returns, but also for a moment after its
 * release. So the owner's node must verify it. That node sends its changes before its reply, so
 * that later lookups find the name too. A search also ends as soon as the claim arrives.
 */
public final class OwnerSearch {

  /** Beyond this, the oldest search ends, whose claim has had the most time to arrive. */
  static final int BEGUN_MAX = 16_384;

  /** With those that wait for the thread. Further searches end at once. */
  static final int SEARCHES_MAX = 65_536;

  private static final Duration STORE_WAIT = Duration.ofMillis(500);

  /** Longer, because the name probably exists, and its call would wait for that node anyway. */
  private static final Duration OWNER_WAIT = Duration.ofSeconds(2);

  /** {@code table} is the lookup in local memory. */
  public record Ports(
      Function<ProcessName, Optional<Claim>> table,
      BiConsumer<StoreOperation, Consumer<StoreAnswer>> store,
      Membership members,
      BiConsumer<NodeId, NamesMessage> send) {}

  /** Without a claim and a confirmation, the name may have an owner. */
  public record Result(Optional<Claim> claim, boolean isConfirmed) {
    static final Result FREE = new Result(Optional.empty(), true);
    public static final Result UNKNOWN = new Result(Optional.empty(), false);

    public static Result of(Claim claim) {
      return new Result(Optional.of(claim), true);
    }

    public Optional<Pid> owner() {
      return claim.map(Claim::owner);
    }
  }

  private final NodeId self;
  private final Ports ports;
  private final Scheduler thread;
  private final StoreReads reads;
  private final Set<Search> open = ConcurrentHashMap.newKeySet();
  private final SequencedSet<Search> begun = new LinkedHashSet<>();

  /** Other threads only test for a key. */
  private final Map<ProcessName, Set<Search>> byName = new ConcurrentHashMap<>();

  /** The searches that share a read get the same answer in a row, and share its verification. */
  private @Nullable StoreAnswer lastVerified;

  private volatile boolean isClosed;

  /** {@code thread} is not that of the names, so that a flood delays no registration. */
  public OwnerSearch(NodeId self, Ports ports, Scheduler thread) {
    this.self = self;
    this.ports = ports;
    this.thread = thread;
    reads = new StoreReads(ports.store, thread);
  }

  public static OwnerSearch of(ProcessSystem system) {
    return ProcessRuntime.of(system).nodeExtension(OwnerSearch.class);
  }

  /**
   * Takes at most half of {@code budget}, so that a miss does not become a timeout.
   *
   * @param gone an owner that has exited, and is never the result
   */
  public CompletableFuture<Result> find(ProcessName name, Optional<Pid> gone, Duration budget) {
    var search = new Search(name, gone, budget);
    Optional<Result> known = search.inTable();
    if (known.isPresent() || !search.limit.isPositive() || open.size() >= SEARCHES_MAX) {
      return completedFuture(known.orElse(Result.UNKNOWN));
    }
    open.add(search);
    thread.execute(search::begin);
    if (isClosed) {
      close();
    }
    return search.result;
  }

  /** The table shows a new owner. */
  public void onClaim(ProcessName name) {
    forSearches(name, search -> search.inTable().ifPresent(search::end));
  }

  /** Call it after the table has handled the message, and so all earlier changes of its sender. */
  public void onVerified(Verified reply) {
    for (int i = 0; i < Math.min(reply.registrations().size(), reply.valid().size()); i++) {
      Registered one = reply.registrations().get(i);
      boolean isValid = reply.valid().get(i);
      forSearches(one.name(), search -> search.onVerified(one, isValid));
    }
  }

  private void forSearches(ProcessName name, Consumer<Search> action) {
    if (byName.containsKey(name)) {
      thread.execute(() -> List.copyOf(byName.getOrDefault(name, Set.of())).forEach(action));
    }
  }

  /** Pending and later searches end without a confirmation. */
  public void close() {
    isClosed = true;
    open.forEach(search -> search.complete(Result.UNKNOWN));
  }

  /** False for a node that gossip does not know, because it may have just joined. */
  public static boolean isGone(NodeId node, Membership members) {
    return members
        .member(node.name())
        .filter(known -> known.id().equals(node) ? !known.isUp() : known.id().compareTo(node) > 0)
        .isPresent();
  }

  /** Confined to the thread, from {@link #begin} on. */
  private final class Search {
    final CompletableFuture<Result> result = new CompletableFuture<>();
    final Duration limit;
    private final ProcessName name;
    private final Optional<Pid> gone;
    private final long startNanos = thread.nowNanos();
    private final Consumer<StoreAnswer> reader = this::onRead;
    private Timers.Scheduled timeout = () -> false;
    private @Nullable Claim unverified;

    Search(ProcessName name, Optional<Pid> gone, Duration budget) {
      this.name = name;
      this.gone = gone;
      limit = Duration.ofNanos(Comparators.min(budget, OWNER_WAIT.plus(OWNER_WAIT)).toNanos() / 2);
    }

    Optional<Result> inTable() {
      return ports.table.apply(name).filter(this::mayBeAlive).map(Result::of);
    }

    private boolean mayBeAlive(Claim claim) {
      return !gone.equals(Optional.of(claim.owner()));
    }

    void begin() {
      if (begun.size() == BEGUN_MAX) {
        begun.getFirst().end(Result.UNKNOWN);
      }
      begun.add(this);
      byName.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(this);
      endAfter(Comparators.min(limit, STORE_WAIT));
      inTable().ifPresentOrElse(this::end, () -> reads.add(name, reader));
    }

    /** In two steps, so that replies can still arrive after a pause of this node. */
    private void endAfter(Duration total) {
      timeout.cancel();
      var half = Duration.ofNanos(total.toNanos() / 2);
      Runnable secondHalf = () -> timeout = thread.after(half, () -> end(Result.UNKNOWN));
      timeout = thread.after(half.minusNanos(thread.nowNanos() - startNanos), secondHalf);
    }

    private void onRead(StoreAnswer answer) {
      if (result.isDone()) {
        return;
      }
      switch (answer) {
        case StoreAnswer.Taken taken when mayBeElsewhere(taken.holder()) -> verify(taken);
        case StoreAnswer.Taken _, StoreAnswer.Released _ -> end(Result.FREE);
        default -> end(Result.UNKNOWN);
      }
    }

    /** The table does not lag for local processes. */
    private boolean mayBeElsewhere(Claim claim) {
      NodeId node = claim.owner().node();
      return mayBeAlive(claim) && !node.equals(self) && !isGone(node, ports.members);
    }

    @SuppressWarnings("ReferenceEquality") // an equal answer of a later read needs its own reply
    private void verify(StoreAnswer.Taken taken) {
      Claim claim = taken.holder();
      unverified = claim;
      endAfter(limit);
      if (taken != lastVerified) {
        lastVerified = taken;
        var question = new Verify(List.of(new Registered(name, claim.id())));
        ports.send.accept(claim.owner().node(), question);
      }
    }

    void onVerified(Registered registered, boolean isValid) {
      Claim claim = unverified;
      if (claim != null && claim.id().equals(registered.id())) {
        unverified = null;
        end(isValid ? Result.of(claim) : Result.FREE);
      }
    }

    void end(Result unlessInTable) {
      timeout.cancel();
      begun.remove(this);
      reads.remove(name, reader);
      byName.computeIfPresent(name, (_, all) -> all.remove(this) && all.isEmpty() ? null : all);
      complete(inTable().orElse(unlessInTable));
    }

    void complete(Result found) {
      open.remove(this);
      result.complete(found);
    }
  }
}
