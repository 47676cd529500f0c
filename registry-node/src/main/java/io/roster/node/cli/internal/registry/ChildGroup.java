package io.roster.node.cli.internal.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Stopwatch;
import io.roster.net.internal.UserFolder;
import io.roster.net.internal.Waits;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.console.StopSignals;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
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
  private static final Duration GROUP_POLL = Duration.ofMillis(100);

  /** Followed by a variable that the launcher has set: "=" and the caller's value, or empty. */
  private static final String CALLER = "roster.caller.";

  private static final String GUARD =
      """
      trap '' HUP INT TERM PIPE QUIT USR1 USR2
      read -r group || exit
      while read -r signal target; do kill -s "$signal" -- "${target:--$group}"; echo $?; done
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
  private boolean wasKilled;

  /** As they were before SIGTERM. Some leave the group, as {@code timeout} does. */
  private List<ProcessHandle> descendants = List.of();

  /** Starts the command with this program's standard streams, and passes signals on to it. */
  static ChildGroup wrap(List<String> words, Map<String, String> variables) {
    var started = new CompletableFuture<ChildGroup>();
    StopSignals.onOthers(name -> started.join().forward(name));
    started.complete(new ChildGroup(new ProcessBuilder().inheritIO(), words, variables));
    return started.join();
  }

  /** Starts the command with the streams and the environment of {@code builder}. */
  public ChildGroup(ProcessBuilder builder, List<String> words, Map<String, String> variables) {
    // It would stop the renewals, but not the command.
    StopSignals.ignoreSuspend();
    UserFolder.candidates().stream()
        .findFirst()
        .ifPresent(folder -> builder.environment().put(UserFolder.VARIABLE, folder.toString()));
    guard =
        start(
            new ProcessBuilder().redirectError(ProcessBuilder.Redirect.DISCARD),
            List.of("/bin/sh", "-c", GUARD));
    restoreCallersVariables(builder.environment());
    builder.environment().putAll(variables);
    command = start(builder, words);
    try {
      tellGuard(Long.toString(command.pid()));
    } catch (IOException e) {
      command.destroyForcibly();
      throw CommandFailure.failed("cannot guard the command with /bin/sh: " + e.getMessage());
    }
  }

  private static void restoreCallersVariables(Map<String, String> environment) {
    for (String key : System.getProperties().stringPropertyNames()) {
      if (key.startsWith(CALLER)) {
        String value = System.getProperty(key, "");
        environment.compute(
            key.substring(CALLER.length()), (_, _) -> value.isEmpty() ? null : value.substring(1));
      }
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
   * onStop} and sends SIGTERM, and the second ends the wait. After the first, the rest of the group
   * may outlast the command by {@code stopGrace}.
   *
   * @return false if {@code mayRun} has ended the wait
   */
  boolean await(BooleanSupplier mayRun, Runnable onStop, Duration stopGrace) {
    while (mayRun.getAsBoolean()) {
      try {
        if (command.waitFor(POLL)) {
          return !isTerminated || awaitRest(mayRun, stopGrace);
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

  private boolean awaitRest(BooleanSupplier mayRun, Duration grace) throws InterruptedException {
    var spent = Stopwatch.createStarted();
    while (spent.elapsed().compareTo(grace) < 0
        && signal("0")
        && !Zombies.areAllOf(command.pid())) {
      if (!mayRun.getAsBoolean()) {
        return false;
      }
      Thread.sleep(GROUP_POLL);
    }
    return true;
  }

  /** Most signals would kill the command's children, but a terminal sends these two to all. */
  private void forward(String name) {
    if (command.isAlive()) {
      var _ =
          signal(name.equals("WINCH") || name.equals("CONT") ? name : name + " " + command.pid());
    }
  }

  public Process process() {
    return command;
  }

  /** Whether some of the group or the descendants outlasted the grace of {@link #end}. */
  public boolean wasKilled() {
    return wasKilled;
  }

  /** Like {@link #end}, but without SIGTERM. */
  public void kill() {
    List<ProcessHandle> all = command.isAlive() ? command.descendants().toList() : List.of();
    var _ = signal("KILL");
    command.destroyForcibly();
    all.forEach(ProcessHandle::destroyForcibly);
    guard.destroyForcibly();
  }

  /** Empty while the command runs. */
  public OptionalInt exitCode() {
    return command.isAlive() ? OptionalInt.empty() : OptionalInt.of(command.exitValue());
  }

  /** Ends what is left of the group and the descendants, and returns the command's exit code. */
  public int end(Duration grace) {
    var spent = Stopwatch.createStarted();
    terminate();
    wasKilled =
        !Waits.pollUninterruptibly(() -> !signal("0"), POLL, grace.minus(spent.elapsed()))
            && (command.isAlive() || !Zombies.areAllOf(command.pid()));
    command.destroyForcibly();
    var _ = signal("KILL");
    // Only now, so that no member of the group gets SIGTERM twice.
    descendants.forEach(ProcessHandle::destroy);
    BooleanSupplier areGone = () -> descendants.stream().noneMatch(ProcessHandle::isAlive);
    var _ = Waits.pollUninterruptibly(areGone, POLL, grace.minus(spent.elapsed()));
    // A zombie counts as alive, but has no command.
    wasKilled |= descendants.stream().anyMatch(it -> it.info().command().isPresent());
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

  /** Signals the group, or the pid after the name. Returns whether a process has got it. */
  private synchronized boolean signal(String name) {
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
