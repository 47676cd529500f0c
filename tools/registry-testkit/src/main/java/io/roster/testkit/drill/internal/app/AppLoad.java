package io.roster.testkit.drill.internal.app;

import io.roster.node.cli.internal.registry.ChildGroup;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/** The user's load or check. Neither it nor its children outlive this JVM. Not thread-safe. */
final class AppLoad {
  private static final int TAIL_BYTES = 2_000;
  private static final int TAIL_LINES = 30;
  private static final int LAST_OUTPUT_BYTES = 1 << 20;

  /** Success, and the usual results of an interrupt, SIGKILL and SIGTERM. */
  private static final Set<Integer> STOPPED = Set.of(0, 130, 137, 143);

  private final Path log;
  private final ChildGroup group;

  AppLoad(List<String> words, Map<String, String> variables, Path log) {
    this.log = log;
    var builder =
        new ProcessBuilder()
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .redirectInput(new File("/dev/null"));
    // The user's shell may have the name, addresses and secrets of a real cluster.
    builder.environment().keySet().removeIf(it -> it.matches("ROSTER_(CLUSTER_|ADMIN|STORE).*"));
    group = new ChildGroup(builder, words, variables);
  }

  /** Throws {@link IllegalStateException} if the command has failed, or has ended too early. */
  void check(boolean mayEnd) {
    group
        .exitCode()
        .ifPresent(
            code -> {
              if (!mayEnd || code != 0) {
                throw new IllegalStateException(
                    failure(mayEnd ? "failed" : "ended before the first fault", code));
              }
            });
  }

  /** Sends SIGTERM, and reports whether the load has failed or may have tried to. */
  void stop(Duration grace, AppFindings findings) {
    boolean wasRunning = isRunning();
    long before = log.toFile().length();
    int code = group.end(grace);
    if (code != 0 && !(wasRunning && STOPPED.contains(code))) {
      if (findings.complaints().isEmpty()) {
        findings.fail(failure("failed", code));
      }
    } else if (group.wasKilled()) {
      findings.warn(
          withTail(
              ("the load had to be killed %d s after SIGTERM. System.exit blocks in a shutdown hook;"
                      + " move a final check to --check")
                  .formatted(grace.toSeconds())));
    } else if (read(before, LAST_OUTPUT_BYTES).contains("Exception in thread ")) {
      findings.warn(
          withTail(
              "the load threw an exception after SIGTERM. That does not change its exit code; move a final check to --check"));
    }
  }

  boolean isRunning() {
    return group.exitCode().isEmpty();
  }

  /** Kills what is left of a check, which fails unless it has exited with 0. */
  void endCheck(Duration waited, AppFindings findings) {
    OptionalInt code = group.exitCode();
    group.kill();
    if (code.isEmpty()) {
      findings.fail(
          withTail(
              "--check was killed, because it had not ended after %d s"
                  .formatted(waited.toSeconds())));
    } else if (code.getAsInt() != 0) {
      findings.fail(withTail("--check failed with exit code " + code.getAsInt()));
    }
  }

  private String failure(String what, int code) {
    return withTail("the command %s with exit code %d".formatted(what, code));
  }

  private String withTail(String text) {
    var lines = read(Math.max(0, log.toFile().length() - TAIL_BYTES), TAIL_BYTES).lines().toList();
    var last = lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
    return (text + "\n" + String.join("\n", last).indent(2)).strip();
  }

  private String read(long from, int bytes) {
    try (var in = Files.newInputStream(log)) {
      in.skipNBytes(from);
      return new String(in.readNBytes(bytes), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "(no output: " + e.getMessage() + ")";
    }
  }
}
