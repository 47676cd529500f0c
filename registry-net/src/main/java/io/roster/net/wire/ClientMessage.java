package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.Tracing;
import io.roster.core.server.CallFailure;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The messages between a client and its entry node. {@code client.proto} describes the fields. */
public sealed interface ClientMessage {
  record Request(long id, Operation operation, long budgetMillis, String traceparent)
      implements ClientMessage {}

  /** Has the id of its request, or zero if it is an announcement. */
  record Response(long id, Result result) implements ClientMessage {}

  sealed interface Operation {
    /** Whether it renews leases. It decodes the request, so ask only under overload. */
    default boolean isRenewal() {
      return this instanceof Registry(var request) && RegistryWire.isRenewal(request);
    }

    /** An empty {@code workerType} accepts a recipient of any type. */
    record Deliver(Recipient to, String type, ByteString value, boolean isCall, String workerType)
        implements Operation {}

    record Whereis(ProcessName name) implements Operation {}

    record Cancel() implements Operation {}

    /** Waits for what is under way between the node and its peers. */
    record Sync() implements Operation {}

    /** An encoded {@link RegistryRequest}. */
    record Registry(ByteString request) implements Operation {}

    /** Subscribes this connection to a topic, or unsubscribes it. */
    record Listen(ProcessName topic, boolean isOn) implements Operation {}

    /** Searches the stored workers of a type. {@code by} says what {@code text} is. */
    record Find(String type, By by, String text, String after, int limit) implements Operation {
      public enum By {
        NAME,
        PREFIX,
        TAG
      }
    }
  }

  sealed interface Recipient {
    /** Keeps its results in order on a client's connection. Negative, unlike all other keys. */
    default long key() {
      return -1 - Integer.toUnsignedLong(hashCode());
    }

    record Global(ProcessName name) implements Recipient {}

    /** A pid, or a local name on a node. */
    record At(Destination destination) implements Recipient {}
  }

  sealed interface Result {
    record Delivered() implements Result {}

    record Reply(String type, ByteString value) implements Result {}

    record Owner(Optional<Pid> pid) implements Result {}

    record Failure(CallFailure failure, FailureCode code) implements Result {
      /** A repeat of an exactly-once call may bring such a reply. */
      public static final String DROPPED_REPLY =
          "the call ran, but an overloaded node dropped its reply";

      public Failure(CallFailure failure) {
        this(failure, FailureCode.OTHER);
      }

      /** {@code step} is a participle, such as "decoded". */
      public static Failure ofUnusableReply(String step, @Nullable Object cause) {
        var failure = new CallFailure.Unknown(FailurePhrases.unusableReply(step) + ": " + cause);
        return new Failure(failure, FailureCode.REPLY_UNUSABLE);
      }
    }

    record Members(List<InetSocketAddress> addresses) implements Result {}

    record Leaving() implements Result {}

    /** Another node that has fewer clients. */
    record Offer(NodeId node, InetSocketAddress address) implements Result {}

    /** The connection has got the publications of each node up to its serial. */
    record Synced(Map<NodeId, Long> published) implements Result {}

    /** {@code serial} counts the publications of {@code origin}, from 1. */
    record Published(String topic, String type, ByteString value, NodeId origin, long serial)
        implements Result {}

    record Found(List<String> ids) implements Result {}

    /** Closes the span of the request that has this result. */
    default void endSpan(Tracing.Span span) {
      if (this instanceof Failure(var failure, var code)) {
        span.fail(failure.toString());
      }
      span.close();
    }
  }
}
