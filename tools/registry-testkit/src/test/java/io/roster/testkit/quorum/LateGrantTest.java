package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.naming.Registration;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.testkit.quorum.Owners.Candidate;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What happens between a registration and its commit, on the only voter. */
class LateGrantTest {
  private static final ProcessName NAME = new ProcessName("n");
  private static final Registration NO_QUORUM =
      new Registration.Unknown(NAME, NodeCondition.NO_QUORUM);

  private final Simulation simulation = new Simulation(1);
  private final QuorumSim cluster = new QuorumSim(simulation, 1, _ -> 1);
  private final SimQuorumNode node = cluster.nodes.getFirst();

  LateGrantTest() {
    runFor(6_000);
  }

  private void runFor(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  private Candidate propose(ProcessName name) {
    cluster.after(5, node.stallVoter());
    var candidate = node.register(name, new Mode.Unique());
    simulation.runFor(Duration.ofNanos(500_000));
    assertThat(candidate.outcome).isNull();
    return candidate;
  }

  @Test
  void a_grant_that_is_handled_late_waits_for_the_renewals_behind_it() {
    for (String name : new String[] {"first", "second"}) {
      var candidate = propose(new ProcessName(name));
      Runnable resume = node.stallNames();
      runFor(4_000);

      resume.run();
      runFor(200);

      assertThat(candidate.isOwner()).as(name).isTrue();
    }
  }

  @Test
  void a_grant_that_is_handled_before_the_news_of_an_expired_tenure_is_not_reported() {
    var candidate = propose(NAME);
    Runnable resume = node.pause();
    runFor(3_300);

    resume.run();
    runFor(200);

    assertThat(candidate.outcome).isEqualTo(NO_QUORUM);
  }

  @Test
  void a_grant_that_arrives_after_the_end_of_the_tenure_is_not_reported() {
    var candidate = propose(NAME);

    node.leave();
    runFor(200);

    assertThat(candidate.outcome).isEqualTo(NO_QUORUM);
  }

  @Test
  void a_process_that_exits_before_its_grant_gives_way_to_the_next() {
    var first = propose(NAME);
    var second = node.register(NAME, new Mode.Unique());

    node.kill(first.pid);
    runFor(1_000);

    assertThat(first.outcome).isEqualTo(new Registration.NotAlive(NAME, first.pid));
    assertThat(second.isOwner()).isTrue();
  }
}
