package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.RosterCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

class BenchOptionsTest {

  private static final Workload MET =
      Workload.rate("met", _ -> Rounds.of(2)).withGoal(new Threshold.AtLeast(1));
  private static final Workload MISSED =
      Workload.rate("missed", _ -> Rounds.of(2)).withGoal(new Threshold.AtLeast(3));
  private static final Workload BROKEN =
      Workload.rate(
              "broken",
              _ -> {
                throw new IllegalStateException("no luck");
              })
          .withGoal(new Threshold.AtLeast(3));

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void a_missed_goal_fails_only_with_check() {
    assertThat(run(List.of(MET, MISSED))).isEqualTo(RosterCommand.OK);
    assertThat(run(List.of(MET, MISSED), "--check")).isEqualTo(RosterCommand.FAILED);
    assertThat(run(List.of(MET), "--check")).isEqualTo(RosterCommand.OK);
  }

  @Test
  void a_failed_measurement_is_reported_after_the_table() {
    assertThat(run(List.of(MET, BROKEN))).isEqualTo(RosterCommand.FAILED);

    assertThat(out.toString()).contains("met").contains("broken");
    assertThat(err.toString()).contains("roster: broken: java.lang.IllegalStateException: no luck");
  }

  @Test
  void the_json_option_adds_a_last_line() {
    run(List.of(MET), "--json");
    assertThat(out.toString().lines().toList().getLast()).startsWith("{\"suite\":\"stub\"");

    run(List.of(MET));
    assertThat(out.toString().lines().toList().getLast()).doesNotStartWith("{");
  }

  @Test
  void only_selected_workloads_run() {
    run(List.of(MET, MISSED), "--only", "missed");

    assertThat(err.toString()).contains("[1/1] missed");
  }

  private int run(List<Workload> workloads, String... arguments) {
    return new CommandLine(new Stub(new Suite("stub", List.of(new Group("group", workloads)))))
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }

  @Command(name = "stub")
  private static final class Stub implements RosterCommand {

    private final Suite suite;

    @Spec private CommandSpec spec;
    @Mixin private BenchOptions options;

    @SuppressWarnings("NullAway.Init") // picocli sets the other fields before call
    private Stub(Suite suite) {
      this.suite = suite;
    }

    @Override
    public Integer call() throws Exception {
      return options.run(suite, spec);
    }
  }
}
