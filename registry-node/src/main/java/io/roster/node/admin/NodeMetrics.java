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
import java.util.function.ToDoubleFunction;

/** The Prometheus metrics at {@code /metrics}. Values are read at each scrape. Thread-safe. */
public final class NodeMetrics implements AutoCloseable {

  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics garbage = new JvmGcMetrics();

  public NodeMetrics(String nodeName) {
    registry.config().commonTags("node", nodeName);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    garbage.bindTo(registry);
  }

  public MeterRegistry registry() {
    return registry;
  }

  public void install(AdminRoutes routes, NodeView view) {
    gauge(
        view,
        "roster.ready",
        "1 if every check of readiness holds",
        v -> v.readiness().ready() ? 1 : 0);
    gauge(
        view,
        "roster.members.up",
        "Members that gossip sees alive or suspect",
        v -> v.members().members().stream().filter(NodeView.MemberRow::isUp).count());
    gauge(
        view,
        "roster.members.linked",
        "Members that this node has a link to, itself among them",
        v -> v.members().members().stream().filter(NodeView.MemberRow::linked).count());
    gauge(
        view,
        "roster.views.disagree.ms",
        "For how long gossip and Hazelcast have named different members",
        v -> v.members().viewsDisagreeMs());
    gauge(
        view,
        "roster.arbiter.rebuilds",
        "Times that this node has started its Hazelcast member again to end a disagreement",
        v -> v.members().arbiterRebuilds());
    gauge(
        view,
        "roster.gossip.local.health",
        "How much this node's gossip doubts itself; 0 is healthy",
        v -> v.members().localHealth());
    gauge(view, "roster.names", "Global names in this node's replica", v -> v.names().size());
    gauge(view, "roster.workers", "Workers that should run", v -> v.workers().size());
    gauge(
        view,
        "roster.workers.missing",
        "Workers that should run and run nowhere",
        v -> v.workers().stream().filter(worker -> worker.node().isEmpty()).count());
    gauge(
        view, "roster.conflicts.kept", "Conflicts in the audit record", v -> v.conflicts().size());
    routes.get("/metrics", _ -> new AdminRoutes.Text(CONTENT_TYPE, registry.scrape()));
  }

  public void install(Supplier<SystemStats> processes) {
    counter(
        "roster.messages.refused",
        "Messages and calls that full mailboxes have refused",
        () -> processes.get().refusedMessages());
    counter(
        "roster.calls.expired",
        "Calls that were dropped because their callers had given up",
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

  private void gauge(
      NodeView view, String name, String description, ToDoubleFunction<NodeView> value) {
    Gauge.builder(name, view, value).description(description).register(registry);
  }
}
