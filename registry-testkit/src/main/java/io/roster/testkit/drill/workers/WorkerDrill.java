package io.roster.testkit.drill.workers;

import io.roster.testkit.journal.JournalModule;
import io.roster.testkit.journal.Written;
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
 * Starts nodes that run journals, has clients write to them, does one thing after the other to the
 * nodes, and compares what the clients were told with what the journals hold. Confined to one
 * thread.
 */
public final class WorkerDrill {

  private static final int JOURNALS = 40;
  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(50);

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

  /**
   * Runs a drill.
   *
   * @param logs the folder for the logs of all JVMs
   * @param progress hears a line at every step, for people
   * @throws IllegalStateException if this machine does not allow it, or the nodes do not start
   */
  public static WorkerVerdict run(WorkerDrillOptions options, Path logs, Consumer<String> progress)
      throws InterruptedException {
    Optional<NetnsNetwork> network =
        options.needsNetwork()
            ? Optional.of(NetnsNetwork.open(clientHosts(options).getLast()))
            : Optional.empty();
    try (var cluster = new WorkerCluster(logs, JournalModule.names(JOURNALS), network)) {
      return WorkerChecker.judge(new WorkerDrill(options, cluster, progress).run());
    }
  }

  private static int joiner(WorkerDrillOptions options) {
    return options.nodes() + 1;
  }

  /* A client for each side of a split. */
  private static List<Integer> clientHosts(WorkerDrillOptions options) {
    int first = joiner(options) + 1;
    return options.needsNetwork() ? List.of(first, first + 1) : List.of(first);
  }

  private WorkerHistory run() throws InterruptedException {
    start();
    var nemesis = new Nemesis(cluster, joiner(options), clientHosts(options), random, progress);
    nemesis.warmUp();
    clients.forEach(JournalClient::write);
    Thread.sleep(WARM_UP);
    try {
      makeFaults(nemesis);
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
    cluster.awaitWhole();
    for (int host : clientHosts(options)) {
      clients.add(cluster.client("client" + (clients.size() + 1), host));
    }
  }

  /** All faults in random order, then all of them again in another one, until the time is over. */
  private void makeFaults(Nemesis nemesis) throws InterruptedException {
    long began = System.nanoTime();
    var order = new ArrayList<WorkerFault>();
    while (faults < options.faults().size()
        || System.nanoTime() - began < options.time().toNanos()) {
      if (order.isEmpty()) {
        order.addAll(options.faults());
        Collections.shuffle(order, random);
      }
      long beginNanos = System.nanoTime();
      faults++;
      nemesis.make(order.removeFirst());
      awaitAnswers();
      progress.accept(tellSince(beginNanos));
    }
  }

  /* An answer that waits for the end of one fault must not wait for the end of the next one too. */
  private void awaitAnswers() throws InterruptedException {
    long nowNanos = System.nanoTime();
    while (clients.stream().anyMatch(client -> client.answering(nowNanos) < JOURNALS)
        && System.nanoTime() - nowNanos < ANSWERS_WITHIN.toNanos()) {
      Thread.sleep(POLL);
    }
  }

  private String tellSince(long nanos) {
    var writes = clients.stream().flatMap(client -> client.since(nanos).stream()).toList();
    long longest = writes.stream().mapToLong(Written::nanos).max().orElse(0);
    long forgetful =
        writes.stream()
            .filter(written -> written.missing().orElse(0) > 0)
            .map(Written::journal)
            .distinct()
            .count();
    return "  all is well again: %d writes, the longest took %d ms%s"
        .formatted(
            writes.size(),
            Duration.ofNanos(longest).toMillis(),
            forgetful == 0 ? "" : ", %d workers miss earlier writes".formatted(forgetful));
  }

  private WorkerHistory finish(List<Step> steps) throws InterruptedException {
    progress.accept("asking every worker what it holds");
    for (var client : clients) {
      client.finish();
    }
    var held = clients.getFirst().read();
    var writes = clients.stream().flatMap(client -> client.writes().stream()).toList();
    return new WorkerHistory(
        faults, steps, writes, held, cluster.processes(), cluster.kept(), problems);
  }
}
