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

/** What a {@link WorkerMachine} reacts to. */
public sealed interface WorkerInput {

  /** The worker is to start. Comes first. */
  record Begin() implements WorkerInput {}

  /** The answer to {@link WorkerEffect.Submit}. */
  record Answered(RecordAnswer answer) implements WorkerInput {}

  /**
   * The answer to {@link WorkerEffect.Load}: the server has its state.
   *
   * @param state encoded; empty if it is never stored
   */
  record Loaded(Optional<ByteString> state) implements WorkerInput {}

  /** The answer to {@link WorkerEffect.Load}: the server's {@code init} chose not to run. */
  record Ignored() implements WorkerInput {}

  /** The answer to {@link WorkerEffect.TakeName}: the name leads to this process. */
  record Named() implements WorkerInput {}

  /** The answer to {@link WorkerEffect.TakeName}: the outcome is unknown or negative. */
  record NotNamed() implements WorkerInput {}

  /** The name leads to another process, or nowhere. */
  record NameLost() implements WorkerInput {}

  /**
   * The server has handled a message or signal; its state and output may have changed.
   *
   * @param count how many it has handled
   */
  record Handled(long count) implements WorkerInput {}

  /**
   * The answer to {@link WorkerEffect.Encode}, before anything else that happens to the server. If
   * the state cannot be encoded, {@link Stop} is the answer.
   */
  record Encoded(ByteString state) implements WorkerInput {}

  /**
   * The answer to {@link WorkerEffect.Merge}, before anything else that happens to the server.
   *
   * @param merged the branches that are part of the state now
   * @param kept those that cannot be merged
   */
  record Merged(List<Epoch> merged, List<Epoch> kept) implements WorkerInput {}

  /** The worker belongs on another node. Ignored unless it runs. */
  record MoveTo(NodeId target) implements WorkerInput {}

  /** A message of the other node of a move. */
  record Heard(NodeId from, MoveMessage message) implements WorkerInput {}

  /** The answer to {@link WorkerEffect.GiveBacklog}. */
  record Waiting(List<HeldMessage> backlog) implements WorkerInput {}

  /**
   * The process is to end: its server asked for it or failed, or the worker is no longer wanted.
   *
   * @param reason becomes the exit reason
   * @param isForGood whether the worker is not to start again
   */
  record Stop(ExitReason reason, boolean isForGood) implements WorkerInput {}

  /** The answer to {@link WorkerEffect.FindOwner}, if there is such a process. */
  record OwnerFound(Pid owner) implements WorkerInput {}

  /** A node has failed or left. */
  record NodeDown(NodeId node) implements WorkerInput {}

  /** The store may have lost the record. */
  record Repaired() implements WorkerInput {}

  /** Time has passed. */
  record Tick() implements WorkerInput {}
}
