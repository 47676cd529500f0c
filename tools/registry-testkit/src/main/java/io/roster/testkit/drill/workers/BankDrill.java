package io.roster.testkit.drill.workers;

import static java.util.Objects.requireNonNull;

import io.roster.testkit.bank.AccountBook;
import io.roster.testkit.bank.BankModule;
import io.roster.testkit.bank.BankPlan;
import io.roster.testkit.bank.TransferResults;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.internal.workers.BankClient;
import io.roster.testkit.drill.internal.workers.WorkerCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Injects faults while clients and standing orders move money, then checks the accounts.
 *
 * <p>Neither clients nor accounts retry or deduplicate anything. A transfer that failed as <i>may
 * have run</i> counts as {@code unknown}, and may be applied once or not at all.
 */
public final class BankDrill {
  private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);
  private static final Poll POLL = Poll.everyMillis(200);

  private final WorkerDrillOptions options;
  private final WorkerCluster cluster;
  private final Nemesis nemesis;
  private final Consumer<String> progress;
  private final List<BankClient> clients = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private BankDrill(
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
   * started, or if the accounts cannot be read. With {@code isIpv6}, the nodes run in network
   * namespaces that have only IPv6.
   */
  public static BankVerdict run(
      WorkerDrillOptions options, boolean isIpv6, Path logs, Consumer<String> progress)
      throws InterruptedException {
    var contents =
        new WorkerCluster.Contents(List.of(), List.of("-D" + BankModule.PROPERTY + "=on"));
    return BankChecker.check(
        DrillStage.run(
            options,
            new DrillStage.Site(logs, isIpv6),
            contents,
            progress,
            (cluster, nemesis) -> new BankDrill(options, cluster, nemesis, progress).run()));
  }

  private BankHistory run() throws InterruptedException {
    cluster.awaitRecovery();
    for (int host : options.clientHosts()) {
      clients.add(new BankClient(cluster, "client" + (clients.size() + 1), host));
    }
    progress.accept("opening %d accounts".formatted(BankPlan.ACCOUNTS));
    long moneyBefore = BankChecker.money(read(BankPlan.ACCOUNTS));
    long beginMillis = System.currentTimeMillis();
    clients.getFirst().startOrders(beginMillis);
    nemesis.warmUp(this::startTransfers);
    try {
      nemesis.injectFaults(_ -> awaitReplies());
    } catch (IllegalStateException e) {
      problems.add(String.valueOf(e.getMessage()));
      progress.accept(problems.getLast());
    }
    return finish(moneyBefore, beginMillis);
  }

  private void startTransfers() throws InterruptedException {
    for (var client : clients) {
      client.startTransfers(options.seed() + clients.indexOf(client));
    }
  }

  /** Ensures that no call is delayed by two faults in a row. */
  private String awaitReplies() throws InterruptedException {
    long transfers = 0;
    for (var client : clients) {
      List<Long> before = client.replies();
      if (!POLL.until(PROGRESS_TIMEOUT, () -> hasEachGrown(before, client.replies()))) {
        throw new IllegalStateException(
            "the cluster has not recovered after %d s: %s waits for a reply"
                .formatted(PROGRESS_TIMEOUT.toSeconds(), client.name()));
      }
      transfers += before.stream().mapToLong(Long::longValue).sum();
    }
    return "%d transfers so far".formatted(transfers);
  }

  private static boolean hasEachGrown(List<Long> before, List<Long> after) {
    return IntStream.range(0, before.size()).allMatch(i -> after.get(i) > before.get(i));
  }

  private BankHistory finish(long moneyBefore, long beginMillis) throws InterruptedException {
    progress.accept("stopping the transfers");
    var transfers = new ArrayList<TransferResults>();
    for (var client : clients) {
      transfers.addAll(client.finish());
    }
    long endMillis = System.currentTimeMillis();
    var ticksDue = new TreeMap<Integer, Long>();
    IntStream.range(0, BankPlan.ACCOUNTS)
        .filter(BankPlan::hasOrder)
        .forEach(it -> ticksDue.put(it, BankPlan.order(it, beginMillis).ticksDue(endMillis)));
    stopOrders(beginMillis, ticksDue);

    progress.accept("waiting for the last credits");
    var books = new AtomicReference<List<AccountBook>>(List.of());
    var _ =
        POLL.until(
            PROGRESS_TIMEOUT,
            () -> {
              books.set(read(BankPlan.ACCOUNTS));
              return isAllDelivered(requireNonNull(books.get()));
            });
    return new BankHistory(
        moneyBefore, transfers, requireNonNull(books.get()), ticksDue, nemesis.faults(), problems);
  }

  /** A call would start a dormant account, so its payee must show that its timer has done that. */
  private void stopOrders(long beginMillis, Map<Integer, Long> ticksDue)
      throws InterruptedException {
    progress.accept("stopping the standing orders");
    Poll.Check<RuntimeException> haveAllTicked =
        () -> {
          var books = read(BankPlan.FIRST_DORMANT);
          return ticksDue.entrySet().stream()
              .allMatch(due -> ticksSeen(books, due.getKey(), beginMillis) >= due.getValue());
        };
    if (!POLL.until(PROGRESS_TIMEOUT, haveAllTicked)) {
      problems.add(
          "standing orders were not paid %d s after they were due"
              .formatted(PROGRESS_TIMEOUT.toSeconds()));
    }
    int lost = clients.getFirst().stopOrders();
    if (lost > 0) {
      problems.add("%d standing orders had lost their timer".formatted(lost));
    }
  }

  private static long ticksSeen(List<AccountBook> books, int account, long beginMillis) {
    return account < BankPlan.FIRST_DORMANT
        ? books.get(account).ticks().size()
        : books.get(BankPlan.order(account, beginMillis).payee()).creditsOf(account).size();
  }

  private static boolean isAllDelivered(List<AccountBook> books) {
    return IntStream.range(0, books.size())
        .allMatch(
            payer ->
                books.get(payer).sent().entrySet().stream()
                    .allMatch(
                        sent ->
                            books.get(sent.getKey()).creditsOf(payer).missing(sent.getValue())
                                == 0));
  }

  private List<AccountBook> read(int accounts) throws InterruptedException {
    return clients.getFirst().read(accounts);
  }
}
