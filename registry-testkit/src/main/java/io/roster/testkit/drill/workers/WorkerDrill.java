package io.roster.testkit.drill.workers;

import io.roster.testkit.drill.workers.WorkerHistory.Attempts;
import io.roster.testkit.drill.workers.WorkerHistory.Kept;
import io.roster.testkit.journal.JournalModule;
import io.roster.testkit.journal.WriteResult;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Injects faults while clients write to journals and read them, then checks the history. */
public final class WorkerDrill {

  private static final int JOURNALS = 40;
  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int STEAL_PERCENT_MIN = 3;

  private final WorkerDrillOptions options;
  private final WorkerCluster cluster;
  private final DrillDatabase database;
  private final Consumer<String> progress;
  private final Random random;
  private final List<JournalClient> clients = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private int faults;

  private WorkerDrill(
      WorkerDrillOptions options,
      WorkerCluster cluster,
      DrillDatabase database,
      Consumer<String> progress) {
    this.database = database;
    this.options = options;
    this.cluster = cluster;
    this.progress = progress;
    this.random = new Random(options.seed());
  }

  /**
   * Throws {@link IllegalStateException} if the network, the database or the nodes cannot be
   * started.
   */
  public static WorkerVerdict run(WorkerDrillOptions options, Path logs, Consumer<String> progress)
      throws InterruptedException {
    Optional<NetnsNetwork> network =
        options.needsNetwork()
            ? Optional.of(NetnsNetwork.open(options.clientHosts().getLast()))
            : Optional.empty();
    try (var database = DrillDatabase.open(options, network, logs);
        var cluster =
            new WorkerCluster(logs, JournalModule.names(JOURNALS), network, database.url())) {
      return WorkerChecker.check(new WorkerDrill(options, cluster, database, progress).run());
    } finally {
      network.ifPresent(NetnsNetwork::close);
    }
  }

  private WorkerHistory run() throws InterruptedException {
    start();
    var nemesis = new Nemesis(cluster, database, options, random, progress);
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
    progress.accept(
        "starting %d nodes of the cluster %s".formatted(options.nodes(), cluster.name()));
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
    var busy =
        JournalModule.allNames(JOURNALS).stream()
            .filter(Predicate.not(JournalModule::fallsIdle))
            .toList();
    for (var client : clients) {
      while (!client.answering(nowNanos).containsAll(busy)) {
        if (System.nanoTime() - nowNanos > REPLY_TIMEOUT.toNanos()) {
          var silent = new ArrayList<>(busy);
          silent.removeAll(client.answering(nowNanos));
          throw new IllegalStateException(
              "the cluster has not recovered after %d s: client%d has no reply from %s"
                  .formatted(REPLY_TIMEOUT.toSeconds(), clients.indexOf(client) + 1, silent));
        }
        Thread.sleep(POLL);
      }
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
    Map<String, Integer> processes = Map.of();
    var kept = new Kept(0, List.of());
    try {
      kept = cluster.kept();
      processes = cluster.processes();
    } catch (IllegalStateException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return new WorkerHistory(
        faults,
        steps,
        ofAllClients(JournalClient::writes),
        held,
        processes,
        kept,
        problems,
        ofAllClients(JournalClient::reads),
        new Attempts(ofAllClients(JournalClient::refused), clients.getFirst().handled()),
        cluster.passivations(),
        options.store().isDatabase());
  }

  private <T> List<T> ofAllClients(Function<JournalClient, List<T>> results) {
    return clients.stream().flatMap(client -> results.apply(client).stream()).toList();
  }
}
