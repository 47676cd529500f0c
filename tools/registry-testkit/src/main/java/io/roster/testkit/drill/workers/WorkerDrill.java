package io.roster.testkit.drill.workers;

import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.internal.workers.JournalClient;
import io.roster.testkit.drill.internal.workers.WorkerCluster;
import io.roster.testkit.drill.workers.WorkerHistory.Attempts;
import io.roster.testkit.drill.workers.WorkerHistory.Kept;
import io.roster.testkit.journal.JournalModule;
import io.roster.testkit.journal.WriteResult;
import io.roster.testkit.journal.WriterEntries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Injects faults while clients write to journals and read them, then checks the history.
 *
 * <p>Clients write to 40 declared workers and 24 with an id, and retry each write until it gets a
 * reply. Faults come in random order, each after a recovery.
 */
public final class WorkerDrill {

  private static final int JOURNALS = 40;
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
  private static final Poll POLL = Poll.everyMillis(50);

  private final WorkerDrillOptions options;
  private final WorkerCluster cluster;
  private final Nemesis nemesis;
  private final Consumer<String> progress;
  private final List<JournalClient> clients = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private WorkerDrill(
      WorkerDrillOptions options,
      WorkerCluster cluster,
      Nemesis nemesis,
      Consumer<String> progress) {
    this.options = options;
    this.cluster = cluster;
    this.nemesis = nemesis;
    this.progress = progress;
  }

  /**
   * Throws {@link IllegalStateException} if the network, the database or the nodes cannot be
   * started. With {@code isIpv6}, the nodes run in network namespaces that have only IPv6.
   */
  public static WorkerVerdict run(
      WorkerDrillOptions options,
      Duration pause,
      boolean isIpv6,
      Path logs,
      Consumer<String> progress)
      throws InterruptedException {
    // Copying the objects of its start a second time would pause a new node for up to 0.3 s.
    List<String> jvmOptions = List.of("-XX:MaxTenuringThreshold=0");
    var contents = new WorkerCluster.Contents(JournalModule.names(JOURNALS), jvmOptions);
    return WorkerChecker.check(
        DrillStage.run(
            options,
            new DrillStage.Site(logs, isIpv6),
            contents,
            progress,
            (cluster, nemesis) -> new WorkerDrill(options, cluster, nemesis, progress).run(pause)));
  }

  private WorkerHistory run(Duration pause) throws InterruptedException {
    start();
    nemesis.warmUp(() -> clients.forEach(client -> client.write(pause)));
    try {
      nemesis.injectFaults(this::awaitAnswers);
      // A journal has two processes while it moves, and the final count expects one.
      cluster.awaitPlacement();
    } catch (IllegalStateException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return finish(nemesis.steps());
  }

  private void start() throws InterruptedException {
    progress.accept("starting %d workers".formatted(JOURNALS));
    cluster.startJournals();
    cluster.awaitRecovery();
    for (int host : options.clientHosts()) {
      clients.add(new JournalClient(cluster, "client" + (clients.size() + 1), host));
    }
  }

  /** Ensures that no call is delayed by two faults in a row. */
  private String awaitAnswers(long faultNanos) throws InterruptedException {
    long nowNanos = System.nanoTime();
    var busy =
        JournalModule.allNames(JOURNALS).stream()
            .filter(Predicate.not(JournalModule::fallsIdle))
            .toList();
    for (var client : clients) {
      var left = REPLY_TIMEOUT.minusNanos(System.nanoTime() - nowNanos);
      if (!POLL.until(left, () -> client.answering(nowNanos).containsAll(busy))) {
        var silent = new ArrayList<>(busy);
        silent.removeAll(client.answering(nowNanos));
        throw new IllegalStateException(
            "the cluster has not recovered after %d s: client%d has no reply from %s"
                .formatted(REPLY_TIMEOUT.toSeconds(), clients.indexOf(client) + 1, silent));
      }
    }
    return summarySince(faultNanos);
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
    return "%d writes, the longest took %d ms%s"
        .formatted(
            writes.size(),
            Duration.ofNanos(longest).toMillis(),
            incomplete == 0 ? "" : ", %d workers lack earlier writes".formatted(incomplete));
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
      var entries = new ArrayList<WriterEntries>();
      kept = new WorkerHistory.Kept(cluster.readKept(entries), entries);
      processes = cluster.processes();
    } catch (IllegalStateException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return new WorkerHistory(
        nemesis.faults(),
        steps,
        ofAllClients(JournalClient::writes),
        held,
        processes,
        kept,
        problems,
        ofAllClients(JournalClient::reads),
        new Attempts(ofAllClients(JournalClient::refused), clients.getFirst().handled()),
        cluster.passivations(),
        options.store().isDatabase(),
        options.voters() > 0);
  }

  private <T> List<T> ofAllClients(Function<JournalClient, List<T>> results) {
    return clients.stream().flatMap(client -> results.apply(client).stream()).toList();
  }
}
