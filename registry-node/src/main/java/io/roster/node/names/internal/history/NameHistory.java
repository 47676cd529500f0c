package io.roster.node.names.internal.history;

import com.google.common.base.Strings;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.HybridClock;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.OwnerNote.Grant;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.table.WorkerNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notes why owners end, as far as this node can tell. Reasons are not replicated, and a
 * registration writes nothing: a reader merges the notes of all nodes into a {@link HistoryReport}.
 *
 * <p>The names thread reports exits and changes. The other methods are thread-safe.
 */
public final class NameHistory {
  private static final Logger LOG = Loggers.of(NameHistory.class);
  private static final int LOSSES_LOGGED = 20;
  private static final int STATES_MAX = 20;
  private static final int KEPT_EXITS_MAX = 1_000;
  private static final int RECALLED_BYTES_MAX = 1 << 20;

  public final LeaseOwners leases = new LeaseOwners();

  public final OwnerCode code;

  private final NodeId self;
  private final Replica replica;
  private final Membership membership;
  private final NodeCondition condition;
  private final NoteShelves shelves =
      new NoteShelves(EndedShare.HISTORY.bytes(), System.currentTimeMillis());

  /** Guarded by this. */
  private final RecentMap<Pid, Boolean> downChildren =
      new RecentMap<>(EndedShare.HISTORY_OWNERS.bytes() / 4, (_, _) -> 96);

  /** Guarded by this. */
  private final RecentMap<List<?>, OwnerNote> states = new RecentMap<>(STATES_MAX, (_, _) -> 1);

  private volatile BiConsumer<OwnerNote, Optional<Pid>> listener = (_, _) -> {};

  // Confined to the names thread.
  private final LogLimit lossLog;
  private final RecentMap<Pid, ExitReason> keptExits = new RecentMap<>(KEPT_EXITS_MAX, (_, _) -> 1);
  private long losses;
  private @Nullable Exit exit;

  private record Exit(Pid pid, ExitReason reason) {}

  /**
   * What one node remembers. Nodes exchange it as JSON.
   *
   * @param sinceMs it has forgotten no later end
   */
  public record Recalled(String node, List<OwnerNote> notes, long sinceMs, boolean truncated) {}

  public NameHistory(ProcessSystem system, Replica replica, Membership membership) {
    code = new OwnerCode(system, leases);
    self = system.node();
    this.replica = replica;
    this.membership = membership;
    condition = NodeCondition.of(system);
    lossLog = new LogLimit(system.ticker(), Duration.ofSeconds(10));
    DownChildren.of(system).listen(this::staysDown);
  }

  public static NameHistory of(ProcessSystem system) {
    return ProcessRuntime.of(system).nodeExtension(NameHistory.class);
  }

  /** {@code only} gets each owner that lookups no longer show, and the next. It must not block. */
  public void listen(BiConsumer<OwnerNote, Optional<Pid>> only) {
    listener = only;
  }

  /** Runs {@code release}, which frees the names of a local process that has exited. */
  public void exited(Pid pid, ExitReason reason, Runnable release) {
    exit = new Exit(pid, reason);
    try {
      release.run();
    } finally {
      exit = null;
    }
  }

  /** Keeps the reason of the present exit, if any, for the changes that are reported later. */
  public void keepExit() {
    if (exit != null) {
      keptExits.put(exit.pid, exit.reason);
    }
  }

  /** Lookups show {@code now} instead of {@code before}. */
  public void changed(Claim before, Optional<Claim> now) {
    if (now.isEmpty() || !continues(before, now.get())) {
      OwnerNote note = explain(before, now);
      add(note);
      listener.accept(note, now.map(Claim::owner));
    }
  }

  /** A lease never takes a name over, so within one tenure it has only moved. */
  private boolean continues(Claim before, Claim now) {
    return before.owner().equals(now.owner())
        || (before.since() == now.since() && leases.find(now.owner()) != null);
  }

  private OwnerNote explain(Claim before, Optional<Claim> now) {
    Pid owner = before.owner();
    if (now.isPresent() && now.get().since() == before.since()) {
      return note(before, OwnerEnd.TAKEN_OVER, describe(now.get()));
    } else if (!owner.node().equals(self)) {
      return note(before, guess(owner.node()), "");
    } else if (leases.find(owner) != null) {
      return note(before, OwnerEnd.UNKNOWN, ""); // a lease can outlive its process
    }
    ExitReason reason = exit != null && exit.pid.equals(owner) ? exit.reason : keptExits.get(owner);
    if (reason != null) {
      // A process that traps the signal of its node exits with a reason of its own.
      return explainExit(before, condition.obstacle().orElse(reason));
    }
    return note(before, now.isEmpty() ? OwnerEnd.RELEASED : OwnerEnd.UNKNOWN, "");
  }

  private OwnerEnd guess(NodeId node) {
    Member member = membership.member(node.name()).orElse(null);
    if (member == null || !member.id().equals(node) || member.state() == MemberState.DEAD) {
      return OwnerEnd.UNREACHABLE;
    }
    return member.isUp() && !member.metadata().leaving() ? OwnerEnd.UNKNOWN : OwnerEnd.NODE_LEFT;
  }

  private OwnerNote explainExit(Claim claim, ExitReason reason) {
    return switch (reason) {
      case ExitReason.Normal _ -> note(claim, OwnerEnd.EXITED, "Normal");
      case ExitReason.Shutdown(String detail) when !Strings.isNullOrEmpty(detail) ->
          note(claim, OwnerEnd.EXITED, "Shutdown: " + detail);
      case ExitReason.Shutdown _ when Claim.isLock(claim.name()) ->
          note(claim, OwnerEnd.RELEASED, "");
      case ExitReason.Shutdown _ -> note(claim, OwnerEnd.EXITED, "Shutdown");
      case ExitReason.Moved(Pid to) -> note(claim, OwnerEnd.EXITED, "Moved to " + to);
      case ExitReason.QuorumLost _ -> note(claim, OwnerEnd.QUORUM_LOST, "");
      case ExitReason.NodeLeaving(NodeName node) when node.equals(self.name()) ->
          note(claim, OwnerEnd.NODE_LEFT, "");
      case ExitReason.NameConflict(ProcessName name, Pid winner) ->
          note(claim, OwnerEnd.CONFLICT, name + " to " + describe(winner));
      case ExitReason.Killed _ -> note(claim, OwnerEnd.CRASHED, "Killed");
      // The detail is a user's object, whose toString must not run on the names thread.
      case ExitReason.Crashed(String summary, _) ->
          note(claim, OwnerEnd.CRASHED, "Crashed: " + summary);
      default -> note(claim, OwnerEnd.CRASHED, reason.toString());
    };
  }

  /** Adds a reason that the change of the lookups does not show. */
  public void ended(Claim claim, OwnerEnd cause, String detail) {
    add(note(claim, cause, detail));
  }

  public void lost(Claim claim, Claim winner) {
    ended(claim, OwnerEnd.CONFLICT, "to " + describe(winner));
  }

  /** Corrects the last takeover, because the claims do not tell a transfer from one. */
  public void transferred(Pid from, Registration outcome) {
    if (outcome instanceof Registration.Registered(ProcessName name, _)) {
      shelves.of(name.value()).reversed().stream()
          .filter(it -> it.cause() == OwnerEnd.TAKEN_OVER && it.grant().pid().equals(from))
          .findFirst()
          .ifPresent(it -> add(it.withCause(OwnerEnd.TRANSFERRED)));
    }
  }

  /** A worker has merged or kept a state. It tries a kept one again whenever it starts. */
  public synchronized void triedMerge(ProcessName worker, Grant state, OwnerEnd result) {
    var note = new OwnerNote(worker.value(), state, System.currentTimeMillis(), result, "", false);
    states.put(note.key(), note.orBetter(states.view().getOrDefault(note.key(), note)));
    if (result == OwnerEnd.MERGED) {
      add(note); // the store lists the kept ones
    }
  }

  /** The latest states that workers have merged or kept on this node. */
  public synchronized Recalled recallStates() {
    return new Recalled(self.name().value(), List.copyOf(states.view().values()), 0, false);
  }

  private synchronized void staysDown(Pid child) {
    downChildren.put(child, true);
  }

  private synchronized boolean isDown(Pid child) {
    return downChildren.get(child) != null;
  }

  private void add(OwnerNote note) {
    if (note.cause() == OwnerEnd.QUORUM_LOST) {
      logLoss(note);
    }
    shelves.add(note);
  }

  private void logLoss(OwnerNote note) {
    losses = lossLog.startsSeries("loss") ? 1 : losses + 1;
    if (losses <= LOSSES_LOGGED) {
      LOG.warn("name {}: {} lost it with the quorum (QuorumLost)", note.name(), note.grant().pid());
    } else if (losses == LOSSES_LOGGED + 1) {
      LOG.warn("names: more than {} were lost with the quorum; see roster history", LOSSES_LOGGED);
    }
  }

  private OwnerNote note(Claim claim, OwnerEnd cause, String detail) {
    return new OwnerNote(
        claim.name().value(), grant(claim), System.currentTimeMillis(), cause, detail, false);
  }

  private Grant grant(Claim claim) {
    long sinceMs = HybridClock.millis(claim.since());
    ClaimHolder lease = leases.find(claim.owner());
    boolean isReservation = claim.id().number() == 0 && !WorkerNames.isWorker(claim);
    if (lease != null || isReservation) {
      ClaimHolder holder = lease == null ? new ClaimHolder("", "", "", "") : lease;
      return new Grant(
          claim.owner(),
          claim.since(),
          true,
          holder.label(),
          holder.node(),
          holder.address(),
          replica.table.tokenOf(claim),
          sinceMs);
    }
    String holder = Claim.isLock(claim.name()) ? claim.metadata().getOrDefault("owner", "") : "";
    return new Grant(
        claim.owner(), claim.id().number(), false, holder, "", "", claim.epoch(), sinceMs);
  }

  private String describe(Claim claim) {
    Grant grant = grant(claim);
    ClaimHolder holder = grant.claimHolder();
    return holder.node().isEmpty()
        ? "lease " + holder.describe()
        : grant.owner() + " on " + holder.node();
  }

  /** The pid of a lease would name its host. */
  private String describe(Pid owner) {
    ClaimHolder lease = leases.find(owner);
    return lease == null ? owner.toString() : "lease " + lease.describe();
  }

  /** The past and present owners of these names. Without names, one note of each lost name. */
  public Recalled recall(List<String> names) {
    Iterator<OwnerNote> all =
        names.isEmpty()
            ? shelves.losses().iterator()
            : names.stream().flatMap(this::notesOf).iterator();
    var notes = new ArrayList<OwnerNote>();
    for (int bytes = 0; bytes < RECALLED_BYTES_MAX && all.hasNext(); ) {
      OwnerNote note = all.next();
      notes.add(note.forReaders(isDown(note.grant().pid())));
      bytes += note.bytes();
    }
    long sinceMs = names.stream().mapToLong(shelves::sinceMs).max().orElse(shelves.sinceMs(""));
    return new Recalled(self.name().value(), notes, sinceMs, all.hasNext());
  }

  private Stream<OwnerNote> notesOf(String name) {
    Optional<Claim> present = replica.claim(new ProcessName(name));
    return Stream.concat(
        shelves.of(name).stream(), present.map(it -> note(it, OwnerEnd.NONE, "")).stream());
  }
}
