package io.roster.node.fleet.internal.activation;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.node.fleet.internal.store.Ownership;

/**
 * A message on its way to a worker that is addressed by name. Its methods do not block. They may
 * run under the lock of a route or a shard, except for {@link #giveBack}.
 */
public interface ShardEnvelope {

  /** What the sender wants. */
  enum Kind {
    MESSAGE,
    /** The worker's pid, as soon as it runs. */
    WAKE,
    /** Like {@code WAKE}, but it fails instead of creating an id. */
    FIND,
    /** The end of a worker with an id, and of its state. */
    STOP,
    /** Like {@code STOP}, but its messages and remembered calls go too, so that no row is left. */
    PURGE;

    public boolean isStop() {
      return this == STOP || this == PURGE;
    }
  }

  ProcessName worker();

  Kind kind();

  /** The alias that the worker's type must have; empty for any. */
  String type();

  /**
   * Draws from the node's budget until the envelope is passed on or fails. Returns false if there
   * is no room; the caller then fails it. Idempotent.
   */
  default boolean reserve() {
    return true;
  }

  /** Whether the sender is about to stop waiting, or has stopped. */
  boolean isDue();

  /**
   * Sends it to the owner of {@code ownership}, another node. Returns false if there is no link.
   */
  boolean transmit(Ownership ownership);

  /** Puts a message into the mailbox of a local process, or answers a wake or a stop. */
  void deliver(Pid process);

  /** Returns it to the router of its sender, because {@code ownership} takes no more messages. */
  void giveBack(Ownership ownership);

  /** Tells the sender that it has not run. */
  void fail(CallFailure failure);

  /** Tells the sender that this node takes no messages now. */
  default void failAsUnavailable(String reason) {
    fail(new CallFailure.NotSent(reason));
  }
}
