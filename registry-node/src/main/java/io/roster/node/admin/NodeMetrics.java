package io.roster.node.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.roster.core.process.SystemStats;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The Prometheus metrics at {@code /metrics}. Values are read at each scrape. Thread-safe. */
final class NodeMetrics implements AutoCloseable {

  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics garbage = new JvmGcMetrics();

  NodeMetrics(String nodeName) {
    registry.config().commonTags("node", nodeName);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    garbage.bindTo(registry);
  }

  MeterRegistry registry() {
    return registry;
  }

  void install(AdminRoutes routes, NodeView view) {
    gauge("roster.ready", "1 if the node is ready", () -> view.readiness().ready() ? 1 : 0);
    gauge(
        "roster.members.up",
        "Members that gossip sees alive or suspect",
        () -> view.members().members().stream().filter(NodeView.MemberRow::isUp).count());
    gauge(
        "roster.members.linked",
        "Linked members, including this node",
        () -> view.members().members().stream().filter(NodeView.MemberRow::linked).count());
    gauge(
        "roster.views.disagree.ms",
        "How long gossip and Hazelcast have listed different members",
        () -> view.members().viewsDisagreeMs());
    gauge(
        "roster.arbiter.rebuilds",
        "Restarts of Hazelcast after a disagreement with gossip",
        () -> view.members().arbiterRebuilds());
    gauge(
        "roster.gossip.local.health",
        "Local health score of gossip; 0 is healthy",
        () -> view.members().localHealth());
    gauge("roster.names", "Global names in this node's replica", () -> view.names().size());
    gauge("roster.workers", "Workers that should run", () -> view.workers().size());
    gauge(
        "roster.workers.missing",
        "Workers that should run but do not",
        () -> view.workers().stream().filter(worker -> worker.node().isEmpty()).count());
    gauge("roster.conflicts.kept", "Recent name conflicts", () -> view.conflicts().size());
    routes.get("/metrics", _ -> new AdminRoutes.Text(CONTENT_TYPE, registry.scrape()));
  }

  void install(Supplier<SystemStats> processes) {
    counter(
        "roster.messages.refused",
        "Messages and calls that full mailboxes have refused",
        () -> processes.get().refusedMessages());
    counter(
        "roster.calls.expired",
        "Calls that were dropped because their callers had timed out",
        () -> processes.get().expiredCalls());
  }

  private void counter(String name, String description, LongSupplier value) {
    // A meter references its source weakly, so pass the registry as the source.
    FunctionCounter.builder(name, registry, _ -> value.getAsLong())
        .description(description)
        .register(registry);
  }

  @Override
  public void close() {
    garbage.close();
    registry.close();
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    Gauge.builder(name, value).description(description).register(registry);
  }
}
