package io.roster.testkit.histories;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.naming.Registration;
import io.roster.testkit.histories.ClusterRun.Setting;
import io.roster.testkit.sim.SeedRange;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories on real nodes. Seeds 1 to 100 share one cluster and its faults, 101 to 200 the
 * next, and so on. {@code -Dhistories.setting=VOTERS} runs one setting.
 *
 * <p>A seed fixes the steps and faults, but not the order of threads. So a failure can need several
 * runs, and the load of the other seeds of its cluster.
 */
@Tag("slow")
class HistoriesScheduleTest {
  private static final int SEEDS_PER_CLUSTER = 100;

  static Stream<Arguments> clusters() {
    String chosen = System.getProperty("histories.setting", "");
    return SeedRange.seeds(20)
        .boxed()
        .collect(groupingBy(it -> Math.ceilDiv(it, SEEDS_PER_CLUSTER), TreeMap::new, toList()))
        .entrySet()
        .stream()
        .flatMap(
            it ->
                Stream.of(Setting.values())
                    .filter(setting -> chosen.isEmpty() || setting == Setting.valueOf(chosen))
                    .map(setting -> Arguments.of(setting, it.getKey(), it.getValue())));
  }

  @ParameterizedTest(name = "{0}, cluster {1}")
  @MethodSource("clusters")
  void every_lookup_and_event_keeps_the_rules(Setting setting, long cluster, List<Long> seeds) {
    String howToRepeat =
        "./mvnw -Psim test -Dtest=%s -Dhistories.setting=%s -Dsim.first=%d -Dsim.seeds=%d"
            .formatted(getClass().getSimpleName(), setting, seeds.getFirst(), seeds.size());
    var findings = new Findings();
    try (var run = new ClusterRun(setting, cluster, seeds)) {
      run.run();
      seeds.forEach(seed -> findings.judge(seed, run.journalOf(seed + "/"), howToRepeat));
      assertThat(seeds.stream().flatMap(seed -> run.journalOf(seed + "/").facts().stream()))
          .as("a history in which something was granted")
          .anyMatch(it -> it instanceof Fact.Answered(_, Registration.Registered _));
    }
    findings.assertNone();
  }
}
