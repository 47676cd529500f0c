package io.roster.testkit.drill.workers;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.client.RosterClient;
import io.roster.testkit.overload.LoadWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Calls small workers in turn until it is closed, and then adds the result to the verdict. */
final class Bystander implements AutoCloseable {
  private static final int IDS = 16;
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final OverloadVerdict verdict;
  private final List<Double> millis = new ArrayList<>();
  private final List<CallFailure> failures = new ArrayList<>();
  private final RosterClient client;
  private final Thread thread;
  private volatile boolean isClosed;

  /** Takes over the client. */
  Bystander(RosterClient client, OverloadVerdict verdict) {
    this.client = client;
    this.verdict = verdict;
    IntStream.range(0, IDS).forEach(_ -> call());
    thread =
        Thread.startVirtualThread(
            () -> {
              while (!isClosed) {
                call();
                Uninterruptibles.sleepUninterruptibly(PAUSE);
              }
            });
  }

  private void call() {
    var worker = client.worker(LoadWorker.TYPE, "bystander-" + millis.size() % IDS);
    long start = System.nanoTime();
    if (worker.call(OverloadStage.SMALL, OverloadStage.PATIENCE)
        instanceof CallResult.Failed<?>(var failure)) {
      failures.add(failure);
    }
    millis.add((System.nanoTime() - start) / 1e6);
  }

  @Override
  public void close() {
    isClosed = true;
    Uninterruptibles.joinUninterruptibly(thread);
    client.close();
    verdict.bystander(millis, failures);
  }
}
