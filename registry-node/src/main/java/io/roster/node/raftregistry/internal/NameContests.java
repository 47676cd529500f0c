package io.roster.node.raftregistry.internal;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.time.Timers;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesMessage.Confirm;
import io.roster.node.names.internal.NamesMessage.Confirmed;
import io.roster.node.names.internal.NamesMessage.Registered;
import io.roster.node.names.internal.table.ClaimRow.Packed;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Taken;
import io.roster.node.raftregistry.internal.format.RegistryDecision.TooEarly;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Proposes a command that wants a name, until it has a result for its caller.
 *
 * <p>A monitor can fire before the log has the owner's exit. So a name counts as taken by a process
 * only when that process's node confirms it. Otherwise the command is repeated when the name
 * changes, at the latest at the end of that node's tenure.
 */
final class NameContests {

  private static final long FIRST_CHECK_NANOS = 5_000_000L;
  private static final long CHECK_NANOS_MAX = 250_000_000L;

  private final EngineParts parts;
  private final Predicate<ProcessName> isReleasing;
  private final Consumer<ProcessName> hurryExit;
  private final Table<ProcessName, Long, Contest> waiting = HashBasedTable.create();
  private long questions;

  NameContests(
      EngineParts parts, Predicate<ProcessName> isReleasing, Consumer<ProcessName> hurryExit) {
    this.parts = parts;
    this.isReleasing = isReleasing;
    this.hurryExit = hurryExit;
  }

  /** What a caller asks for. */
  interface Bid {
    /** The next attempt, or empty if the caller has given up. */
    Optional<RegistryCommand> command();

    /** Whether a grant would now be undone with an earlier one. */
    default boolean mustWait() {
      return false;
    }

    /** Whether the attempt may wait for the node's next command. */
    default boolean mayDefer() {
      return false;
    }

    /** Whether to check that this owner still runs. */
    boolean doubts(Taken taken);

    void decided(RegistryDecision decision);
  }

  /** All questions of a node have different numbers, because their replies look alike. */
  long nextQuestion() {
    return ++questions;
  }

  void start(ProcessName name, long deadlineNanos, Bid bid) {
    new Contest(name, deadlineNanos, bid).propose();
  }

  void ownerChanged(ProcessName name) {
    if (waiting.containsRow(name)) {
      List.copyOf(waiting.row(name).values()).forEach(Contest::propose);
    }
  }

  void asked(NodeId by, Confirm it) {
    if (holds(it.claim())) {
      parts
          .effects()
          .accept(new NamesEffect.Send(List.of(by), new Confirmed(it.question(), it.claim())));
    } else {
      hurryExit.accept(it.claim().name());
    }
  }

  private boolean holds(Registered claim) {
    return parts.queue().isOpen()
        && claim.id().node().equals(parts.self())
        && !isReleasing.test(claim.name())
        && parts
            .replica()
            .table
            .claim(claim.name().value())
            .filter(it -> it.id().equals(claim.id()))
            .isPresent();
  }

  void confirmed(Confirmed reply) {
    Optional.ofNullable(waiting.get(reply.claim().name(), reply.question()))
        .ifPresent(it -> it.finish(it.last));
  }

  private final class Contest {
    private final ProcessName name;
    private final long deadlineNanos;
    private final Bid bid;
    private RegistryDecision last = new Refused("the request was cancelled");
    private Timers.Scheduled timer = () -> false;
    private long question;

    Contest(ProcessName name, long deadlineNanos, Bid bid) {
      this.name = name;
      this.deadlineNanos = deadlineNanos;
      this.bid = bid;
    }

    void propose() {
      stopWaiting();
      bid.command()
          .filter(_ -> parts.thread().nowNanos() < deadlineNanos)
          .ifPresentOrElse(this::submit, this::giveUp);
    }

    private void submit(RegistryCommand command) {
      if (bid.mustWait()) {
        decided(new TooEarly(parts.log().status().obstacle()));
      } else {
        parts.queue().submit(command, deadlineNanos, bid.mayDefer(), this::decided);
      }
    }

    private void decided(RegistryDecision decision) {
      if (decision instanceof Granted && bid.mustWait()) {
        propose();
        return;
      }
      last = decision;
      if (decision instanceof TooEarly) {
        // An attempt just before the deadline would end as unknown, and hide the reason.
        long leftNanos = Math.max(0, deadlineNanos - parts.thread().nowNanos());
        long delayNanos = leftNanos < 2 * CHECK_NANOS_MAX ? leftNanos : CHECK_NANOS_MAX;
        timer = parts.thread().after(Duration.ofNanos(delayNanos), this::propose);
      } else if (decision instanceof Taken taken && bid.doubts(taken)) {
        verify(taken.owner());
      } else {
        finish(decision);
      }
    }

    private void verify(Pid owner) {
      Packed row = parts.data().row(name);
      if (row == null || !row.owner().equals(owner)) {
        propose();
      } else if (row.token() != 0) {
        finish(last);
      } else {
        question = nextQuestion();
        waiting.put(name, question, this);
        ask(new Registered(name, row.winner().orElseThrow().id()), FIRST_CHECK_NANOS);
      }
    }

    private void ask(Registered claim, long delayNanos) {
      long leftNanos = deadlineNanos - parts.thread().nowNanos();
      if (holds(claim)) {
        finish(last);
      } else if (leftNanos <= 0 || !parts.queue().isOpen()) {
        propose();
      } else {
        if (claim.id().node().equals(parts.self())) {
          hurryExit.accept(name);
        } else {
          parts
              .effects()
              .accept(
                  new NamesEffect.Send(List.of(claim.id().node()), new Confirm(question, claim)));
        }
        timer =
            parts
                .thread()
                .after(
                    Duration.ofNanos(Math.min(delayNanos, leftNanos)),
                    () -> ask(claim, Math.min(2 * delayNanos, CHECK_NANOS_MAX)));
      }
    }

    private void giveUp() {
      finish(
          switch (last) {
            case Taken(Pid owner, _) -> new Refused("waited for node " + owner.nodeName());
            case TooEarly(String cause) -> new Refused(NodeCondition.UNDECIDED + cause);
            default -> last;
          });
    }

    void finish(RegistryDecision decision) {
      stopWaiting();
      bid.decided(decision);
    }

    private void stopWaiting() {
      timer.cancel();
      waiting.remove(name, question);
    }
  }
}
