package io.roster.node.fleet.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import java.util.List;
import java.util.Optional;

/** An input of a {@link WorkerMachine}. Most are results of a {@link WorkerEffect}. */
public sealed interface WorkerInput {
  /** Always the first input. */
  record Start() implements WorkerInput {}

  record Answered(RecordAnswer answer) implements WorkerInput {}

  /** The server is initialized. The state is empty if its type never stores it. */
  record Loaded(Optional<ByteString> state) implements WorkerInput {}

  /** The server's {@code init} returned "ignore". */
  record Ignored() implements WorkerInput {}

  record NameRegistered() implements WorkerInput {}

  /** The name does not point to this process, or the result of the registration is unknown. */
  record NameLost() implements WorkerInput {}

  /** The server has handled {@code count} messages and signals in total. */
  record Handled(long count) implements WorkerInput {}

  /** A handler has failed, and a new process continues with this machine. It has no name yet. */
  record Restarted() implements WorkerInput {}

  record Encoded(ByteString state) implements WorkerInput {}

  /** The branches that are now part of the state, and those that could not be merged. */
  record Merged(List<Epoch> merged, List<Epoch> kept) implements WorkerInput {}

  /** Ignored unless the worker is running. */
  record MoveTo(NodeId target) implements WorkerInput {}

  record FromPeer(NodeId from, MoveMessage message) implements WorkerInput {}

  record BacklogEncoded(List<HeldMessage> backlog) implements WorkerInput {}

  /** Stops the process. After a final stop, the worker never restarts. */
  record Stop(ExitReason reason, boolean isFinal) implements WorkerInput {}

  record OwnerFound(Pid owner) implements WorkerInput {}

  /** A sender waits for the worker to own its name. */
  record Called() implements WorkerInput {}

  record NodeDown(NodeId node) implements WorkerInput {}

  /** The store may have lost the record, or joined it with another copy. */
  record Repaired() implements WorkerInput {}
}
