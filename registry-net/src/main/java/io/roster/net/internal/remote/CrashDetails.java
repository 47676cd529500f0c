package io.roster.net.internal.remote;

import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.EncodedDetail;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the detail of a crash. A detail that fails or is too large is dropped, so
 * that the exit is still reported.
 */
record CrashDetails(ProcessSystem system, MessageTypes types) {

  private static final int BYTES_MAX = 64 << 10;

  Signal outbound(Signal signal) {
    return withDetail(signal, this::encoded);
  }

  Signal inbound(Signal signal) {
    return withDetail(signal, this::decoded);
  }

  private static Signal withDetail(Signal signal, UnaryOperator<@Nullable Object> change) {
    return switch (signal) {
      case Signal.Exit(var from, ExitReason.Crashed crashed, boolean byLink) ->
          new Signal.Exit(from, withDetail(crashed, change), byLink);
      case Signal.Stop(var from, ExitReason.Crashed crashed) ->
          new Signal.Stop(from, withDetail(crashed, change));
      case Signal.Down(var ref, var object, ExitReason.Crashed crashed) ->
          new Signal.Down(ref, object, withDetail(crashed, change));
      case Signal other -> signal;
    };
  }

  private static ExitReason withDetail(
      ExitReason.Crashed crashed, UnaryOperator<@Nullable Object> change) {
    return new ExitReason.Crashed(crashed.summary(), change.apply(crashed.detail()));
  }

  private @Nullable EncodedDetail encoded(@Nullable Object detail) {
    if (detail == null) {
      return null;
    }
    try {
      var encoded = types.encode(detail);
      return encoded.value().size() > BYTES_MAX
          ? null
          : new EncodedDetail(encoded.type(), encoded.value());
    } catch (CodecException e) {
      return null;
    }
  }

  private @Nullable Object decoded(@Nullable Object detail) {
    try {
      return detail instanceof EncodedDetail(String type, var value)
          ? types.decode(type, value, alias -> ReplyTo.of(system, alias))
          : null;
    } catch (CodecException e) {
      return null;
    }
  }
}
