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

/**
 * An action that a {@link WorkerMachine} requests. The result is a {@link WorkerInput}. An
 * immediate result must reach the machine before the server handles another message.
 */
public sealed interface WorkerEffect {
  /** Result: {@code Answered}. */
  record Submit(RecordOperation operation) implements WorkerEffect {}

  /** Refuse all calls until {@link Load}. */
  record Refuse() implements WorkerEffect {}

  /**
   * Run {@code init} and install the stored state, if any. Result: {@code Loaded}, {@code Ignored}
   * or {@code Stop}.
   */
  record Load(Optional<ByteString> state) implements WorkerEffect {}

  /** Take the name from any lower epoch. Result: {@code NameRegistered} or {@code NameLost}. */
  record RegisterName(Epoch epoch) implements WorkerEffect {}

  /** Release the name, so that senders have to ask for the worker. No result. */
  record ReleaseName() implements WorkerEffect {}

  /** Handle messages: first the backlog, then the held messages, then the mailbox. */
  record Resume() implements WorkerEffect {}

  /** Hold messages instead of handling them. */
  record Suspend() implements WorkerEffect {}

  /** Encode the last good state. Immediate result: {@code Encoded}. */
  record Encode() implements WorkerEffect {}

  /** Send the output of the first {@code count} messages that the process has handled. */
  record Release(long count) implements WorkerEffect {}

  /** Merge branches into the state. Immediate result: {@code Merged}. */
  record Merge(List<Branch> branches) implements WorkerEffect {}

  record Send(NodeId to, MoveMessage message) implements WorkerEffect {}

  /** Encode the held messages. Immediate result: {@code BacklogEncoded}. */
  record EncodeBacklog() implements WorkerEffect {}

  /** Queue messages of the old process ahead of the held messages. */
  record AddBacklog(List<HeldMessage> messages) implements WorkerEffect {}

  /**
   * Look up the name. Result: {@code OwnerFound} if a later epoch owns it, {@code Stop} if the
   * worker is no longer desired, otherwise none.
   */
  record FindOwner(Epoch epoch) implements WorkerEffect {}

  /**
   * Drop the unreleased output. Forward the messages that caused it, then the held messages except
   * the first {@code skipped}.
   *
   * @param uncertain the messages up to this number may have taken effect, so they are not
   *     forwarded, and their calls fail. Their output stays held
   */
  record Forward(Pid to, int skipped, long uncertain) implements WorkerEffect {}

  /** After any exit but {@code Moved}, the node closes the last epoch that was submitted. */
  record Exit(ExitReason reason) implements WorkerEffect {}

  /** A notification for the node. */
  sealed interface Event extends WorkerEffect {
    record Running() implements Event {}

    /** A process on another node has the record open. */
    record Elsewhere(Epoch epoch) implements Event {}

    /** The record is unreachable. The machine keeps trying. */
    record StateLost() implements Event {}

    record Ignored() implements Event {}

    /** This generation has ended, here or elsewhere, and must not restart. */
    record Finished() implements Event {}

    /** The process now only waits to forward its messages. The node treats it as exited. */
    record Replaced() implements Event {}

    record Moved(NodeId to) implements Event {}

    /** The move failed, and the worker continues here. */
    record Stayed(String reason) implements Event {}
  }
}
