package io.roster.bench.load;

import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** A child JVM that serves {@link Requests}. */
public final class LoadNode {

  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final Duration ANSWER_MAX = Duration.ofMinutes(10);
  private static final Duration EXIT_MAX = Duration.ofSeconds(20);

  private final JvmNode jvm;
  private final BlockingQueue<String> answers;

  private LoadNode(JvmNode jvm, BlockingQueue<String> answers) {
    this.jvm = jvm;
    this.answers = answers;
  }

  /** Starts the JVM. {@code jvms} must recognize its readiness with {@link #isReadyLine}. */
  public static LoadNode start(JvmCluster jvms, JvmLaunch launch) {
    var answers = new LinkedBlockingQueue<String>();
    var jvm =
        jvms.start(
            launch,
            line -> {
              if (line.startsWith(Requests.ANSWER) || line.startsWith(Requests.FAILURE)) {
                answers.add(line);
              }
            });
    return new LoadNode(jvm, answers);
  }

  public static boolean isReadyLine(String line) {
    return line.startsWith(Requests.READY);
  }

  /** Sends each node the request for its index, and returns the replies in the same order. */
  public static List<double[]> askAll(List<LoadNode> nodes, IntFunction<String> request)
      throws InterruptedException {
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).send(request.apply(i));
    }
    var replies = new ArrayList<double[]>();
    var failures = new ArrayList<IllegalStateException>();
    for (LoadNode node : nodes) {
      try {
        replies.add(node.answer());
      } catch (IllegalStateException e) {
        // Every answer must be read before the next request.
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return replies;
  }

  /** Lets the JVMs exit normally, so that they write their flight recordings. */
  public static void exitAll(List<LoadNode> nodes) {
    nodes.forEach(node -> node.send(Requests.EXIT));
    try {
      for (LoadNode node : nodes) {
        node.awaitExit();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public String name() {
    return jvm.name();
  }

  public long pid() {
    return jvm.pid();
  }

  /** Waits until the node is ready, and returns its address. */
  public String awaitReady() throws InterruptedException {
    return jvm.awaitReady(START_MAX).substring(Requests.READY.length());
  }

  public double ask(String request) throws InterruptedException {
    return askList(request)[0];
  }

  public double[] askList(String request) throws InterruptedException {
    send(request);
    return answer();
  }

  void send(String request) {
    jvm.writeLine(request);
  }

  private double[] answer() throws InterruptedException {
    for (int second = 0; second < ANSWER_MAX.toSeconds(); second++) {
      String line = answers.poll(1, TimeUnit.SECONDS);
      if (line == null && !jvm.isAlive()) {
        throw new IllegalStateException("node %s has exited: see %s".formatted(name(), jvm.log()));
      } else if (line != null && line.startsWith(Requests.ANSWER)) {
        return Stream.of(line.substring(Requests.ANSWER.length()).split(" "))
            .mapToDouble(Double::parseDouble)
            .toArray();
      } else if (line != null) {
        throw new IllegalStateException(
            "node %s: %s".formatted(name(), line.substring(Requests.FAILURE.length())));
      }
    }
    // Its late answer would be taken for that of the next request.
    jvm.kill();
    throw new IllegalStateException(
        "node %s: no reply within %d s".formatted(name(), ANSWER_MAX.toSeconds()));
  }

  /** Sends SIGKILL and waits for the exit. */
  public void kill() throws InterruptedException {
    jvm.kill();
  }

  private void awaitExit() throws InterruptedException {
    try {
      var _ = jvm.awaitExit(EXIT_MAX);
    } catch (TimeoutException e) {
      jvm.kill();
    }
  }
}
