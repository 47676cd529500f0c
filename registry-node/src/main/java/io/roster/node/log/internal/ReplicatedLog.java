package io.roster.node.log.internal;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The log as any node uses it, voter or not. Call {@link #propose} and {@link #barrier} on the
 * thread of the {@link LogView}. Each callback runs once on that thread, never within its own call.
 */
public interface ReplicatedLog {

  /** The limit of a command and of a change. */
  int ITEM_BYTES_MAX = 512 * 1024;

  /**
   * Has the voters apply a command. The log batches commands, and repeats them across elections.
   *
   * <p>The commands of one node are applied <b>at most once and in the order of the calls</b>. So
   * one with an unknown outcome is applied before the node's next applied command or barrier, or
   * never.
   *
   * @param timeout checked every 100 ms. The command fails earlier if 16 MiB of commands wait, or
   *     if failed disks leave no majority
   */
  void propose(ByteString command, Duration timeout, Consumer<LogOutcome> then);

  /**
   * Waits until the view has every change that any node had seen before this call. The reply is
   * empty. Concurrent barriers and commands share one commit.
   */
  void barrier(Duration timeout, Consumer<LogOutcome> then);

  /**
   * Runs the invitation when the waiting commands have been sent, if there are any. It should make
   * another node propose a command, for which the leader waits briefly.
   */
  default void shareCommit(Runnable invitation) {}

  /** What this node has last heard from the voters. Thread-safe. */
  LogStatus status();
}
