package io.roster.net.internal.remote;

import com.google.common.cache.CacheBuilder;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.EncodedDetail;
import io.roster.net.wire.ExitReasonWire;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the detail of a crash, and keeps exit reasons small. A detail that fails or
 * is too large is dropped, so that the exit is still reported. Thread-safe.
 *
 * <p>One exit can cause thousands of signals, which cannot be refused and which each carry the
 * reason. So long reasons have a rate limit, beyond which they are shortened.
 */
final class CrashDetails {

  private static final int BYTES_MAX = 64 << 10;

  /** A text or detail of this size is never shortened. */
  private static final int SHORT_SIZE = 256;

  /** Long reasons may take 1 MB a second, and 4 MB at once. */
  private static final long NANOS_PER_BYTE = 1_000;

  private static final long BURST_NANOS = 4_000_000_000L;

  private final ProcessSystem system;
  private final MessageTypes types;

  /** By identity, so that an exit encodes its detail once. */
  private final Map<ExitReason, Optional<EncodedDetail>> recent =
      CacheBuilder.newBuilder()
          .weakKeys()
          .maximumSize(64)
          .<ExitReason, Optional<EncodedDetail>>build()
          .asMap();

  /** When the long reasons so far are within the rate. */
  private final AtomicLong dueNanos;

  CrashDetails(ProcessSystem system, MessageTypes types) {
    this.system = system;
    this.types = types;
    dueNanos = new AtomicLong(system.ticker().nowNanos());
  }

  Signal outbound(Signal signal) {
    return withReason(signal, this::outbound);
  }

  private ExitReason outbound(ExitReason reason) {
    return switch (reason) {
      case ExitReason.Shutdown(String text) when !fits(text, 0) ->
          new ExitReason.Shutdown(ExitReasonWire.cut(text, SHORT_SIZE));
      case ExitReason.Crashed(String text, var value) -> {
        EncodedDetail detail = value == null ? null : encodedOnce(reason, value);
        int bytes = detail == null ? 0 : detail.value().size();
        yield fits(text, bytes)
            ? new ExitReason.Crashed(text, detail)
            : new ExitReason.Crashed(
                ExitReasonWire.cut(text, SHORT_SIZE), bytes <= SHORT_SIZE ? detail : null);
      }
      default -> reason;
    };
  }

  private boolean fits(String text, int detailBytes) {
    if (text.length() <= SHORT_SIZE && detailBytes <= SHORT_SIZE) {
      return true;
    }
    long cost = NANOS_PER_BYTE * (Math.min(text.length(), ExitReasonWire.TEXT_MAX) + detailBytes);
    long now = system.ticker().nowNanos();
    long before =
        dueNanos.getAndUpdate(
            due -> due - now < BURST_NANOS ? now + Math.max(0, due - now) + cost : due);
    return before - now < BURST_NANOS;
  }

  Signal inbound(Signal signal) {
    return withReason(
        signal,
        reason ->
            reason instanceof ExitReason.Crashed(String text, var detail)
                ? new ExitReason.Crashed(text, decoded(detail))
                : reason);
  }

  private static Signal withReason(Signal signal, UnaryOperator<ExitReason> change) {
    return switch (signal) {
      case Signal.Exit(var from, var reason, boolean byLink) ->
          new Signal.Exit(from, change.apply(reason), byLink);
      case Signal.Stop(var from, var reason) -> new Signal.Stop(from, change.apply(reason));
      case Signal.Down(var ref, var object, var reason) ->
          new Signal.Down(ref, object, change.apply(reason));
      case Signal other -> signal;
    };
  }

  private @Nullable EncodedDetail encodedOnce(ExitReason reason, Object detail) {
    Optional<EncodedDetail> known = recent.get(reason);
    if (known == null) {
      known = Optional.ofNullable(encoded(detail));
      recent.put(reason, known);
    }
    return known.orElse(null);
  }

  private @Nullable EncodedDetail encoded(Object detail) {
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
