package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.process.SendResult;
import io.roster.core.signal.Signal;
import java.util.Optional;

/**
 * A signal between two nodes. {@code signals.proto} documents the fields.
 *
 * @param from the sender's serial
 * @param to empty if the signal is for the node
 */
public record SignalEnvelope(
    long from, Optional<Destination> to, Content content, String traceparent) {

  /** How a message changes the caller's monitor. */
  public enum CallMonitor {
    NONE,
    /** A call, which also creates the monitor. */
    BEGINS,
    /** A reply, which also removes the monitor. */
    ENDED
  }

  public sealed interface Content {

    /** An encoded user message. */
    record Body(
        String type,
        ByteString value,
        Optional<Alias> replyTo,
        long budgetMillis,
        CallMonitor monitor,
        boolean isFromClient)
        implements Content {}

    /** A signal other than a message. */
    record Plain(Signal signal) implements Content {}

    /** A {@code Down} whose process has certainly exited, unlike one that has failed a call. */
    record Exited(Signal.Down down) implements Content {}

    /** A message was refused. If it was a reply, the request has run. */
    record Refusal(Optional<Alias> replyTo, SendResult why, String type, boolean isReply)
        implements Content {}
  }
}
