package io.roster.junit.generated;

import static org.assertj.core.api.Assertions.fail;

import com.google.common.base.Throwables;
import io.roster.junit.generated.History.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code -Dprograms.first=S -Dprograms.seeds=N} runs other seeds, each {@code programs.runs} times.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class GeneratedProgramsTest {

  static LongStream seeds() {
    long first = Long.getLong("programs.first", 0);
    return LongStream.range(first, first + Long.getLong("programs.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_guarantees_hold(long seed) throws IOException {
    for (int run = 0; run < Integer.getInteger("programs.runs", 1); run++) {
      check(seed);
    }
  }

  @Test
  void the_guarantees_hold_when_a_job_crashes_its_nodes() throws IOException {
    check(
        LongStream.iterate(0, it -> it + 1)
            .filter(it -> crashes(Generator.script(it)))
            .findFirst()
            .orElseThrow());
  }

  private static boolean crashes(Script script) {
    return script.rounds().stream().anyMatch(it -> it.event() == Script.Event.CRASH);
  }

  static LongStream furtherSeeds() {
    return LongStream.range(3, 100);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("furtherSeeds")
  void further_seeds_keep_the_guarantees(long seed) throws IOException {
    check(seed);
  }

  private static void check(long seed) throws IOException {
    Script script = Generator.script(seed);
    var history = new History();
    try (var _ = new CapturedLog(history)) {
      Runner.run(script, history);
    } catch (RuntimeException | AssertionError e) {
      history.expect(false, "the script runs to its end", Throwables.getStackTraceAsString(e));
    }
    List<Violation> violations = history.all(Violation.class);
    if (!violations.isEmpty()) {
      Path file = Path.of("target", "program-" + seed + ".txt").toAbsolutePath();
      Files.writeString(file, script + "\n\n" + history + "\n");
      fail(
          """
          seed %d breaks these rules:
          %s
          Repeat it: ./mvnw -pl :registry-junit -am test \
          -Dtest=GeneratedProgramsTest#the_guarantees_hold \
          -Dprograms.first=%d -Dprograms.seeds=1 -Dprograms.runs=20
          History: %s
          %s
          """,
          seed,
          violations.stream()
              .map(it -> "  " + it.rule() + ": " + it.evidence())
              .collect(Collectors.joining("\n")),
          seed,
          file,
          script);
    }
  }
}
