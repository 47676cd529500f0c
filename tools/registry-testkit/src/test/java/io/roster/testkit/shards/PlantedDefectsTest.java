package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.roster.testkit.shards.ShardsSim.Defect;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The simulations fail if the ports of an activation break a guarantee. */
class PlantedDefectsTest {
  @Test
  void the_ledger_finds_an_early_reply() {
    assertFound(Defect.EARLY_REPLY, this::splitDuringWrites, "a reply to show only what is stored");
  }

  @Test
  void the_ledger_finds_a_repeated_uncertain_call() {
    assertFound(
        Defect.REPEATED_UNCERTAIN_CALL, this::splitDuringWrites, "an entry to be stored once");
  }

  @Test
  void the_audit_finds_an_early_reply() {
    assertFound(Defect.EARLY_REPLY, this::runBank, "no reply before its write");
  }

  @Test
  void the_audit_finds_a_lost_timer() {
    assertFound(Defect.LOST_TIMER, this::runBank, "no missed timer");
  }

  private void splitDuringWrites(ShardsSim world) {
    world.startCalling();
    world.simulation.runFor(Duration.ofMillis(500));
    int node = world.random.nextInt(3);
    var cut = new FaultSchedule.Fault<>(ShardsSim.Kind.STORE_CUT, 0, 5_000, node, node);
    var split = new FaultSchedule.Fault<>(ShardsSim.Kind.SPLIT, 500, 2_000, node, node);
    new FaultSchedule<>(List.of(cut, split)).run(world.simulation, world::inject);
    world.awaitCalm();
  }

  private void runBank(ShardsSim world) {
    var bank = new MailSim(world);
    world.simulation.runFor(Duration.ofSeconds(2));
    bank.settleAndCheck();
  }

  /** Some seed fails in this way with the defect, and passes without it. */
  private static void assertFound(Defect defect, Consumer<ShardsSim> run, String expected) {
    var found =
        IntStream.rangeClosed(1, 200)
            .filter(
                seed ->
                    String.valueOf(catchThrowable(() -> run.accept(cluster(seed, defect))))
                        .contains(expected))
            .findFirst();
    assertThat(found).as("a seed that finds %s", defect).isPresent();
    run.accept(cluster(found.orElseThrow(), Defect.NONE));
  }

  private static ShardsSim cluster(long seed, Defect defect) {
    var world = new ShardsSim(new Simulation(seed, false), new ShardsSim.Plan(3, true));
    world.defect = defect;
    return world;
  }
}
