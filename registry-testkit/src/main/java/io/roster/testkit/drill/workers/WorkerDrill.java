package io.roster.testkit.drill.workers;

import io.roster.testkit.journal.JournalModule;
import io.roster.testkit.journal.WriteResult;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Injects faults while clients write to journals, then checks that the journals contain all
 * acknowledged writes.
 */
public final class WorkerDrill {

  private static final int JOURNALS = 40;
  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int STEAL_PERCENT_MIN = 3;

  private final WorkerDrillOptions options;
  private final WorkerCluster cluster;
  private final Consumer<String> progress;
  private final Random random;
  private final List<JournalClient> clients = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private int faults;

  private WorkerDrill(
      WorkerDrillOptions options, WorkerCluster cluster, Consumer<String> progress) {
    this.options = options;
    this.cluster = cluster;
    this.progress = progress;
    this.random = new Random(options.seed());
  }

  /** Throws {@link IllegalStateException} if the network or the nodes cannot be started. */
  public static WorkerVerdict run(WorkerDrillOptions options, Path logs, Consumer<String> progress)
      throws InterruptedException {
    Optional<NetnsNetwork> network =
        options.needsNetwork()
            ? Optional.of(NetnsNetwork.open(options.clientHosts().getLast()))
            : Optional.empty();
    try (var cluster = new WorkerCluster(logs, JournalModule.names(JOURNALS), network)) {
      return WorkerChecker.check(new WorkerDrill(options, cluster, progress).run());
    }
  }

  private WorkerHistory run() throws InterruptedException {
    start();
    var nemesis = new Nemesis(cluster, options, random, progress);
    nemesis.warmUp();
    clients.forEach(JournalClient::write);
    Thread.sleep(WARM_UP);
    try {
      injectFaults(nemesis);
      // A journal has two processes while it moves, and the final count expects one.
      cluster.awaitPlacement();
    } catch (IllegalStateException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return finish(nemesis.steps());
  }

  private void start() throws InterruptedException {
    progress.accept("starting %d nodes".formatted(options.nodes()));
    cluster.start(1);
    cluster.awaitReady(1);
    for (int node = 2; node <= options.nodes(); node++) {
      cluster.start(node);
    }
    for (int node = 2; node <= options.nodes(); node++) {
      cluster.awaitReady(node);
    }
    progress.accept("starting %d workers".formatted(JOURNALS));
    cluster.startJournals();
    cluster.awaitRecovery();
    for (int host : options.clientHosts()) {
      clients.add(cluster.client("client" + (clients.size() + 1), host));
    }
  }

  /** Injects all faults in random order, in rounds, until the time is up. */
  private void injectFaults(Nemesis nemesis) throws InterruptedException {
    long began = System.nanoTime();
    var order = new ArrayList<WorkerFault>();
    while (faults < options.faults().size()
        || System.nanoTime() - began < options.time().toNanos()) {
      if (order.isEmpty()) {
        order.addAll(options.faults());
        Collections.shuffle(order, random);
      }
      long beginNanos = System.nanoTime();
      var cpu = CpuTimes.read();
      faults++;
      nemesis.inject(order.removeFirst());
      awaitAnswers();
      progress.accept(summarySince(beginNanos) + stealSince(cpu));
    }
  }

  /** Ensures that no call is delayed by two faults in a row. */
  private void awaitAnswers() throws InterruptedException {
    long nowNanos = System.nanoTime();
    while (clients.stream().anyMatch(client -> client.answering(nowNanos) < JOURNALS)
        && System.nanoTime() - nowNanos < REPLY_TIMEOUT.toNanos()) {
      Thread.sleep(POLL);
    }
  }

  private String summarySince(long nanos) {
    var writes = clients.stream().flatMap(client -> client.since(nanos).stream()).toList();
    long longest = writes.stream().mapToLong(WriteResult::nanos).max().orElse(0);
    long incomplete =
        writes.stream()
            .filter(written -> written.missing().orElse(0) > 0)
            .map(WriteResult::journal)
            .distinct()
            .count();
    return "  recovered: %d writes, the longest took %d ms%s"
        .formatted(
            writes.size(),
            Duration.ofNanos(longest).toMillis(),
            incomplete == 0 ? "" : ", %d workers lack earlier writes".formatted(incomplete));
  }

  /** Explains late answers on a virtual machine. They still fail the drill. */
  private static String stealSince(CpuTimes before) {
    long percent = CpuTimes.read().percentStolenSince(before);
    return percent < STEAL_PERCENT_MIN ? "" : " (CPU steal: %d %%)".formatted(percent);
  }

  private WorkerHistory finish(List<Step> steps) throws InterruptedException {
    progress.accept("reading the final states");
    for (var client : clients) {
      client.finish();
    }
    var held = clients.getFirst().read();
    var writes = clients.stream().flatMap(client -> client.writes().stream()).toList();
    return new WorkerHistory(
        faults, steps, writes, held, cluster.processes(), cluster.kept(), problems);
  }
}
