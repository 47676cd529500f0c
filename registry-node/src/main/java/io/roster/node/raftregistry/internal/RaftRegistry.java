package io.roster.node.raftregistry.internal;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.HybridClock;
import io.roster.net.transport.Transport;
import io.roster.node.leases.internal.LeaseEngine;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogView;
import io.roster.node.log.internal.host.LogPart;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.table.ClaimRow.Packed;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.table.NameSet;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureInput;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.format.SnapshotItem;
import io.roster.node.raftregistry.internal.state.RegistryData;
import io.roster.node.raftregistry.internal.state.RegistryData.LiveLease;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The registry of one node on the voters' log: its view of the log, and the engines of its names
 * and leases. {@code docs/contributors/internals/raft-registry.md} specifies it.
 */
public final class RaftRegistry implements NameEngine {

  private static final Duration TICK = Duration.ofSeconds(1);

  public final LogVersion version;
  private final NameBudget budget;
  private final LogPart logPart;
  private final EngineParts parts;
  private final RaftTenures tenures;
  private final ShownNames shown;
  private final RaftNames names;
  private final PeerConfirmations peers;
  private final LapsedLeases lapsed;
  private final ExitNotices exits;
  private final View view = new View();
  private final Set<NodeId> members = new HashSet<>();

  /** The members whose link has worked since they came up. */
  private final Set<NodeId> heard = new HashSet<>();

  /** The leases start after the names. */
  private Optional<RaftLeases> leases = Optional.empty();

  /** What the engine takes from its node, which may be simulated. */
  public record Setup(
      NodeId self, HybridClock clock, NameBudget budget, Function<LogView, LogPart> log) {}

  public RaftRegistry(Setup setup, Ports ports) {
    budget = setup.budget();
    logPart = setup.log().apply(view);
    parts =
        new EngineParts(
            setup.self(),
            ports.part(),
            setup.clock(),
            logPart.log(),
            new TenureQueue(logPart.log(), ports.part()),
            new RegistryData(ports.replica().table, view),
            ports.replica(),
            ports.effects());
    version = new LogVersion(parts.log(), parts.thread());
    tenures = new RaftTenures(parts, this::ownTenureChanged);
    shown = new ShownNames(parts);
    names = new RaftNames(parts, shown);
    peers =
        new PeerConfirmations(
            parts, shown, members, names.contests::nextQuestion, this::reviewReadiness);
    exits = new ExitNotices(parts, shown);
    lapsed = new LapsedLeases(parts, shown);
  }

  /** Those of a lease do not count. Call it on the names thread. */
  public NameSet namesOf(Pid process) {
    return parts.data().namesOf(process).orElseGet(NameSet::new);
  }

  /** The table has the names of the default mode, and lookups must not miss them for a moment. */
  public void keepShowingNames() {
    peers.setCurrent(true);
  }

  /** Continues the tenure in which this node has imported its claims, if the view has it. */
  public void resume(long tenure) {
    tenures.resume(tenure);
  }

  @Override
  public Transport.FrameListener start(Transport.FrameListener next) {
    parts.thread().execute(this::tick);
    return logPart.start(next);
  }

  public LeaseEngine startLeases(LeaseEngine.Ports ports) {
    var started = new RaftLeases(parts, ports, names.contests, budget);
    parts
        .thread()
        .execute(
            () -> {
              leases = Optional.of(started);
              parts.data().leases().forEach(started::changed);
              started.homes.review();
            });
    return started;
  }

  private void tick() {
    parts.thread().after(TICK, this::tick);
    announceBudget();
    exits.review(List.copyOf(members));
  }

  private void announceBudget() {
    if (parts.isVoter()) {
      budget.reserveForVoter(
          parts.data().tenures().stream().mapToLong(it -> it.owners().size()).sum());
    }
    parts
        .effects()
        .accept(
            new NamesEffect.Send(
                List.copyOf(members), new NamesMessage.Budget(budget.ownLimitBytes())));
  }

  @Override
  public void handle(NamesInput.Common input) {
    switch (input) {
      case NamesInput.Register it -> names.register(it);
      case NamesInput.Unregister(long request, var name, Pid pid) ->
          names.unregister(request, name, pid);
      case NamesInput.Exited(Pid pid) -> names.exited(pid);
      case NamesInput.Received(NodeId from, NamesMessage.ConfirmNode it) -> peers.asked(from, it);
      case NamesInput.Received(NodeId from, NamesMessage.Confirm question) ->
          names.contests.asked(from, question);
      case NamesInput.Received(NodeId from, NamesMessage.Confirmed reply) -> {
        names.contests.confirmed(reply);
        peers.confirmed(from, reply);
      }
      case NamesInput.Received(NodeId from, NamesMessage.Exited it) -> exits.received(from, it);
      case NamesInput.Received(NodeId from, NamesMessage.Digest _) ->
          parts.effects().accept(new NamesEffect.ToTenure(new TenureInput.PlainDigest(from)));
      case NamesInput.Received(NodeId from, NamesMessage.Budget _) -> {
        if (members.contains(from) && heard.add(from)) {
          reviewReadiness();
        }
      }
      case NamesInput.MemberUp(NodeId node) -> {
        members.add(node);
        peers.review();
      }
      case NamesInput.MemberDown(NodeId node) -> {
        members.remove(node);
        heard.remove(node);
        parts.replica().table.complete.remove(node);
        parts.replica().table.doubts.memberDown(node, parts.thread().nowNanos());
        peers.memberDown(node);
      }
      case NamesInput.Received _ -> {} // from a peer that still runs its name table
    }
  }

  /** The quorum lease has begun, or its end or the other possible holders have changed. */
  public void quorumHeld(TenureEffect.Held held) {
    tenures.renewed(held);
  }

  public void quorumLost() {
    tenures.lost();
  }

  /** The grace period after {@link #quorumLost} is over. */
  public void ownersEnded() {
    tenures.ownersEnded();
  }

  public void setStarting(boolean isStarting) {
    logPart.holdTime(isStarting);
  }

  @Override
  public void catchUp(Duration timeout, Consumer<Boolean> then) {
    parts
        .thread()
        .execute(
            () ->
                parts
                    .log()
                    .barrier(
                        timeout,
                        it ->
                            then.accept(it instanceof LogOutcome.Applied && view.replay == null)));
  }

  public CompletableFuture<Boolean> leave() {
    return logPart.stop();
  }

  private void ownTenureChanged() {
    peers.setCurrent(tenures.own().isPresent());
    lapsed.setCurrent(tenures.own().isPresent());
    leases
        .map(it -> it.homes)
        .ifPresent(tenures.own().isPresent() ? LeaseHomes::review : LeaseHomes::tenureLost);
    reviewReadiness();
  }

  /** A rolling restart stops the next voter when this one is ready, so it must vote by then. */
  private void reviewReadiness() {
    LogStatus status = parts.log().status();
    ClaimTable table = parts.replica().table;
    table.doubts.setHasLeader(status.leader().isPresent());
    boolean lacksSeat =
        status.voters().stream()
            .anyMatch(
                it -> it.name().equals(parts.self().name()) && it.role() != LogStatus.Role.VOTING);
    if (tenures.own().isPresent() && !lacksSeat) {
      heard.stream().filter(it -> !peers.isHidden(it)).forEach(table.complete::add);
    }
  }

  private final class View implements LogView, RegistryData.Observer {

    /** Gets the log until this node's first tenure, so that nobody sees the owners of the past. */
    private @Nullable RegistryData replay;

    private boolean hasShown;

    /** The latest change, unless a snapshot has followed it. */
    private @Nullable RegistryChange latest;

    @Override
    public void restore(List<ByteString> chunks, boolean isNewLog) {
      if (isNewLog) {
        tenures.logChanged();
      }
      latest = null;
      boolean isFirst = isNewLog && !hasShown;
      replay = isFirst ? new RegistryData() : null;
      hasShown = !isFirst;
      if (isFirst) {
        peers.setCurrent(false);
      }
      requireNonNullElse(replay, parts.data()).restore(chunks);
      version.set(requireNonNullElse(replay, parts.data()).version());
      tenuresChanged();
    }

    @Override
    public void apply(ByteString bytes) {
      RegistryChange change = RegistryFormat.CHANGES.decodeLogged(bytes);
      latest = change;
      if (replay != null
          && change instanceof RegistryChange.TenureSet it
          && it.node().equals(parts.self())) {
        List<ByteString> facts = replay.encoded();
        replay = null; // A voter has no room for a third table.
        RegistryFormat.itemsOf(facts)
            .forEachOrdered(item -> parts.data().apply(((SnapshotItem.Fact) item).change()));
        hasShown = true;
      }
      requireNonNullElse(replay, parts.data()).apply(change);
      if (change instanceof RegistryChange.VersionSet(int raised)) {
        version.set(raised);
      } else if (change instanceof RegistryChange.TenureSet
          || change instanceof RegistryChange.TenureEnded) {
        tenuresChanged();
      }
    }

    private void tenuresChanged() {
      tenures.review();
      shown.review();
      peers.review();
      leases.ifPresent(it -> it.homes.review());
    }

    @Override
    public void statusChanged(LogStatus status) {
      version.statusChanged(status);
      reviewReadiness();
    }

    @Override
    public void nameChanged(ProcessName name, @Nullable Packed before, @Nullable Packed now) {
      shown.changed(name, before, now, latest);
      if (now != null) {
        var _ = tenures.endIfLate(now.owner()); // the process of a lease
      }
      if (before != null && (now == null || now.epoch() != before.epoch())) {
        names.contests.ownerChanged(name);
      }
    }

    @Override
    public boolean isUndone(ProcessName name, Pid owner) {
      return tenures.endIfLate(owner) || names.isUndoing(name, owner);
    }

    @Override
    public void tenureSet(NodeId node) {
      peers.tenureSet(node);
    }

    @Override
    public void leaseSet(LiveLease lease) {
      lapsed.review(lease);
      leases.ifPresent(it -> it.changed(lease));
    }

    @Override
    public void leaseReleased(LeaseKey key, ProcessName name) {
      leases.ifPresent(it -> it.waits.released(key, name));
    }

    @Override
    public void leaseEnded(RegistryChange.LeaseEnded end) {
      leases.ifPresent(it -> it.ended(end));
    }
  }
}
