package io.roster.bench.load;

import io.roster.testkit.cluster.JvmNode;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A child JVM that runs a {@link LoadServer}. */
public final class LoadNode {

  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final Duration ANSWER_MAX = Duration.ofMinutes(10);
  private static final Duration EXIT_MAX = Duration.ofSeconds(20);

  private final JvmNode jvm;
  private final BlockingQueue<String> answers;

  LoadNode(JvmNode jvm, BlockingQueue<String> answers) {
    this.jvm = jvm;
    this.answers = answers;
  }

  public String name() {
    return jvm.name();
  }

  /** Waits until the node is ready, and returns its address. */
  public String awaitReady() throws InterruptedException {
    return jvm.awaitReady(START_MAX).substring(LoadServer.READY.length());
  }

  public double ask(String request) throws InterruptedException {
    send(request);
    return answer();
  }

  void send(String request) {
    jvm.writeLine(request);
  }

  double answer() throws InterruptedException {
    for (int second = 0; second < ANSWER_MAX.toSeconds(); second++) {
      String line = answers.poll(1, TimeUnit.SECONDS);
      if (line == null && !jvm.isAlive()) {
        throw new IllegalStateException("node %s has exited: see %s".formatted(name(), jvm.log()));
      } else if (line != null && line.startsWith(LoadServer.ANSWER)) {
        return Double.parseDouble(line.substring(LoadServer.ANSWER.length()));
      } else if (line != null) {
        throw new IllegalStateException(
            "node %s: %s".formatted(name(), line.substring(LoadServer.FAILURE.length())));
      }
    }
    // Its late answer would be taken for that of the next request.
    jvm.kill();
    throw new IllegalStateException(
        "node %s: no answer within %d s".formatted(name(), ANSWER_MAX.toSeconds()));
  }

  void kill() throws InterruptedException {
    jvm.kill();
  }

  void awaitExit() throws InterruptedException {
    try {
      var _ = jvm.awaitExit(EXIT_MAX);
    } catch (TimeoutException e) {
      jvm.kill();
    }
  }
}
