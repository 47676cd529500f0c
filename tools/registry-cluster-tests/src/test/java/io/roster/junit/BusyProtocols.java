package io.roster.junit;

import io.roster.core.machine.Part;
import io.roster.node.RosterNode;
import java.util.concurrent.CompletableFuture;

/** Occupies the thread that runs the protocols of all nodes. Frames wait until it is closed. */
final class BusyProtocols implements AutoCloseable {
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /** Returns when the thread is occupied. */
  void begin(RosterNode node) {
    node.system()
        .extension(
            Part.Schedulers.class,
            () -> {
              throw new IllegalStateException("expected a node of a TestCluster");
            })
        .forPart("test")
        .execute(
            () -> {
              started.complete(true);
              closed.join();
            });
    started.join();
  }

  @Override
  public void close() {
    closed.complete(true);
  }
}
