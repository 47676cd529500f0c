package io.roster.testkit.gossip;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.testkit.sim.FaultSchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Injects a random fault schedule into a simulated cluster. */
final class RandomFaults {

  private static final List<FaultKind> CHOICES = choices();

  private final GossipSim cluster;
  private final Random random = new Random(0);
  private final LinkFaults links;
  private final StartFaults starts;
  private final Replays replays;
  private final Map<FaultKind, Integer> done = new EnumMap<>(FaultKind.class);

  /** The nodes must have started with each other as seeds. */
  RandomFaults(GossipSim cluster) {
    this.cluster = cluster;

    this.links = new LinkFaults(cluster, random);
    this.starts = new StartFaults(cluster, random);
    this.replays = new Replays(cluster, random);
    cluster.observe(replays);
  }

  static FaultSchedule<FaultKind> schedule(long seed) {
    return FaultSchedule.random(
        new SplittableRandom(seed),
        CHOICES,
        Duration.ofSeconds(25),
        Duration.ofMillis(2_500),
        Duration.ofSeconds(8));
  }

  /**
   * Only faults of a process use their length. Network faults last until another fault ends them.
   */
  void run(FaultSchedule<FaultKind> schedule) {
    schedule.run(
        cluster.simulation(),
        fault -> {
          // Reseeding keeps a fault's choices stable when shrinking removes earlier faults.
          random.setSeed(new SplittableRandom(fault.other()).nextLong());
          if (inject(fault.kind(), Duration.ofMillis(fault.forMillis()))) {
            done.merge(fault.kind(), 1, Integer::sum);
          }
          return () -> {};
        });
  }

  /** Ends cuts, loss and pauses. Stopped nodes stay down. */
  void repair() {
    cluster.simulation().note("all faults end");
    links.repair();
    for (SimNode node : cluster.processes().toList()) {
      if (node.state().isAlive()) {
        node.become(SimNode.State.RUNNING);
      }
    }
    starts.introduce();
  }

  /** How often each fault was injected. */
  Map<FaultKind, Integer> done() {
    return Collections.unmodifiableMap(done);
  }

  private boolean inject(FaultKind kind, Duration length) {
    return switch (kind) {
      case CRASH -> starts.end(cluster::crash);
      case KILL -> starts.end(cluster::kill);
      case LEAVE -> starts.end(cluster::leave);
      case RESTART -> starts.restart(starts::allAddresses);
      case RESTART_FROM_DISK -> starts.restart(starts::disk);
      case SET_BACK -> starts.setBack();
      case MASS_RESTART -> starts.restartMany();
      case TWIN -> starts.twin();
      case PAUSE -> any(node -> cluster.pause(node, length));
      case BLOCK -> any(node -> cluster.hold(node, SimNode.State.BLOCKED, length));
      case DEAFEN -> any(node -> cluster.hold(node, SimNode.State.DEAF, length));
      case MUTE -> any(node -> cluster.hold(node, SimNode.State.MUTE, length));
      case SPLIT -> links.split();
      case HEAL -> links.heal();
      case CUT_ONE_WAY -> links.cutOneWay();
      case CUT_BETWEEN_TWO -> links.cutBetweenTwo();
      case CUT_OFF_ONE_WAY -> links.cutOffOneWay();
      case LOSS -> links.lose(1);
      case BURSTS -> links.lose(random.nextDouble(4, 40));
      case GOOD_LINKS -> links.lossless();
      case REPLAY -> replays.replay();
      case PUBLISH -> any(this::publish);
      case CHECK -> any(this::requestProbe);
    };
  }

  private boolean any(Consumer<SimNode> kind) {
    var running = cluster.running();
    if (running.isEmpty()) {
      return false;
    }
    kind.accept(running.get(random.nextInt(running.size())));
    return true;
  }

  private void publish(SimNode node) {
    var old = node.swim().self().metadata();
    node.input(
        new GossipInput.Publish(
            old.withArbiterReady(!old.arbiterReady()).withWeight(random.nextInt(1, 10))));
  }

  private void requestProbe(SimNode node) {
    var all = List.copyOf(cluster.nodes());
    NodeName other = all.get(random.nextInt(all.size())).name();
    node.input(new GossipInput.Check(other));
  }

  private static List<FaultKind> choices() {
    var choices = new ArrayList<FaultKind>();
    for (FaultKind kind : FaultKind.values()) {
      choices.addAll(Collections.nCopies(kind.weight, kind));
    }
    return List.copyOf(choices);
  }
}
