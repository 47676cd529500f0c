package io.roster.testkit.drill.internal.sick;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.drill.Split;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Keeps one node sick, and times the requests to the others. The sick node is first Hazelcast's
 * youngest member, and then its master. Each must return by itself. Not thread-safe.
 *
 * <p>Clients of the other nodes register, lock, list, watch and call on a fixed schedule, so a
 * stall counts as often as users would meet it. The clients' log lists every late request.
 */
public final class SickDrill {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * What to run.
   *
   * @param voters how many nodes vote, from the first one on; zero without a quorum
   * @param hold the least time for which requests are judged in each round
   */
  public record Plan(SickFault fault, int nodes, int voters, Duration hold) {
    public Plan {
      checkArgument(nodes >= 3, "expected at least 3 nodes if one is sick, got: %s", nodes);
      checkArgument(
          voters == 0 || voters >= 3, "expected at least 3 voters if one is sick, got: %s", voters);
    }

    /** The users have the last host. */
    public int hosts() {
      return nodes + 1;
    }
  }

  private final Plan plan;
  private final JvmHosts hosts;
  private final Consumer<String> progress;
  private final NodeReplies replies = new NodeReplies();
  private final List<JvmNode> nodes = new ArrayList<>();

  public SickDrill(Plan plan, JvmHosts hosts, Consumer<String> progress) {
    this.plan = plan;
    this.hosts = hosts;
    this.progress = progress;
  }

  public SickVerdict run() throws InterruptedException {
    progress.accept("starting %d nodes".formatted(plan.nodes()));
    var flags = new ArrayList<>(List.of("--client-owns=*"));
    if (plan.voters() > 0) {
      flags.add("--quorum=" + NetnsHosts.firstNames(plan.voters()));
    }
    for (int node = 1; node <= plan.nodes(); node++) {
      var launch = hosts.launch(node, flags).withJvmOptions(List.of(DrillModule.ENABLE));
      nodes.add(hosts.start(node, launch, replies::onOutput));
    }
    for (JvmNode node : nodes) {
      node.awaitReady(TIMEOUT);
    }
    return new SickVerdict(List.of(round(false), round(true)));
  }

  private SickVerdict.Round round(boolean isMaster) throws InterruptedException {
    List<String> members = replies.awaitHazelcast(nodes, TIMEOUT);
    String name = isMaster ? members.getFirst() : members.getLast();
    int sick = NetnsHosts.number(name);
    var healthy = IntStream.rangeClosed(1, plan.nodes()).filter(it -> it != sick).boxed().toList();
    JvmNode users = hosts.start(plan.hosts(), users(name, healthy), replies::onOutput);
    var _ = replies.ask(users, "open").await(TIMEOUT, "the users");

    progress.accept("%s is sick%s".formatted(name, isMaster ? ", Hazelcast's master" : ""));
    var result = replies.ask(users, "measure", plan.hold().toMillis()).answer();
    while (!result.isDone()) {
      users.requireAlive();
      plan.fault().strike(hosts, nodes.get(sick - 1), new Split(List.of(healthy, List.of(sick))));
    }
    hosts.heal();

    long healed = System.nanoTime();
    progress.accept("%s is well; waiting for its return".formatted(name));
    var _ = replies.awaitHazelcast(nodes, TIMEOUT);
    long returnMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - healed);
    int leasesLost = replies.ask(users, "close").await(TIMEOUT, "the users").number(1);
    users.kill();
    var times = SickVerdict.Times.parse(result.join().word(1));
    return new SickVerdict.Round(name, isMaster, times, leasesLost, returnMs);
  }

  private JvmLaunch users(String sick, List<Integer> healthy) {
    var arguments = new ArrayList<>(List.of(hosts.clientSecret().toString()));
    healthy.forEach(node -> arguments.add(hosts.gossip(node).toString()));
    return JvmLaunch.of("users-beside-" + sick, SickUsers.class.getName(), arguments)
        .withSmallJvm(256)
        .withJvmOptions(List.of(JvmLaunch.NODE_LOGGING));
  }
}
