package io.roster.net.internal.tracing;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.roster.core.process.Tracing;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The only class that needs OpenTelemetry. */
final class OpenTelemetryTracing implements Tracing {

  private static final String HEADER = "traceparent";

  /** Added in 1.57. In older versions, reading the global instance prevents setting it later. */
  private static final boolean HAS_GET_OR_NOOP =
      Arrays.stream(GlobalOpenTelemetry.class.getMethods())
          .anyMatch(method -> method.getName().equals("getOrNoop"));

  private static final TextMapGetter<String> GETTER =
      new TextMapGetter<>() {
        @Deprecated
        @Override
        public List<String> keys(String traceparent) {
          return List.of(HEADER);
        }

        @Override
        public @Nullable String get(@Nullable String traceparent, String key) {
          return key.equals(HEADER) ? traceparent : null;
        }
      };

  private final Optional<OpenTelemetry> own;

  /** Without an instance of {@link OpenTelemetry}, it uses the global one. */
  OpenTelemetryTracing(Optional<?> instance) {
    own = instance.map(OpenTelemetry.class::cast);
  }

  @Override
  public String current() {
    return text(io.opentelemetry.api.trace.Span.current());
  }

  @Override
  public Span sending(String name, String parent) {
    return new Recorded(start(name, parent, SpanKind.CLIENT), Scope.noop());
  }

  @Override
  @SuppressWarnings("MustBeClosedChecker") // closed with the span
  public Span handling(String name, String parent) {
    var span = start(name, parent, SpanKind.SERVER);
    return new Recorded(span, span.makeCurrent());
  }

  private io.opentelemetry.api.trace.Span start(String name, String parent, SpanKind kind) {
    var telemetry =
        own.orElseGet(
            () -> HAS_GET_OR_NOOP ? GlobalOpenTelemetry.getOrNoop() : GlobalOpenTelemetry.get());
    return telemetry
        .getTracer("io.roster")
        .spanBuilder(name)
        .setSpanKind(kind)
        .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), parent, GETTER))
        .startSpan();
  }

  private static String text(io.opentelemetry.api.trace.Span span) {
    var context = span.getSpanContext();
    return context.isValid()
        ? String.join(
            "-", "00", context.getTraceId(), context.getSpanId(), context.getTraceFlags().asHex())
        : "";
  }

  private record Recorded(io.opentelemetry.api.trace.Span span, Scope scope) implements Span {
    @Override
    public String traceparent() {
      return text(span);
    }

    @Override
    public void fail(String reason) {
      span.setStatus(StatusCode.ERROR, reason);
    }

    @Override
    public void close() {
      scope.close();
      span.end();
    }
  }
}
