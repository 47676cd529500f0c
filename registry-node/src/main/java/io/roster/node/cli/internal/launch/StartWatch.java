package io.roster.node.cli.internal.launch;

import com.google.common.base.Stopwatch;
import io.roster.node.admin.internal.probe.ParentTerms;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Gives up on a {@code --node-command} that opens no admin port. It goes by CPU time, because a
 * start on a slow machine is long but never idle. Not thread-safe.
 */
public final class StartWatch {
  public static final Duration START_MAX = Duration.ofMinutes(3);
  private static final Duration IDLE_MAX = Duration.ofSeconds(15);

  /** More than a JVM with an idle node uses in {@link #IDLE_MAX}. */
  private static final Duration WORK = Duration.ofMillis(750);

  private final Stopwatch age = Stopwatch.createStarted();
  private Duration workedAt = Duration.ZERO;
  private Duration cpuThen = Duration.ZERO;

  /** Call it until the port replies. Throws {@link IllegalStateException} to end the wait. */
  void check(String node, ChildNode child) {
    Duration now = age.elapsed();
    Duration cpu =
        Stream.concat(Stream.of(child.process().toHandle()), child.process().descendants())
            // Where the system does not tell, the process counts as busy.
            .map(it -> it.info().totalCpuDuration().orElse(now))
            .reduce(Duration.ZERO, Duration::plus);
    if (isOver(now, cpu)) {
      throw new IllegalStateException(
          child.withLog(
              ("the --node-command of node %s has not opened its admin port after %d s. It must start a node"
                      + " of this version of Roster, with the options in its environment. %s")
                  .formatted(node, now.toSeconds(), ParentTerms.REMEDY)));
    }
  }

  /** {@code cpu} falls when a child exits. */
  boolean isOver(Duration now, Duration cpu) {
    if (cpu.minus(cpuThen).abs().compareTo(WORK) >= 0) {
      workedAt = now;
      cpuThen = cpu;
    }
    return now.minus(workedAt).compareTo(IDLE_MAX) > 0 || now.compareTo(START_MAX) > 0;
  }
}
