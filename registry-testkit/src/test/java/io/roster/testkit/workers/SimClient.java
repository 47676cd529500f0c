package io.roster.testkit.workers;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Sends numbered entries to one worker, several at a time, and retries after a timeout. */
final class SimClient {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);
  private static final int OPEN_MAX = 6;

  private final WorkersSim cluster;
  private final ProcessName worker;
  private final RandomGenerator random;
  private final int base;
  private int sent;
  private int open;
  private int repeated;
  private boolean isDone;

  private SimHost home;

  SimClient(WorkersSim cluster, ProcessName worker, int number) {
    this.cluster = cluster;
    this.worker = worker;
    this.random = cluster.simulation().fork();
    this.base = (number + 1) << 16;
    this.home = anyHost();
  }

  int open() {
    return open;
  }

  int repeated() {
    return repeated;
  }

  void finish() {
    isDone = true;
  }

  void work() {
    if (isDone) {
      return;
    }
    if (open < OPEN_MAX && !cluster.isQuiet()) {
      open++;
      boolean isRead = random.nextInt(4) == 0;
      new Call(isRead ? 0 : base + ++sent, cluster.checker().known(worker)).send();
    }
    cluster.simulation().after(Duration.ofMillis(random.nextInt(200)), this::work);
  }

  private SimHost anyHost() {
    return cluster.hosts().get(random.nextInt(cluster.hosts().size()));
  }

  /** One request with its retries. */
  private final class Call {
    private final int entry;
    private final ReplyChecker.Known before;
    private int attempt;
    private boolean isAnswered;

    Call(int entry, ReplyChecker.Known before) {
      this.entry = entry;
      this.before = before;
    }

    void send() {
      int now = ++attempt;
      if (now > 1) {
        repeated++;
      }
      if (home.scheduler().isCrashed() || now % 3 == 0) {
        home = anyHost();
      }
      SimHost by = home;
      SimRequest request = cluster.request(worker, entry, now, by.id(), this::answered);
      by.scheduler().execute(() -> by.route(request));
      cluster.simulation().after(TIMEOUT, () -> retry(now));
    }

    private void retry(int after) {
      if (!isAnswered && attempt == after) {
        send();
      }
    }

    private void answered(SimRequest request, SimRequest.Answer answer) {
      if (isAnswered) {
        return;
      }
      switch (answer) {
        case SimRequest.Answer.Entries entries -> {
          isAnswered = true;
          open--;
          cluster.checker().answered(request, before, entries, cluster.simulation().nowNanos());
        }
        case SimRequest.Answer.NoProcess() ->
            cluster.simulation().after(RETRY_DELAY, () -> retry(request.attempt()));
      }
    }
  }
}
