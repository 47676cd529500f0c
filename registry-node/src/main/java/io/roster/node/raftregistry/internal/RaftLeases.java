package io.roster.node.raftregistry.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Audit;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.node.leases.internal.LeaseEngine;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.EndReasons;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.message.ReleasedTexts;
import io.roster.node.leases.internal.protocol.ClientLeaseEffect;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import io.roster.node.leases.internal.protocol.NameWaits;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.turns.LineInput;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drop;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Take;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Cancelled;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Done;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Ended;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Full;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Renewed;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Taken;
import io.roster.node.raftregistry.internal.format.RegistryDecision.TooEarly;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Unknown;
import io.roster.node.raftregistry.internal.state.RegistryData.LiveLease;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Turns the requests of holders into commands. Any node with the quorum serves any lease. */
final class RaftLeases implements LeaseEngine {

  /** A waiter behind this many is in no hurry with its first attempt. */
  private static final int LONG_LINE = 4;

  final LeaseHomes homes;
  final NameWaits waits;

  private final EngineParts parts;
  private final Ports ports;
  private final NameContests contests;
  private final NameBudget budget;
  private final RenewalBatches renewals;
  private final BulkRenewals bulkRenewals;

  RaftLeases(EngineParts parts, Ports ports, NameContests contests, NameBudget budget) {
    this.parts = parts;
    this.ports = ports;
    this.contests = contests;
    this.budget = budget;
    homes = new LeaseHomes(parts, ports);
    renewals = new RenewalBatches(parts);
    bulkRenewals = new BulkRenewals(renewals);
    waits =
        new NameWaits(
            parts.self(),
            parts.thread(),
            parts.thread(),
            Attempts::new,
            ports.resources().lines(),
            ports.effects());
  }

  @Override
  public List<ProcessName> namesOf(LeaseKey key) {
    return parts.data().lease(key).stream().flatMap(it -> it.names().stream()).toList();
  }

  @Override
  public void handle(ClientLeaseInput input) {
    switch (input) {
      case ClientLeaseInput.Open it -> homes.open(it, replyTo(it.ticket()));
      case ClientLeaseInput.Evict(long ticket, LeaseKey key) ->
          submit(
              new EndLease(key, EndCause.OPERATOR, EndReasons.BY_OPERATOR, Optional.empty()),
              replyTo(ticket));
      case ClientLeaseInput.Request(long ticket, Acquire it) when it.waitMillis() > 0 ->
          waits.start(ticket, it);
      case ClientLeaseInput.Request(long ticket, OfLease it) -> serve(it, replyTo(ticket));
      case ClientLeaseInput.RenewMany(long ticket, List<String> leases) ->
          bulkRenewals.add(
              leases.stream().map(LeaseKey::of).toList(),
              all -> replyTo(ticket).accept(new RegistryReply.Renewed(all)));
      case ClientLeaseInput.Cancel(long ticket) -> waits.cancel(ticket);
      case ClientLeaseInput.Turn(long ticket) -> {
        waits.turn(ticket);
        parts.queue().flush();
      }
      case ClientLeaseInput.Exited(Pid pid, ExitReason reason) -> homes.exited(pid, reason);
      case ClientLeaseInput.EndWaits() -> waits.leave();
      case ClientLeaseInput.Leave _ -> {
        waits.leave();
        homes.leave();
      }
      default -> {} // links and members decide nothing here
    }
  }

  private void serve(OfLease request, Consumer<RegistryReply> reply) {
    var key = LeaseKey.of(request.lease());
    switch (request) {
      case Renew _ -> renewals.add(key, reply);
      case Acquire it -> new Attempts(key).attempt(it, () -> true, reply);
      case Release it -> release(new Drop(key, LeasedName.of(it), it.generation()), reply);
      case Revoke _ ->
          submit(new EndLease(key, EndCause.CLOSED, EndReasons.BY_HOLDER, Optional.empty()), reply);
      case Audit it ->
          parts
              .log()
              .barrier(
                  TenureQueue.TIMEOUT,
                  outcome ->
                      reply.accept(
                          parts
                              .data()
                              .lease(key)
                              .filter(_ -> outcome instanceof LogOutcome.Applied)
                              .filter(_ -> parts.log().status().doubt().isEmpty())
                              .map(lease -> audit(it, lease))
                              .orElseGet(RegistryReply.Pending::new)));
    }
  }

  /** The next lease in line makes its attempt at once, so that a hand-over takes one commit. */
  private void release(Drop drop, Consumer<RegistryReply> reply) {
    Optional<NodeId> next =
        ports
            .resources()
            .lines()
            .nodeOfNextLease(drop.name())
            .filter(_ -> holds(drop.key(), drop.name()));
    boolean isNextHere = next.equals(Optional.of(parts.self()));
    parts
        .queue()
        .submit(drop, parts.queue().usualDeadline(), isNextHere, it -> reply.accept(replyOf(it)));
    var news = new ClientLeaseEffect.ToLines(new LineInput.Releasing(drop.name()));
    if (isNextHere) {
      ports.effects().accept(news);
    } else if (next.isPresent()) {
      parts.log().shareCommit(() -> ports.effects().accept(news));
    }
  }

  private boolean holds(LeaseKey key, ProcessName name) {
    return parts.data().lease(key).filter(it -> it.names().contains(name)).isPresent();
  }

  private static RegistryReply audit(Audit audit, LiveLease lease) {
    return audit.names().stream()
        .filter(it -> !lease.names().contains(LeasedName.of(it.name(), it.isLock())))
        .findFirst()
        .<RegistryReply>map(RegistryReply.Lacks::new)
        .orElse(LeaseReplies.DONE);
  }

  private void submit(RegistryCommand command, Consumer<RegistryReply> reply) {
    parts.queue().submit(command, it -> reply.accept(replyOf(it)));
  }

  private Consumer<RegistryReply> replyTo(long ticket) {
    return reply -> ports.effects().accept(new ClientLeaseEffect.Reply(ticket, reply));
  }

  static RegistryReply replyOf(RegistryDecision decision) {
    return switch (decision) {
      case Done _, Renewed _ -> LeaseReplies.DONE;
      case Granted(long token) -> new RegistryReply.Granted(token, false);
      case Taken(Pid owner, _) -> new RegistryReply.Taken(owner);
      case Ended(String reason) -> LeaseReplies.ended(reason);
      case Full(String cause) -> LeaseReplies.noRoom(cause);
      case TooEarly(String cause) -> LeaseReplies.unavailable(cause);
      case Refused(String cause) -> LeaseReplies.unavailable(cause);
      case Cancelled() -> LeaseReplies.CANCELLED;
      case Unknown(String cause) -> new RegistryReply.Failed(RegistryReply.Problem.UNKNOWN, cause);
    };
  }

  void changed(LiveLease lease) {
    ports
        .observer()
        .changed(
            new LeaseSummary(
                lease.key(),
                lease.origin(),
                lease.ttlNanos(),
                lease.pid().node(),
                List.of(lease.pid())));
    homes.stopUnlessHome(lease.key());
  }

  void ended(RegistryChange.LeaseEnded end) {
    ports.observer().ended(LeaseMessage.End.bare(end.key(), end.cause(), end.reason()));
    homes.stop(end.key(), new ExitReason.Shutdown(end.reason()));
    waits.ended(end.key());
  }

  /** The attempts of one request. A release after the first cancels the others. */
  private final class Attempts implements NameWaits.Route {
    private final LeaseKey key;
    private long since = Take.NO_WAIT;

    Attempts(LeaseKey key) {
      this.key = key;
    }

    @Override
    public boolean isKnownToLack(ProcessName name) {
      return parts.queue().isOpen()
          && parts.data().lease(key).filter(it -> !it.names().contains(name)).isPresent();
    }

    @Override
    public void attempt(Acquire request, BooleanSupplier isWanted, Consumer<RegistryReply> reply) {
      ProcessName name = LeasedName.of(request);
      var metadata = LeasedName.metadataOf(name, request);
      Optional<Pid> worker = parts.replica().worker(name);
      boolean isOutOfTurn = request.isOutOfTurn() || worker.isPresent();
      boolean isUpdate = holds(key, name);
      long growth = isOutOfTurn && !isUpdate ? 0 : budget.growth(name, metadata);
      Optional<String> refusal =
          isUpdate ? budget.refusalOfUpdate(growth) : budget.refusal(name, growth);
      if (refusal.isPresent()) {
        reply.accept(LeaseReplies.noRoom(refusal.get()));
        return;
      }
      budget.countPending(growth);
      int version = parts.data().version(); // the log can be raised before the reply arrives
      contests.start(
          name,
          parts.queue().usualDeadline(),
          new NameContests.Bid() {
            @Override
            public Optional<RegistryCommand> command() {
              return isWanted.getAsBoolean()
                  ? Optional.of(
                      new Take(
                          key,
                          name,
                          metadata,
                          request.generation(),
                          isOutOfTurn,
                          since,
                          parts.clock().next()))
                  : Optional.empty();
            }

            @Override
            public boolean mayDefer() {
              return isOutOfTurn
                  && !isUpdate
                  && since == Take.NO_WAIT
                  && ports.resources().lines().count(name) >= LONG_LINE;
            }

            @Override
            public boolean doubts(Taken taken) {
              since = taken.releases();
              return !isOutOfTurn;
            }

            @Override
            public void decided(RegistryDecision decision) {
              budget.countPending(-growth);
              reply.accept(
                  decision instanceof Taken && worker.isPresent()
                      ? new RegistryReply.Taken(worker.get())
                      : ReleasedTexts.withCode(replyOf(decision), version));
            }
          });
    }
  }
}
