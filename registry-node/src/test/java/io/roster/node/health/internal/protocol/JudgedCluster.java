package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.health.internal.protocol.HealthInput.Outcome;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Health machines on a model of TCP, with gossip played by the test. Times are milliseconds. */
final class JudgedCluster {
  static final NodeMetadata READY =
      NodeMetadata.PLAIN
          .withArbiterReady(true)
          .withArbiter(InetSocketAddress.createUnresolved("localhost", 1));

  static final long NEVER = 1_000_000_000;
  private static final long MILLI = 1_000_000;

  /** How long a message takes. */
  interface Network {
    long delay(int from, int to, ProbePath path, int bytes);
  }

  static final Network WELL = (_, _, _, _) -> 1;

  private record Event(long at, long order, int node, Runnable action) {}

  final Set<NodeName> everSick = new HashSet<>();

  final long[] clockOffset;
  final int[] sent;
  Network network = WELL;
  Outcome storeOutcome = Outcome.REPLIED;
  LongSupplier timerLateness = () -> 0;
  long now;

  private final Random random;
  private final HealthMachine[] machines;
  private final Diagnosis[] diagnoses;
  private final long[] timers;
  private final long[] pausedUntil;
  private final long[] incarnations;
  private final Map<List<Object>, Long> busyUntil = new HashMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private final Set<NodeName> voters;
  private long order;

  JudgedCluster(int nodes, int voters, long seed) {
    this.voters =
        IntStream.range(0, voters).mapToObj(JudgedCluster::name).collect(Collectors.toSet());
    random = new Random(seed * 7_919);
    machines = new HealthMachine[nodes];
    diagnoses = new Diagnosis[nodes];
    timers = new long[nodes];
    pausedUntil = new long[nodes];
    incarnations = new long[nodes];
    clockOffset = new long[nodes];
    sent = new int[nodes];
    all().forEach(node -> boot(node, true));
    all().forEach(node -> pausedUntil[node] = random.nextInt(100));
    all().forEach(node -> gossip(node, MemberState.ALIVE));
    run(6_000 + random.nextInt(400));
  }

  static NodeName name(int node) {
    return new NodeName("n" + (100 + node));
  }

  private static int index(NodeName name) {
    return Integer.parseInt(name.value().substring(1)) - 100;
  }

  IntStream all() {
    return IntStream.range(0, machines.length);
  }

  private IntStream others(int node) {
    return all().filter(it -> it != node);
  }

  Diagnosis at(int node) {
    return diagnoses[node];
  }

  private void boot(int node, boolean allowsAside) {
    var settings = new HealthSettings(voters, Duration.ofMillis(200), allowsAside);
    machines[node] = new HealthMachine(name(node), settings);
    diagnoses[node] = Diagnosis.NONE;
    incarnations[node]++;
  }

  void restart(int node, boolean allowsAside) {
    boot(node, allowsAside);
    reconnect(node);
  }

  /** Applies {@code fault} to both directions of all links of a node. */
  void afflict(int node, Network fault) {
    network =
        (a, b, path, bytes) -> (a == node || b == node ? fault : WELL).delay(a, b, path, bytes);
  }

  Network losing(int percent) {
    return (_, _, _, _) -> {
      long delay = 1;
      for (long retry = 204; random.nextInt(100) < percent && retry < 10_000; retry *= 2) {
        delay += retry;
      }
      return delay;
    };
  }

  /** Cuts a node off for so long. The cut lasts until {@link #heal}. */
  void cut(int node, long millis) {
    afflict(node, (_, _, _, _) -> NEVER);
    run(400);
    eachOther(node, MemberState.SUSPECT);
    run(1_300);
    eachOther(node, MemberState.DEAD);
    run(millis - 1_700);
  }

  void heal(int node) {
    network = WELL;
    reconnect(node);
  }

  private void reconnect(int node) {
    busyUntil.clear();
    eachOther(node, MemberState.ALIVE);
    others(node).forEach(it -> input(it, 0, new HealthInput.LinkUp(name(node))));
    others(node).forEach(it -> input(node, 0, new HealthInput.LinkUp(name(it))));
  }

  void pause(int node, long millis) {
    pausedUntil[node] = now + millis;
    run(300);
    gossip(node, MemberState.SUSPECT);
    run(millis - 300);
    gossip(node, MemberState.ALIVE);
  }

  private void eachOther(int node, MemberState state) {
    gossip(node, state);
    others(node).forEach(it -> input(node, 0, change(it, state, READY)));
  }

  void gossip(int node, MemberState state) {
    HealthInput change = change(node, state, READY);
    others(node).forEach(it -> input(it, 0, change));
  }

  /** Announces a new run of the node. */
  void startsWith(int node, NodeMetadata metadata) {
    incarnations[node]++;
    announces(node, metadata);
  }

  void announces(int node, NodeMetadata metadata) {
    others(node).forEach(it -> input(it, 0, change(node, MemberState.ALIVE, metadata)));
  }

  private HealthInput change(int node, MemberState state, NodeMetadata metadata) {
    var id = new NodeId(name(node), incarnations[node]);
    var address = InetSocketAddress.createUnresolved("localhost", 1);
    return new HealthInput.MemberChanged(new Member(id, address, state, 1, metadata));
  }

  void input(int node, long delay, HealthInput input) {
    schedule(node, now + delay, () -> perform(node, machines[node].handle(input, now * MILLI)));
  }

  void run(long millis) {
    long end = now + millis;
    while (!events.isEmpty() && events.element().at <= end) {
      Event event = events.remove();
      now = event.at;
      if (pausedUntil[event.node] > now) {
        schedule(event.node, pausedUntil[event.node], event.action);
      } else {
        event.action.run();
      }
    }
    now = end;
  }

  private void schedule(int node, long at, Runnable action) {
    events.add(new Event(at, order++, node, action));
  }

  private void perform(int node, List<HealthEffect> effects) {
    for (HealthEffect effect : effects) {
      switch (effect) {
        case HealthEffect.Send(var to, var message) -> send(node, index(to), message);
        case HealthEffect.ProbeStore(var peer, long id) -> {
          long delay =
              network.delay(node, index(peer), ProbePath.HAZELCAST, 0)
                  + network.delay(index(peer), node, ProbePath.HAZELCAST, 0);
          input(node, delay, new HealthInput.StoreProbed(peer, id, storeOutcome));
        }
        case HealthEffect.Publish(var diagnosis) -> {
          diagnoses[node] = diagnosis;

          everSick.addAll(diagnosis.sick().keySet());
        }
      }
    }
    long wake = machines[node].wakeNanos() / MILLI + 1;
    if (wake != timers[node]) {
      timers[node] = wake;
      long at = Math.max(now, wake) + timerLateness.getAsLong();
      schedule(node, at, () -> perform(node, machines[node].tick(now * MILLI)));
    }
  }

  private void send(int from, int to, HealthMessage message) {
    sent[from]++;
    long delay = network.delay(from, to, message.path(), message.padding().length());
    long at = busyUntil.merge(List.of(from, to, message.path()), now + delay, Math::max);
    input(to, at - now, new HealthInput.Received(name(from), message, at + clockOffset[to]));
  }
}
