package io.roster.node.cli.internal.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Stopwatch;
import io.roster.net.internal.Waits;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.console.StopSignals;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A user's command in a process group of its own. Not thread-safe.
 *
 * <p>Java can neither create nor signal a group. So {@code setsid} starts the command, and a shell,
 * the guard, sends the signals. The guard kills the group when its input ends, so the command does
 * not even outlive a {@code kill -9} of this JVM.
 */
public final class ChildGroup {
  /** Between SIGTERM and SIGKILL. */
  static final Duration GRACE = Duration.ofMillis(700);

  private static final Duration POLL = Duration.ofMillis(20);
  private static final String GUARD =
      """
      trap '' HUP INT TERM PIPE
      read -r group || exit
      while read -r signal; do kill -s "$signal" -- "-$group"; echo $?; done
      kill -s KILL -- "-$group"
      """;

  /** The second is for systems without the first, such as macOS. */
  private static final List<List<String>> LAUNCHERS =
      List.of(
          List.of("setsid", "--"),
          List.of(
              "perl",
              "-MPOSIX",
              "-e",
              "setsid; exec {$ARGV[0]} @ARGV; warn \"$ARGV[0]: $!\\n\"; exit 127",
              "--"));

  private final Process guard;
  private final Process command;
  private boolean isTerminated;

  /** As they were before SIGTERM. Some leave the group, as {@code timeout} does. */
  private List<ProcessHandle> descendants = List.of();

  /** Starts the command with this program's standard streams. */
  ChildGroup(List<String> words, Map<String, String> variables) {
    this(new ProcessBuilder().inheritIO(), words, variables);
  }

  /** Starts the command with the streams and the environment of {@code builder}. */
  public ChildGroup(ProcessBuilder builder, List<String> words, Map<String, String> variables) {
    // It would stop the renewals, but not the command.
    StopSignals.ignoreSuspend();
    guard =
        start(
            new ProcessBuilder().redirectError(ProcessBuilder.Redirect.DISCARD),
            List.of("/bin/sh", "-c", GUARD));
    builder.environment().putAll(variables);
    command = start(builder, words);
    try {
      tellGuard(Long.toString(command.pid()));
    } catch (IOException e) {
      command.destroyForcibly();
      throw CommandFailure.failed("cannot guard the command with /bin/sh: " + e.getMessage());
    }
  }

  private static Process start(ProcessBuilder builder, List<String> words) {
    var problems = new StringBuilder("cannot start a process group");
    for (List<String> launcher : LAUNCHERS) {
      try {
        return builder.command(Stream.concat(launcher.stream(), words.stream()).toList()).start();
      } catch (IOException e) {
        problems.append(". ").append(e.getMessage());
      }
    }
    throw CommandFailure.failed(problems.toString());
  }

  /**
   * Waits until the command exits or may not run any longer. The first interrupt runs {@code
   * onStop} and sends SIGTERM, and the second ends the wait.
   *
   * @return false if {@code mayRun} has ended the wait
   */
  boolean await(BooleanSupplier mayRun, Runnable onStop) {
    while (mayRun.getAsBoolean()) {
      try {
        if (command.waitFor(POLL)) {
          return true;
        }
      } catch (InterruptedException e) {
        if (isTerminated) {
          return true;
        }
        onStop.run();
        terminate();
      }
    }
    return false;
  }

  /** Empty while the command runs. */
  public OptionalInt exitCode() {
    return command.isAlive() ? OptionalInt.empty() : OptionalInt.of(command.exitValue());
  }

  /** Ends what is left of the group and the descendants, and returns the command's exit code. */
  public int end(Duration grace) {
    var spent = Stopwatch.createStarted();
    terminate();
    var _ = Waits.pollUninterruptibly(() -> !signal("0"), POLL, grace.minus(spent.elapsed()));
    command.destroyForcibly();
    var _ = signal("KILL");
    // Only now, so that no member of the group gets SIGTERM twice.
    descendants.forEach(ProcessHandle::destroy);
    BooleanSupplier areGone = () -> descendants.stream().noneMatch(ProcessHandle::isAlive);
    var _ = Waits.pollUninterruptibly(areGone, POLL, grace.minus(spent.elapsed()));
    descendants.forEach(ProcessHandle::destroyForcibly);
    guard.destroyForcibly();
    return command.onExit().join().exitValue();
  }

  private void terminate() {
    if (!isTerminated && command.isAlive()) {
      descendants = command.descendants().toList();
    }
    if (!isTerminated && !signal("TERM")) {
      command.destroy(); // it may not have its group yet
    }
    isTerminated = true;
  }

  /** Returns whether a process has got the signal. */
  private boolean signal(String name) {
    try {
      tellGuard(name);
      return "0".equals(guard.inputReader(UTF_8).readLine());
    } catch (IOException e) {
      return false;
    }
  }

  private void tellGuard(String line) throws IOException {
    guard.outputWriter(UTF_8).append(line).append('\n').flush();
  }
}
