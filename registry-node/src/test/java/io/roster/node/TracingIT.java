package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TracingIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @RegisterExtension
  static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

  @Test
  void a_call_is_one_trace_over_client_entry_node_and_owner() throws Exception {
    try (var a = start("a");
        var b = start("b", HostPort.of(a.gossipAddress()));
        var client =
            RosterClient.builder("roster")
                .address(a.linkAddress())
                .types(
                    MessageTypes.builder().register("counter", CounterModule.Message.class).build())
                .open()) {
      await().atMost(TIMEOUT).until(() -> a.transport().peers().contains(b.id()));

      for (var owner : List.of(a, b)) {
        var counter = owner.system().start(new CounterModule.Counter(0)).pid().orElseThrow();
        var root = TELEMETRY.getOpenTelemetry().getTracer("test").spanBuilder("order").startSpan();
        try (var _ = root.makeCurrent()) {
          client.call(ClientTarget.at(counter), CounterModule.Get::new, TIMEOUT).orElseThrow();
        }

        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(descendants(root.getSpanContext().getSpanId()))
                        .containsExactly("call counter", "forward counter", "handle Get"));
      }

      TELEMETRY.clearSpans();
      var _ = client.call(ClientTarget.global("nobody"), CounterModule.Get::new, TIMEOUT);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(TELEMETRY.getSpans())
                      .extracting(span -> span.getStatus().getStatusCode())
                      .containsExactly(StatusCode.ERROR, StatusCode.ERROR));
    }
  }

  @Test
  void an_asynchronous_call_that_waits_for_its_worker_stays_in_its_trace() throws Exception {
    var type =
        WorkerType.perId("ids", CounterModule.Counter.class, _ -> new CounterModule.Counter(0));
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type);
        var client = RosterClient.connect("localhost:" + node.linkAddress().getPort(), type)) {
      for (Workers caller : List.of(node, client)) {
        var root = TELEMETRY.getOpenTelemetry().getTracer("test").spanBuilder("order").startSpan();
        var worker = caller.worker(type, root.getSpanContext().getSpanId());
        try (var _ = root.makeCurrent()) {
          worker.callAsync(CounterModule.Get::new, TIMEOUT).join().orElseThrow();
        }

        await()
            .atMost(TIMEOUT)
            .until(() -> descendants(root.getSpanContext().getSpanId()).contains("handle Get"));
      }
    }
  }

  private static List<String> descendants(String parent) {
    var names = new ArrayList<String>();
    for (SpanData span : TELEMETRY.getSpans()) {
      if (span.getParentSpanId().equals(parent)) {
        names.add(span.getName());
        names.addAll(descendants(span.getSpanId()));
      }
    }
    return names;
  }

  private static RosterNode start(String name, HostPort... seeds) throws Exception {
    return RosterNode.builder(NodeOptions.loopback(name, seeds).withStore("memory"))
        .module(new CounterModule())
        .start();
  }
}
