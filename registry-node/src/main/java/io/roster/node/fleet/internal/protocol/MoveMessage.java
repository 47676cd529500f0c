package io.roster.node.fleet.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.record.Epoch;
import java.util.List;

/**
 * What the two nodes of a move say to each other. Every message may be lost or arrive twice. A move
 * is identified by the worker's name and the epoch that it leaves.
 */
public sealed interface MoveMessage {

  /** The worker. */
  ProcessName name();

  /** The epoch of the old process. */
  Epoch epoch();

  /** From the old node to the new one. */
  sealed interface ToTarget extends MoveMessage {}

  /** From the new node to the old one. */
  sealed interface ToSource extends MoveMessage {}

  /**
   * The old process has stopped and its state is stored: open the record and continue.
   *
   * @param generation the worker's declaration
   * @param from the old process
   */
  record Offer(ProcessName name, Epoch epoch, long generation, Pid from) implements ToTarget {}

  /**
   * Messages that arrived at the old process after it had stopped, in order.
   *
   * @param index counts the frames of this move from zero
   * @param isLast whether the new process may now handle everything
   */
  record Backlog(
      ProcessName name, Epoch epoch, int index, List<HeldMessage> messages, boolean isLast)
      implements ToTarget {

    /** Copies the list. */
    public Backlog {
      messages = List.copyOf(messages);
    }
  }

  /**
   * The record is open on the new node, and the name leads there.
   *
   * @param by the new process
   */
  record Taken(ProcessName name, Epoch epoch, Pid by) implements ToSource {}

  /**
   * The worker cannot move there.
   *
   * @param reason why, for people
   */
  record Refused(ProcessName name, Epoch epoch, String reason) implements ToSource {}

  /**
   * The new process has the backlog up to a frame.
   *
   * @param next the index of the frame that it expects next
   */
  record Received(ProcessName name, Epoch epoch, int next) implements ToSource {}

  /**
   * A message that waited in the old process.
   *
   * @param body encoded
   * @param budgetMillis how long its caller still waits; zero if it is no call, or has no limit
   */
  record HeldMessage(ByteString body, long budgetMillis) {}
}
