package io.roster.testkit.workers;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Sends numbered entries to one worker without waiting for answers, and repeats those that are not
 * answered.
 */
final class SimClient {

  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final Duration AGAIN = Duration.ofMillis(50);
  private static final int OPEN_MAX = 6;

  private final WorkersSim cluster;
  private final ProcessName worker;
  private final RandomGenerator chance;
  private final int base;
  private int sent;
  private int open;
  private int repeated;
  private boolean isDone;

  /** Where it is connected. */
  private SimHost home;

  SimClient(WorkersSim cluster, ProcessName worker, int number) {
    this.cluster = cluster;
    this.worker = worker;
    this.chance = cluster.simulation().fork();
    this.base = (number + 1) << 16;
    this.home = anyHost();
  }

  /** How many requests wait for their answer. */
  int open() {
    return open;
  }

  /** How often it has sent a request again. */
  int repeated() {
    return repeated;
  }

  /** Sends nothing new. */
  void finish() {
    isDone = true;
  }

  void work() {
    if (isDone) {
      return;
    }
    if (open < OPEN_MAX) {
      open++;
      boolean isRead = chance.nextInt(4) == 0;
      new Call(isRead ? 0 : base + ++sent, cluster.judge().known(worker)).send();
    }
    cluster.simulation().after(Duration.ofMillis(chance.nextInt(200)), this::work);
  }

  private SimHost anyHost() {
    return cluster.hosts().get(chance.nextInt(cluster.hosts().size()));
  }

  /** One request with its repeats. */
  private final class Call {
    private final int entry;
    private final Judge.Known before;
    private int attempt;
    private boolean isAnswered;

    Call(int entry, Judge.Known before) {
      this.entry = entry;
      this.before = before;
    }

    void send() {
      int now = ++attempt;
      if (now > 1) {
        repeated++;
      }
      if (home.threads().isOver() || now % 3 == 0) {
        home = anyHost();
      }
      SimHost by = home;
      SimRequest request = cluster.request(worker, entry, now, by.id(), this::answered);
      by.threads().run(() -> by.route(request));
      cluster.simulation().after(PATIENCE, () -> again(now));
    }

    private void again(int after) {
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
          cluster.judge().answered(request, before, entries, cluster.simulation().nowNanos());
        }
        case SimRequest.Answer.NoProcess() ->
            cluster.simulation().after(AGAIN, () -> again(request.attempt()));
      }
    }
  }
}
