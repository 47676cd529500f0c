package io.roster.testkit.drill.internal.stress;

import static com.google.common.base.Preconditions.checkArgument;
import static io.roster.testkit.drill.internal.stress.StressCluster.NODES;

import com.google.common.util.concurrent.RateLimiter;
import io.roster.net.client.RosterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs rounds of {@link Churn} on three nodes in turn, and samples what each JVM holds. The clients
 * are in this JVM.
 *
 * @param voters how many nodes vote, from the first one on; zero without a quorum
 */
public record ChurnDrill(Duration duration, int voters) {
  private static final String SERVER = "lasting-";
  private static final int SAMPLES = 15;
  private static final double ROUNDS_PER_SECOND = 1;

  /** A sample is the lowest of its measurements, because a voter's heap falls at each snapshot. */
  private static final int ROUNDS_PER_MEASUREMENT = 20;

  public ChurnDrill {
    checkArgument(
        duration.toSeconds() >= SAMPLES,
        "expected a duration of at least %s s, got: %s s",
        SAMPLES,
        duration.toSeconds());
    StressCluster.checkVoters(voters);
  }

  public ChurnVerdict run(Path logs, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (var cluster = new StressCluster(voters, logs)) {
      cluster.start(progress, SERVER);
      try (var lasting = cluster.connect(1)) {
        return churn(cluster, lasting, progress);
      }
    }
  }

  private ChurnVerdict churn(StressCluster cluster, RosterClient lasting, Consumer<String> progress)
      throws InterruptedException {
    var samples = new ArrayList<ChurnVerdict.Sample>();
    progress.accept(
        "churning; a sample follows every %d s".formatted(duration.toSeconds() / SAMPLES));
    var pace = RateLimiter.create(ROUNDS_PER_SECOND);
    long start = System.nanoTime();
    int rounds = 0;
    int failed = 0;
    for (int i = 1; i <= SAMPLES; i++) {
      var usages = new LinkedHashMap<String, Usage>();
      boolean isOver;
      do {
        pace.acquire();
        try {
          round(cluster, lasting, rounds++);
        } catch (RuntimeException e) {
          failed++;
          progress.accept("round %d failed: %s".formatted(rounds, e));
          cluster.requireAllAlive();
        }
        isOver = System.nanoTime() - start >= duration.toNanos() / SAMPLES * i;
        if (isOver || rounds % ROUNDS_PER_MEASUREMENT == 0) {
          for (int node : NODES) {
            usages.merge("n" + node, Usage.parse(cluster.ask(node, "usage")), Usage::min);
          }
          usages.merge("clients", Usage.ofThisJvm(), Usage::min);
        }
      } while (!isOver);
      long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
      samples.add(new ChurnVerdict.Sample(seconds, rounds, usages));
      progress.accept(samples.getLast().toString());
    }
    return new ChurnVerdict(failed, List.copyOf(samples));
  }

  private static void round(StressCluster cluster, RosterClient lasting, int number)
      throws InterruptedException {
    String id = "churn-" + number + "-";
    int node = NODES.get(number % NODES.size());
    var _ = cluster.ask(node, "churn", id, SERVER + (node % NODES.size() + 1));
    try (var passing = cluster.connect(node)) {
      Churn.asClients(lasting, passing, id);
    }
    Churn.overHttp(cluster, node, id);
  }
}
