package io.roster.testkit.drill.workers;

import com.google.common.util.concurrent.RateLimiter;
import io.roster.testkit.drill.internal.workers.WorkerCluster;
import io.roster.testkit.overload.LoadWorker;
import io.roster.testkit.overload.SubscribersMain;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** The loads that offer more bytes than the nodes can hold. */
final class Floods {
  private static final int ITEM_BYTES = 100_000;
  private static final int ITEMS = 3_000;
  private static final int WIDTH = 16;
  private static final Duration HOLD = Duration.ofSeconds(3);

  private final OverloadStage stage;
  private final WorkerCluster cluster;

  Floods(OverloadStage stage) {
    this.stage = stage;
    this.cluster = stage.cluster;
  }

  @FunctionalInterface
  private interface Flood {
    Outcomes run() throws IOException, InterruptedException;
  }

  void casts() throws IOException, InterruptedException {
    try (var _ = stage.bystander()) {
      stage.brake();
      account("casts", () -> cast("casts", ITEMS, ITEM_BYTES));
    }
  }

  void subscriber() throws IOException, InterruptedException {
    try (var _ = stage.bystander()) {
      stage.brake();
      account(LoadWorker.TOPIC, this::publish);
    }
  }

  /**
   * A client misses publications once it is disconnected, so only those to a subscribed worker are
   * accounted for.
   */
  void stalled() throws IOException, InterruptedException {
    var subscribers = cluster.startClient("subscribers", 0, SubscribersMain.class, _ -> {});
    try (var _ = stage.bystander()) {
      subscribers.pause();
      account(LoadWorker.TOPIC, this::publish);
    } finally {
      subscribers.kill();
    }
  }

  void outage() throws IOException, InterruptedException {
    var item = LoadWorker.Item.of(ITEM_BYTES);
    account(
        "outage",
        () -> {
          var rate = RateLimiter.create(200);
          try (var _ = stage.store.pause()) {
            return stage.offer(
                ITEMS,
                250,
                1,
                turn -> {
                  rate.acquire();
                  return stage.worker(turn, "outage").cast(item, Duration.ofSeconds(1));
                });
          }
        });
    cluster.awaitRecovery();
  }

  /** What a node drops after the leave has begun is lost, even if it is counted. */
  void leave() throws IOException, InterruptedException {
    try (var _ = stage.bystander()) {
      int owner = Integer.parseInt(stage.read("leave").node().substring(1));
      long before = cluster.dropped();
      stage.brake();
      var sent = cast("leave", 2_150, 50_000);
      long dropped = settledDrops() - before;
      var node = cluster.leave(owner);
      try {
        if (node.awaitExit(OverloadStage.PATIENCE.multipliedBy(3)) != 0) {
          stage.verdict.died(node.name());
        }
      } catch (TimeoutException e) {
        throw new IllegalStateException(e.getMessage(), e);
      }
      stage.start();
      stage.release();
      stage.verdict.account(sent, stage.awaitHandled("leave", sent.accepted() - dropped), dropped);
    }
  }

  /**
   * With a database, all nodes are killed, and start again with the backlog. No reliable send may
   * be dropped.
   */
  void sends(int senders) throws IOException, InterruptedException {
    String to = "receiver-of-" + senders;
    Outcomes sent;
    try (var _ = stage.bystander()) {
      stage.brake();
      sent =
          stage.offer(
              senders,
              WIDTH,
              10,
              turn ->
                  stage.<Boolean>call(
                      turn,
                      senders + "-" + turn,
                      reply -> new LoadWorker.Send(to, 10, 20_000, reply)));
      Thread.sleep(HOLD);
    }
    if (stage.store.url().isPresent()) {
      cluster.requireAllAlive();
      for (int node : cluster.running()) {
        cluster.kill(node);
      }
      stage.start();
    }
    try (var _ = stage.bystander()) {
      Thread.sleep(HOLD);
      stage.release();
      stage.verdict.account(sent, stage.awaitHandled(to, sent.accepted()), 0);
    }
  }

  private Outcomes cast(String id, int count, int bytes) throws InterruptedException {
    var item = LoadWorker.Item.of(bytes);
    return stage.offer(
        count, WIDTH, 1, turn -> stage.worker(turn, id).cast(item, OverloadStage.PATIENCE));
  }

  private Outcomes publish() throws InterruptedException {
    return stage.offer(
        ITEMS,
        WIDTH,
        1,
        turn ->
            stage.<Boolean>call(
                turn,
                "publisher-" + turn % WIDTH,
                reply -> new LoadWorker.Publish(ITEM_BYTES, reply)));
  }

  private void account(String id, Flood flood) throws IOException, InterruptedException {
    long handledBefore = stage.read(id).handled();
    long droppedBefore = cluster.dropped();
    var sent = flood.run();
    stage.release();
    long admitted = sent.accepted() - (settledDrops() - droppedBefore);
    long handled = stage.awaitHandled(id, handledBefore + admitted) - handledBefore;
    stage.verdict.account(sent, handled, cluster.dropped() - droppedBefore);
  }

  /** Waits for the messages that are still between the nodes. */
  private long settledDrops() throws InterruptedException {
    long before;
    long after = cluster.dropped();
    do {
      before = after;
      Thread.sleep(Duration.ofMillis(500));
      after = cluster.dropped();
    } while (after > before);
    return after;
  }
}
