package io.roster.net.internal.call;

import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Takes the place of a connection when the client's registry code runs in a node. */
public interface InNodeLink {
  String nodeName();

  /** The clock by which the node lets leases expire. */
  Ticker ticker();

  Timers timers();

  ZombieWatch zombies();

  /** The current process, or else the current thread. */
  Object caller();

  /** The future never completes exceptionally. */
  CompletableFuture<Result> request(Operation operation, Duration timeout);

  /** The node calls {@code close} when it stops. Its result completes after the releases. */
  void onStop(Supplier<CompletableFuture<?>> close);
}
