package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Host;
import io.roster.core.naming.Registration;
import io.roster.node.names.NamesOptions;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.conflict.LockOwners;
import io.roster.testkit.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One incarnation of a simulated node: the real name table, and a record of its effects. */
final class SimNameNode {
  final NodeId id;
  final NameTable table;
  final SimScheduler scheduler;
  final Set<Pid> alive = new TreeSet<>();
  final Map<Long, Registration> replies = new HashMap<>();
  final Map<ProcessName, Claim> published = new HashMap<>();

  /** Every name that lookups stopped finding, even for a moment. */
  final List<ProcessName> unpublished = new ArrayList<>();

  final List<Pid> losers = new ArrayList<>();
  final List<NamesEffect.Resolved> resolved = new ArrayList<>();

  /** The last name granted to each process, until it releases or loses the name. */
  final Map<Pid, ProcessName> granted = new TreeMap<>();

  /** Messages to other peers are dropped. */
  final Set<NodeId> linked = new HashSet<>();

  /** The winner that the owner of each lost claim was notified of. */
  final Map<RegistrationId, Claim> winners = new HashMap<>();

  long loserExitMillis = 1_000;
  long clockSkewMillis;
  private final NamesSim cluster;
  private final Host<NamesInput, NamesEffect> host;
  private long serial;
  private long requests;

  SimNameNode(NamesSim cluster, NodeId id, Resolver resolver) {
    this.cluster = cluster;
    this.id = id;
    scheduler = new SimScheduler(cluster.simulation);
    table = new NameTable(id, resolver, scheduler.nowNanos());
    table.followLocks(new LockOwners(), NamesOptions.DEFAULT.loserGrace());
    host = new Host<>(table, scheduler, this::perform);
  }

  String name() {
    return id.name().value();
  }

  boolean isUp() {
    return !scheduler.isCrashed();
  }

  Claim lookup(ProcessName name) {
    return Objects.requireNonNull(published.get(name), () -> id + " does not know " + name);
  }

  Pid spawn() {
    var pid = new Pid(id, ++serial);
    alive.add(pid);
    return pid;
  }

  void kill(Pid pid) {
    if (alive.remove(pid)) {
      granted.remove(pid);
      send(new NamesInput.Exited(pid));
    }
  }

  long supersede(ProcessName name, Pid pid, String fence) {
    return register(name, pid, Map.of(Claim.FENCE, fence), new NamesInput.Mode.Supersede());
  }

  long register(ProcessName name, Pid pid) {
    return register(name, pid, new NamesInput.Mode.Unique());
  }

  long register(ProcessName name, Pid pid, NamesInput.Mode mode) {
    return register(name, pid, Map.of(), mode);
  }

  long register(ProcessName name, Pid pid, Map<String, String> metadata, NamesInput.Mode mode) {
    long now = scheduler.nowNanos();
    long time = now + clockSkewMillis * 1_000_000;
    send(
        new NamesInput.Register(++requests, name, pid, metadata, mode, time, now + 5_000_000_000L));
    return requests;
  }

  long update(ProcessName name, Pid pid, Map<String, String> metadata) {
    return register(name, pid, metadata, new NamesInput.Mode.Update());
  }

  void unregister(ProcessName name, Pid pid) {
    granted.remove(pid, name);
    send(new NamesInput.Unregister(++requests, name, pid));
  }

  void send(NamesInput input) {
    host.send(input);
  }

  void setLink(NodeId peer, boolean isUp) {
    if (isUp) {
      linked.add(peer);
      send(new NamesInput.LinkUp(peer));
    } else {
      linked.remove(peer);
      send(new NamesInput.LinkDown(peer));
    }
  }

  private void perform(NamesEffect effect) {
    if (!(effect instanceof NamesEffect.Send)) {
      cluster.simulation.note(() -> id + ": " + effect);
    }
    switch (effect) {
      case NamesEffect.Send(var peers, var message) ->
          peers.forEach(peer -> cluster.send(this, peer, message));
      case NamesEffect.Publish(var name, var before, var now) -> {
        assertThat(published.get(name)).isEqualTo(before.orElse(null));
        if (now.isPresent()) {
          published.put(name, now.get());
          checkToken(now.get());
        } else {
          published.remove(name);
          unpublished.add(name);
        }
      }
      case NamesEffect.Submit(long ticket, var operation) ->
          cluster.store.submit(
              this, operation, answer -> send(new NamesInput.Stored(ticket, answer)));
      case NamesEffect.Scan() -> send(new NamesInput.Scanned(cluster.store.scan(name())));
      case NamesEffect.Reply(long request, var result) -> {
        assertThat(replies.put(request, result)).as("an earlier reply").isNull();
        if (result instanceof Registration.Registered(var name, var pid)) {
          granted.put(pid, name);
        }
      }
      case NamesEffect.Unregistered _,
          NamesEffect.Displaced _,
          NamesEffect.Ended _,
          NamesEffect.KeepExit _,
          NamesEffect.Wanted _,
          NamesEffect.ToTenure _,
          NamesEffect.EndOwners _ -> {}
      case NamesEffect.StopLoser(var lost, var winner) -> {
        assertThat(winners.put(lost.id(), winner)).as("notified twice").isNull();
        losers.add(lost.owner());
        granted.remove(lost.owner());
        cluster.after(loserExitMillis, () -> kill(lost.owner()));
      }
      case NamesEffect.Resolved conflict -> resolved.add(conflict);
    }
  }

  private void checkToken(Claim claim) {
    if (claim.owner().node().equals(id)) {
      long token = table.table().tokenOfOwner(claim);
      assertThat(cluster.tokens.put(claim.name(), token, claim.id()))
          .as("an earlier owner of %s with the token %d", claim.name(), token)
          .isIn(null, claim.id());
    }
  }
}
