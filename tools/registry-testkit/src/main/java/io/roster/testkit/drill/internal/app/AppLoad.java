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
import java.util.Optional;
import java.util.Set;

/** The user's command. Neither it nor its children outlive this JVM. Not thread-safe. */
final class AppLoad {
  private static final Duration GRACE = Duration.ofSeconds(10);
  private static final int TAIL_BYTES = 2_000;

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

  /** Sends SIGTERM, and returns a complaint if the command has failed or answers with a failure. */
  Optional<String> stop() {
    boolean wasRunning = group.exitCode().isEmpty();
    int code = group.end(GRACE);
    return code == 0 || (wasRunning && STOPPED.contains(code))
        ? Optional.empty()
        : Optional.of(failure("failed", code));
  }

  private String failure(String what, int code) {
    return "the command %s with exit code %d\n%s".formatted(what, code, tail()).strip();
  }

  private String tail() {
    try (var in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(0, Files.size(log) - TAIL_BYTES));
      return new String(in.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8).indent(2);
    } catch (IOException e) {
      return "(no output: " + e.getMessage() + ")";
    }
  }
}
