package io.roster.testkit.drill.intruder;

import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.testkit.agent.AgentEchoServer;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.intruder.Attack.NotRefusedException;
import io.roster.testkit.drill.intruder.IntruderVerdict.Attempted;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Attacks every port of one node while a client calls all three, and checks that each attack is
 * refused and has no effect.
 */
public final class IntruderDrill {

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RECOVERED_WITHIN = Duration.ofSeconds(15);

  private final IntruderCluster cluster;
  private final Consumer<String> progress;
  private final Grace grace;

  /** Extends the time limits. {@code onLate} hears of each step that needed the extra time. */
  record Grace(Duration extra, Consumer<String> onLate) {}

  private IntruderDrill(IntruderCluster cluster, Consumer<String> progress, Grace grace) {
    this.grace = grace;
    this.cluster = cluster;
    this.progress = progress;
  }

  public static IntruderVerdict run(Path folder, boolean encrypted, Consumer<String> progress)
      throws IOException, InterruptedException {
    return run(folder, encrypted, progress, new Grace(Duration.ZERO, _ -> {}));
  }

  static IntruderVerdict run(Path folder, boolean encrypted, Consumer<String> progress, Grace grace)
      throws IOException, InterruptedException {
    progress.accept("starting three nodes " + (encrypted ? "with" : "without") + " certificates");
    try (var cluster = IntruderCluster.start(folder, encrypted)) {
      return new IntruderDrill(cluster, progress, grace).run();
    }
  }

  /**
   * No call runs while the heaps are measured. That pauses each node, and on a busy machine the
   * others may declare it dead.
   */
  private IntruderVerdict run() throws IOException, InterruptedException {
    var before = liveHeaps();
    var unready = complaints(IntruderCluster.READY_WITHIN);
    if (!unready.isEmpty()) {
      throw new IllegalStateException("expected ready nodes before the attacks, got: " + unready);
    }
    try (var client = cluster.client();
        var callers = Callers.start(echoThrough(client), IntruderCluster.NODES, progress)) {
      var attempts = new ArrayList<Attempted>();
      for (var attack : Attacks.on(cluster)) {
        attempts.add(attempt(attack));
      }
      long begun = System.nanoTime();
      var complaints = complaints(RECOVERED_WITHIN.plus(grace.extra()));
      reportIfLate("the recovery", begun, RECOVERED_WITHIN);
      var calls = callers.finish();
      var growth = cluster.exited().isEmpty() ? growth(before, liveHeaps()) : 0;
      return new IntruderVerdict(attempts, growth, calls, complaints);
    }
  }

  private Callers.Echo echoThrough(RosterClient client) {
    return (node, number) -> {
      long begun = System.nanoTime();
      var reply =
          client.<Long>call(
              ClientTarget.global(AgentEchoServer.nameOn(node)),
              replyTo -> new AgentEchoServer.Ask(number, replyTo),
              CALL_TIMEOUT.plus(grace.extra()));
      reportIfLate("a call to " + node, begun, CALL_TIMEOUT);
      return reply;
    };
  }

  private void reportIfLate(String step, long begunNanos, Duration limit) {
    var took = Duration.ofNanos(System.nanoTime() - begunNanos);
    if (took.compareTo(limit) > 0) {
      grace.onLate().accept("%s took %d ms".formatted(step, took.toMillis()));
    }
  }

  private Attempted attempt(Attack attack) throws InterruptedException {
    String outcome;
    boolean isRefused = false;
    try {
      outcome = attack.attempt().run();
      isRefused = true;
    } catch (InterruptedException e) {
      throw e;
    } catch (NotRefusedException e) {
      outcome = String.valueOf(e.getMessage());
    } catch (Exception e) {
      outcome = "the attack failed: " + e;
    }
    String result = isRefused ? "refused" : "NOT REFUSED";
    progress.accept("%-10s %-42s %s: %s".formatted(attack.port(), attack.what(), result, outcome));
    return new Attempted(attack.port(), attack.what(), isRefused, outcome);
  }

  private List<String> complaints(Duration patience) throws InterruptedException {
    var complaints = new ArrayList<String>();
    cluster.exited().forEach(name -> complaints.add("node " + name + " has exited"));
    for (var node : cluster.addresses()) {
      try {
        awaitReady(URI.create("http://" + node.admin() + "/health/ready"), patience);
      } catch (IOException | IllegalStateException e) {
        complaints.add("node at " + node.admin() + " is not ready: " + e.getMessage());
      }
    }
    return complaints;
  }

  /** Waits, because the node may still be busy after an attack. */
  private static void awaitReady(URI health, Duration patience)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(health).version(HttpClient.Version.HTTP_1_1).build();
    var text = HttpResponse.BodyHandlers.ofString();
    try (var http = HttpClient.newHttpClient()) {
      if (!Poll.everyMillis(100)
          .until(patience, () -> http.send(request, text).statusCode() == 200)) {
        throw new IllegalStateException(http.send(request, text).body());
      }
    }
  }

  private Map<String, Long> liveHeaps() throws InterruptedException {
    var heaps = new LinkedHashMap<String, Long>();
    for (var name : IntruderCluster.NODES) {
      heaps.put(name, cluster.liveHeapBytes(name));
    }
    return heaps;
  }

  private static double growth(Map<String, Long> before, Map<String, Long> after) {
    return after.entrySet().stream()
            .mapToLong(heap -> heap.getValue() - before.getOrDefault(heap.getKey(), 0L))
            .max()
            .orElse(0)
        / (double) (1 << 20);
  }
}
