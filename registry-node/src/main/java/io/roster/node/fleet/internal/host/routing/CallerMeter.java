package io.roster.node.fleet.internal.host.routing;

import com.google.common.base.Ascii;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.common.internal.Words;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.common.internal.meters.TypeMeters;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.shard.Directory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures the calls to workers that this node and its clients make. Thread-safe. */
public record CallerMeter(
    ProcessSystem system, WorkerTypes types, Directory directory, NodeMeters nodeMeters) {

  private static final int ERROR_CHARS_MAX = 1_000;

  /** The reply to a client may be {@link Encoded}. */
  void onEnded(Envelopes.Address to, long nanos, CallResult<?> result) {
    String type = typeOf(to);
    if (type == null) {
      return;
    }
    TypeMeters meters = nodeMeters.ofType(type);
    meters.calls.record(nanos);
    if (hasFailed(result)) {
      meters.onFailedCall(
          to.worker(), () -> Ascii.truncate(describe(result, nanos), ERROR_CHARS_MAX, "..."));
    }
  }

  /** A client can name any type, which must not create meters. */
  private @Nullable String typeOf(Envelopes.Address to) {
    if (!to.shard().isDeclared()) {
      return to.shard().name();
    }
    return types.get(to.type()) != null ? to.type() : directory.typeOf(to.shard()).orElse(null);
  }

  /** A type that applies calls once reports a failure as a reply. */
  private static boolean hasFailed(CallResult<?> result) {
    return switch (result) {
      case CallResult.Replied<?>(Encoded reply) -> reply.type().equals(OnceCall.Failed.ALIAS);
      case CallResult.Replied<?> replied -> replied.value() instanceof OnceCall.Failed;
      case CallResult.Failed<?> _ -> true;
    };
  }

  private String describe(CallResult<?> result, long nanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    return switch (result) {
      case CallResult.Failed<?>(CallFailure.TimedOut _) -> "timed out after " + millis + " ms";
      // A client cancels a call when it times out.
      case CallResult.Failed<?>(CallFailure.Cancelled _) ->
          "timed out or cancelled after " + millis + " ms";
      case CallResult.Failed<?>(CallFailure.ServerDown(_, ExitReason reason)) ->
          Ending.describe(reason);
      case CallResult.Failed<?>(CallFailure failure) -> Words.of(failure);
      case CallResult.Replied<?> replied -> detailOf(replied.value());
    };
  }

  private String detailOf(@Nullable Object reply) {
    try {
      Object decoded =
          reply instanceof Encoded bytes
              ? types.codec().types().decodeFromClient(bytes, system)
              : reply;
      return decoded instanceof OnceCall.Failed(_, String detail, _) ? detail : "";
    } catch (CodecException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
