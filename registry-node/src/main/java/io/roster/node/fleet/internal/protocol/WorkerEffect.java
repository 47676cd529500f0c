package io.roster.node.fleet.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import java.util.List;
import java.util.Optional;

/** What the host of a {@link WorkerMachine} does for it, in order. */
public sealed interface WorkerEffect {

  /** Submit an operation to the store; answered by {@link WorkerInput.Answered}. */
  record Submit(RecordOperation operation) implements WorkerEffect {}

  /** Refuse the calls that are held, and those that arrive before {@link Load}. */
  record Refuse() implements WorkerEffect {}

  /**
   * Run the server's {@code init}, and replace the state that it made by the stored one; answered
   * by {@link WorkerInput.Loaded}, {@link WorkerInput.Ignored} or {@link WorkerInput.Stop}.
   *
   * @param state encoded; empty if none is stored
   */
  record Load(Optional<ByteString> state) implements WorkerEffect {}

  /**
   * Make the global name lead to this process, whoever has it; answered by {@link
   * WorkerInput.Named} or {@link WorkerInput.NotNamed}.
   *
   * @param epoch orders the claims of one worker's processes
   */
  record TakeName(Epoch epoch) implements WorkerEffect {}

  /** Handle messages: first those of the backlog, then those held, then the mailbox. */
  record Act() implements WorkerEffect {}

  /** Handle no more messages, and hold what arrives. */
  record Hold() implements WorkerEffect {}

  /**
   * Encode the present state; answered at once by {@link WorkerInput.Encoded} or {@link
   * WorkerInput.Stop}.
   */
  record Encode() implements WorkerEffect {}

  /**
   * Send what the server produced while it handled its first {@code count} messages.
   *
   * @param count in total, since the process began
   */
  record Release(long count) implements WorkerEffect {}

  /**
   * Merge states of another part of a split cluster into the present one; answered at once by
   * {@link WorkerInput.Merged}.
   */
  record Merge(List<Branch> branches) implements WorkerEffect {}

  /** Send a message to the other node of the move. */
  record Tell(NodeId to, MoveMessage message) implements WorkerEffect {}

  /** Encode the messages that are held; answered at once by {@link WorkerInput.Waiting}. */
  record GiveBacklog() implements WorkerEffect {}

  /** Put messages of the old process before those that are held. */
  record TakeBacklog(List<HeldMessage> messages) implements WorkerEffect {}

  /**
   * Find the process that the name leads to; answered by {@link WorkerInput.OwnerFound} if it is
   * one of a later epoch, and by {@link WorkerInput.Stop} if there will be none because the worker
   * is no longer wanted. Asked again until then.
   *
   * @param epoch of this process
   */
  record FindOwner(Epoch epoch) implements WorkerEffect {}

  /**
   * Drop the output that was not released. Send the messages that caused it, and then those that
   * are held, to the process that continues.
   *
   * @param to the process
   * @param skipped how many of the messages held have been sent to it before
   */
  record PassOn(Pid to, int skipped) implements WorkerEffect {}

  /** Tell the node about the worker. */
  record Report(Event event) implements WorkerEffect {}

  /** End the process. */
  record End(ExitReason reason) implements WorkerEffect {}

  /** What the node learns of a worker. */
  sealed interface Event {

    /**
     * It is about to open the record. When its process has ended, for whatever reason other than
     * {@code Moved}, the node submits {@code Close} for the latest epoch until the answer is
     * certain: a record that stays open on a node that is up can be opened by nobody else.
     */
    record Opening(Epoch epoch) implements Event {}

    /** It handles messages. */
    record Running() implements Event {}

    /** A process of another node has the record open. */
    record Elsewhere(Epoch epoch) implements Event {}

    /** Its state cannot be reached. It starts once it can. */
    record StateLost() implements Event {}

    /** Its {@code init} chose not to run. */
    record Ignored() implements Event {}

    /** It has ended for good, here or elsewhere: nobody is to start it again. */
    record Finished() implements Event {}

    /**
     * Another process continues, or is to. This one only waits for it, to send it its messages. So
     * the node submits {@code Close} as after the end of a process, and may start the worker again.
     */
    record Replaced() implements Event {}

    /** It has moved. */
    record Moved(NodeId to) implements Event {}

    /**
     * It could not move, and goes on here.
     *
     * @param reason why, for people
     */
    record Stayed(String reason) implements Event {}
  }
}
