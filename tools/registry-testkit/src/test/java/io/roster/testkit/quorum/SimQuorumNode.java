package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Host;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.gate.NameGate;
import io.roster.node.names.internal.table.Doubts;
import io.roster.node.names.internal.table.NameSpan;
import io.roster.node.names.internal.turns.LineInput;
import io.roster.node.names.wire.NamesCodec;
import io.roster.node.quorum.internal.protocol.GateEffect;
import io.roster.node.quorum.internal.protocol.GateInput;
import io.roster.node.quorum.internal.protocol.QuorumMessage;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureInput;
import io.roster.node.quorum.internal.protocol.TenureMachine;
import io.roster.node.quorum.internal.protocol.TenureStatus;
import io.roster.node.quorum.wire.QuorumCodec;
import io.roster.testkit.quorum.Owners.Candidate;
import io.roster.testkit.sim.SimScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * One incarnation of a node: the real quorum, gate, name table and leases of clients, on three
 * threads. Without voters it has no quorum and no gate.
 */
final class SimQuorumNode {
  private static final long REGISTER_NANOS = 5_000_000_000L;

  final NodeId id;
  final Set<NodeName> voters;

  /** Owners that have outlived their lease because this node is paused. */
  final List<Candidate> overdue = new ArrayList<>();

  TenureStatus status = TenureStatus.alone(false);
  int storeOperations;

  /** How long each input and each timer occupies its thread. */
  Duration taskTime = Duration.ZERO;

  /** The names for which lookups have changed since the last check. */
  final Set<String> changed = new LinkedHashSet<>();

  private final SimCluster cluster;
  private final DriftingScheduler quorumThread;
  private final DriftingScheduler namesThread;
  final NameTable table;
  final SimLines lines;
  final SimClientLeases clients;
  private final Host<TenureInput, TenureEffect> tenure;
  private final Host<NamesInput, NamesEffect> names;
  private final Map<Pid, Candidate> alive = new LinkedHashMap<>();
  private final Map<Long, Candidate> requests = new HashMap<>();
  private final List<Pid> warned = new ArrayList<>();
  private boolean isInGrace;
  private boolean isAside;
  private int pauses;
  private int stalls;
  private long serial;

  SimQuorumNode(SimCluster cluster, NodeId id, Set<NodeName> voters) {
    this.cluster = cluster;
    this.id = id;
    this.voters = voters;
    double rate = 1 + 0.05 * cluster.random.nextInt(-1, 2);
    long origin = cluster.random.nextLong(-1L << 50, 1L << 50);
    Supplier<DriftingScheduler> threads =
        () ->
            new DriftingScheduler(
                new SimScheduler(cluster.simulation), rate, origin, () -> taskTime);
    quorumThread = threads.get();
    namesThread = threads.get();
    long now = namesThread.nowNanos();
    table = new NameTable(id, Resolver.KEEP_OLDER, now, cluster.limits);
    var machine = voters.isEmpty() ? table : new NameGate(id, voters, table, now);
    names = new Host<>(machine, namesThread, this::performForNames);
    lines = new SimLines(cluster, this, namesThread);
    table.followWaiters(lines.table::hasLine);
    clients = new SimClientLeases(cluster, this, threads.get());
    tenure = new Host<>(new TenureMachine(id, voters, now), quorumThread, this::performForTenure);
    if (!voters.isEmpty()) {
      tenure.send(new TenureInput.Start());
    }
  }

  boolean isUp() {
    return !quorumThread.thread().isCrashed();
  }

  /** Also true while the node works through what has queued up. */
  boolean isPaused() {
    return pauses > 0;
  }

  void crash() {
    quorumThread.thread().crash();
    namesThread.thread().crash();
    clients.thread.crash();
    alive.values().forEach(cluster.owners::ended);
    alive.clear();
  }

  /** Stops both threads. Returns the action that resumes them. */
  Runnable pause() {
    if (isPaused()) {
      return () -> {};
    }
    pauses++;
    quorumThread.thread().pause();
    clients.thread.pause();
    Runnable resumeNames = stallNames();
    return () -> {
      quorumThread.thread().resume();
      clients.thread.resume();
      resumeNames.run();
      cluster.after(
          20,
          () -> {
            pauses--;
            assertThat(overdue).as("owners after a pause").noneMatch(alive::containsValue);
          });
    };
  }

  /** Stops only the names thread, which excuses nothing. */
  Runnable stallNames() {
    stalls++;
    namesThread.thread().pause();
    return () -> {
      if (--stalls == 0) {
        namesThread.thread().resume();
      }
    };
  }

  void leave() {
    tenure.send(new TenureInput.Leave());
  }

  void setLink(NodeId peer, boolean isUp) {
    if (!voters.isEmpty()) {
      tenure.send(isUp ? new TenureInput.LinkUp(peer) : new TenureInput.LinkDown(peer));
    }
    int protocol = cluster.protocol(id, peer);
    clients.send(
        isUp ? new ClientLeaseInput.LinkUp(peer, protocol) : new ClientLeaseInput.LinkDown(peer));
    lines.host.send(isUp ? new LineInput.LinkUp(peer, protocol) : new LineInput.LinkDown(peer));
    names.send(isUp ? new NamesInput.LinkUp(peer) : new NamesInput.LinkDown(peer));
  }

  void setMember(NodeId peer, boolean isUp) {
    deliver(isUp ? new NamesInput.MemberUp(peer) : new NamesInput.MemberDown(peer));
    clients.send(new ClientLeaseInput.Member(peer, isUp));
  }

  /** Whether lists and watches of this prefix are served now. */
  boolean isCertain(String prefix) {
    return isCertain(NameSpan.list(prefix, ""));
  }

  boolean isCertain(NameSpan span) {
    Doubts doubts = table.table().doubts;
    return voters.isEmpty()
        || (doubts.isCertain(span, namesThread.nowNanos())
            && (!isAside || doubts.reach() == Doubts.Reach.ALL));
  }

  boolean reportsFree(String name) {
    return table.table().owner(name) == null && isUp() && isCertain(NameSpan.of(name));
  }

  void setAside(Set<NodeName> aside) {
    setAside(aside, aside);
  }

  void setAside(Set<NodeName> aside, Set<NodeName> silent) {
    isAside = aside.contains(id.name());
    if (!voters.isEmpty()) {
      names.send(new NamesInput.ForGate(new GateInput.SetAside(silent.contains(id.name()))));
    }
    clients.send(new ClientLeaseInput.Aside(aside));
    lines.host.send(new LineInput.Aside(silent));
  }

  void sendToNames(NamesInput input) {
    names.send(input);
  }

  /** A number for a pid or a registration. */
  long nextSerial() {
    return ++serial;
  }

  void submit(
      long request, ProcessName name, Pid pid, Map<String, String> metadata, NamesInput.Mode mode) {
    long time = cluster.simulation.now().toMillis() << 16;
    long deadline = namesThread.nowNanos() + REGISTER_NANOS;
    names.send(new NamesInput.Register(request, name, pid, metadata, mode, time, deadline));
  }

  void deliver(NamesInput input) {
    namesThread.deliver(() -> names.handle(input));
  }

  Candidate register(ProcessName name, NamesInput.Mode mode) {
    var candidate = new Candidate(this, new Pid(id, ++serial), name, mode);
    if (!isUp()) {
      return candidate;
    }
    alive.put(candidate.pid, candidate);
    requests.put(serial, candidate);
    cluster.owners.started(candidate);
    String fence = candidate.fence;
    Map<String, String> metadata = fence.isEmpty() ? Map.of() : Map.of(Claim.FENCE, fence);
    submit(serial, name, candidate.pid, metadata, mode);
    return candidate;
  }

  void kill(Pid pid) {
    var candidate = alive.remove(pid);
    if (candidate != null) {
      cluster.owners.ended(candidate);
      names.send(new NamesInput.Exited(pid));
    }
  }

  /** As in a node, a lock's name is released at the warning, while its holder still runs. */
  private void end(Pid pid) {
    clients.exit(pid, new ExitReason.QuorumLost("default"));
    var candidate = alive.get(pid);
    if (candidate == null || !isInGrace) {
      kill(pid);
      return;
    }
    warned.add(pid);
    if (Claim.isLock(candidate.name)) {
      names.send(new NamesInput.Exited(pid));
    }
  }

  private boolean isCurrent(NodeId peer) {
    return cluster.protocol(id, peer) == SimCluster.CURRENT;
  }

  private void send(NodeId to, QuorumMessage message) {
    var input = new TenureInput.Received(id, isCurrent(to) ? message : OlderLink.pass(message));
    cluster.send(
        this,
        to,
        () -> QuorumCodec.encode(new QuorumCodec.Addressed(to.incarnation(), message)).size(),
        peer -> peer.quorumThread.deliver(() -> peer.tenure.handle(input)));
  }

  private void performForTenure(TenureEffect effect) {
    switch (effect) {
      case TenureEffect.Send(var to, var message) -> send(to, message);
      case TenureEffect.ToGate(var input) -> {
        isInGrace |= input instanceof GateInput.Lost;
        if (input instanceof GateInput.Held held) {
          clients.send(new ClientLeaseInput.Quorum(held.untilNanos()));
        } else if (input instanceof GateInput.Lost) {
          clients.send(new ClientLeaseInput.Quorum(Long.MIN_VALUE));
        }
        names.send(new NamesInput.ForGate(input));
      }
      case TenureEffect.Publish(var next) -> {
        cluster.simulation.note(() -> id + ": " + next);
        status = next;
      }
      case TenureEffect.WarnOwners() -> table.localOwners().forEach(this::end);
      case TenureEffect.KillOwners() -> {
        isInGrace = false;
        warned.forEach(this::kill);
        warned.clear();
      }
      case TenureEffect.Left() -> cluster.simulation.note(() -> id + " has left");
    }
  }

  private void performForNames(NamesEffect effect) {
    switch (effect) {
      case NamesEffect.Send(var peers, var message) -> {
        IntSupplier bytes = () -> NamesCodec.encode(message).size();
        for (NodeId to : peers) {
          var input =
              new NamesInput.Received(id, isCurrent(to) ? message : OlderLink.pass(message));
          cluster.send(this, to, bytes, peer -> peer.deliver(input));
        }
      }
      case NamesEffect.OfGate(var ofGate) -> {
        switch (ofGate) {
          case GateEffect.Send(var to, var message) -> send(to, message);
          case GateEffect.ToTenure(var input) -> tenure.send(input);
          case GateEffect.EndOwners(var owners) -> owners.forEach(this::end);
        }
      }
      case NamesEffect.Submit(long ticket, var operation) -> {
        storeOperations++;
        cluster.submit(this, operation, reply -> deliver(new NamesInput.Stored(ticket, reply)));
      }

      case NamesEffect.Publish(var name, Optional<Claim> before, Optional<Claim> now) -> {
        if (lines.table.hasLine(name)) {
          lines.host.handle(new LineInput.Changed(name));
          names.handle(new NamesInput.Flush());
        }
        changed.add(name.value());
        now.map(claim -> alive.get(claim.owner())).ifPresent(cluster.owners::claimed);
        now.filter(claim -> before.filter(it -> it.since() == claim.since()).isEmpty())
            .ifPresent(claim -> cluster.onShown.accept(this, claim));
      }
      case NamesEffect.Displaced(Claim claim) ->
          clients.send(new ClientLeaseInput.Displaced(claim));
      case NamesEffect.Reply(long request, var outcome) when clients.awaits(request) ->
          clients.registered(request, outcome);
      case NamesEffect.Reply(long request, var outcome) -> replied(request, outcome);
      case NamesEffect.StopLoser(var lost, var winner) -> {
        clients.exit(lost.owner(), new ExitReason.NameConflict(lost.name(), winner.owner()));
        stopLoser(lost);
      }
      default -> {}
    }
  }

  /** Like the process that registers a lock, the loser of a lock does not trap exits. */
  private void stopLoser(Claim lost) {
    cluster.simulation.note(() -> id + ": lost " + lost);
    if (Claim.isLock(lost.name()) || lost.isFenced()) {
      kill(lost.owner());
    } else {
      cluster.after(300, () -> kill(lost.owner()));
    }
  }

  private void replied(long request, Registration outcome) {
    cluster.simulation.note(() -> id + ": " + request + " " + outcome);
    var candidate = requests.remove(request);
    if (candidate == null) {
      throw new AssertionError("a second reply: " + outcome);
    }
    candidate.outcome = outcome;
    if (!(outcome instanceof Registration.Registered)) {
      kill(candidate.pid);
    } else if (alive.containsKey(candidate.pid)) {
      cluster.owners.registered(candidate);
      cluster.onRegistered.accept(candidate);
    }
  }
}
