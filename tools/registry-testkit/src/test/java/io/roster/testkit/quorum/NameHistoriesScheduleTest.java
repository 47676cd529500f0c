package io.roster.testkit.quorum;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.testkit.histories.Fact;
import io.roster.testkit.histories.Findings;
import io.roster.testkit.histories.NameJournal;
import io.roster.testkit.raft.LoggedFailures;
import io.roster.testkit.sim.SeedRange;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Judges each change that a simulated node with voters shows. Unlike the histories on real nodes,
 * these repeat exactly, and have overlapping faults, slow links, power cuts and wrong gossip. They
 * have no exit signals and no clients, and never settle.
 */
@ExtendWith(LoggedFailures.class)
class NameHistoriesScheduleTest {

  static LongStream seeds() {
    return SeedRange.seeds(120);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void every_change_keeps_the_rules(long seed) {
    QuorumScheduleTest.schedule(seed)
        .check(
            seed,
            (simulation, schedule) -> {
              var journal = new NameJournal();
              journal.add(new Fact.Fault("the whole run"));
              QuorumScheduleTest.run(
                  simulation,
                  schedule,
                  cluster -> {
                    cluster.onInput = (node, input) -> record(journal, node.id, input);
                    cluster.onEffect = (node, effect) -> record(journal, node, effect);
                  });
              var findings = new Findings();
              findings.judge(
                  seed,
                  journal,
                  "./mvnw -Psim test -Dtest=NameHistoriesScheduleTest -Dsim.seed=" + seed);
              findings.assertNone();
            });
  }

  private static void record(NameJournal journal, NodeId node, NamesInput input) {
    switch (input) {
      case NamesInput.Register it ->
          journal.add(new Fact.Asked(node, Fact.Call.REGISTER, it.name().value(), it.pid(), null));
      case NamesInput.Exited(Pid pid) -> journal.add(new Fact.Ended(pid));
      case NamesInput.MemberUp(NodeId peer) -> journal.add(new Fact.Met(node, peer));
      default -> {}
    }
  }

  private static void record(NameJournal journal, SimQuorumNode node, NamesEffect effect) {
    if (effect instanceof NamesEffect.Publish(ProcessName key, var before, var now)
        && !before.map(Claim::owner).equals(now.map(Claim::owner))) {
      var place = new Fact.Node(node.id);
      String name = key.value();
      journal.add(new Fact.Heard(place, name, before.map(Claim::owner), now.map(Claim::owner)));
      Optional<Fact.Owner> found =
          node.table.table().claim(name).map(it -> new Fact.Owner(it.owner(), it.epoch()));
      journal.add(new Fact.Looked(place, journal.size(), "claim", name, found));
    }
  }
}
