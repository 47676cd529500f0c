package io.roster.testkit.drill.internal.sick;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.internal.LeaseStage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps one node sick, and times the requests to the others. The sick node is first Hazelcast's
 * youngest member, and then its master; with voters, a follower and then their leader. Each must
 * return by itself. Not thread-safe.
 *
 * <p>Clients of the other nodes register, lock, list, watch and call on a fixed schedule, so a
 * stall counts as often as users would meet it. The clients' log lists every late request.
 */
public final class SickDrill {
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
  private final LeaseStage stage;

  public SickDrill(Plan plan, JvmHosts hosts, Consumer<String> progress) {
    this.plan = plan;
    this.hosts = hosts;
    this.progress = progress;
    stage = new LeaseStage(hosts, plan.voters(), _ -> List.of(), List.of(DrillModule.ENABLE));
  }

  public SickVerdict run() throws InterruptedException {
    progress.accept("starting %d nodes".formatted(plan.nodes()));
    stage.start(plan.nodes());
    return new SickVerdict(List.of(round(false), round(true)));
  }

  private SickVerdict.Round round(boolean isMaster) throws InterruptedException {
    List<String> members = stage.awaitHazelcast();
    String name = isMaster ? members.getFirst() : members.getLast();
    int sick = NetnsHosts.number(name);
    var healthy = stage.numbers().stream().filter(it -> it != sick).toList();
    JvmNode users = stage.startUsers("users-beside-" + name, SickUsers.class, healthy);
    String office = plan.voters() > 0 ? ", the voters' leader" : ", Hazelcast's master";
    progress.accept("%s is sick%s".formatted(name, isMaster ? office : ""));
    var result = stage.send(users, "measure", plan.hold().toMillis()).answer();
    while (!result.isDone()) {
      users.requireAlive();
      plan.fault().strike(hosts, stage.node(sick), new Split(List.of(healthy, List.of(sick))));
    }
    hosts.heal();

    long healed = System.nanoTime();
    progress.accept("%s is well; waiting for its return".formatted(name));
    var _ = stage.awaitHazelcast();
    long returnMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - healed);
    int leasesLost = stage.ask(users, "close").number(1);
    users.kill();
    var times = SickVerdict.Times.parse(result.join().word(1));
    return new SickVerdict.Round(name, isMaster, times, leasesLost, returnMs);
  }
}
