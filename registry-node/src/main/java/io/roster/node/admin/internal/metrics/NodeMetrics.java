package io.roster.node.admin.internal.metrics;

import com.google.common.collect.Sets;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.SystemStats;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.NodeView;
import io.roster.node.common.internal.meters.DeadLetterCount;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.FleetAdmin;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.internal.NodeParts;
import io.roster.node.internal.metrics.NodeScans;
import io.roster.node.internal.metrics.StoreHealth;
import io.roster.node.internal.metrics.StoredStates;
import io.roster.node.internal.metrics.WorkerCensus;
import io.roster.node.internal.metrics.WorkerState;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.log.internal.LogHealth;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.quorum.internal.Majority;
import io.roster.node.quorum.internal.QuorumHealth;
import io.roster.node.quorum.internal.Tenure;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The meters of a node, and their Prometheus text at {@code /metrics}. Gauges are read at each
 * scrape. Thread-safe.
 */
public final class NodeMetrics implements AutoCloseable {

  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final MeterRegistry registry;
  private final CompositeMeterRegistry outputs;
  private final PrometheusMeterRegistry prometheus =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics garbage = new JvmGcMetrics();

  public NodeMetrics(NodeMeters meters, String nodeName) {
    registry = meters.registry;
    outputs = meters.outputs;
    prometheus.config().commonTags("node", nodeName);
    outputs.add(prometheus);
    // Not for other registries: an application has its own JVM meters.
    new JvmMemoryMetrics().bindTo(prometheus);
    new JvmThreadMetrics().bindTo(prometheus);
    new ProcessorMetrics().bindTo(prometheus);
    garbage.bindTo(prometheus);
  }

  public MeterRegistry registry() {
    return registry;
  }

  /** Its counters only grow, whereas other registries may reset theirs. */
  public MeterRegistry totals() {
    return prometheus;
  }

  public void install(AdminRoutes routes, NodeView view) {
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
        "roster.views.disagree.seconds",
        "How long gossip and Hazelcast have listed different members",
        () -> view.members().viewsDisagreeMs() / 1e3);
    counter(
        "roster.arbiter.rebuilds",
        "Restarts of Hazelcast after a disagreement with gossip",
        () -> view.members().arbiterRebuilds());
    gauge(
        "roster.gossip.local.health",
        "Local health score of gossip; 0 is healthy",
        () -> view.members().localHealth());
    gauge("roster.conflicts.kept", "Recent name conflicts", () -> view.conflicts().size());
    counter(
        "roster.log.dropped.lines",
        "Lines that this JVM has dropped because its log was blocked or too slow",
        Loggers::droppedLines);
    routes.get("/metrics", _ -> new AdminRoutes.Text(CONTENT_TYPE, prometheus.scrape()));
  }

  /** An unknown version, which is empty, has no series. */
  public void installAppVersion(String version) {
    if (!version.isEmpty()) {
      gauge("roster.app.info", "The version of the application", () -> 1, "version", version);
    }
  }

  public void install(Supplier<SystemStats> processes) {
    counter(
        "roster.messages.refused",
        "Messages and calls that full mailboxes have refused",
        () -> processes.get().refusedMessages());
    counter(
        "roster.calls.expired",
        "Calls that were dropped because their callers had timed out",
        () -> processes.get().expiredCalls());
  }

  public void install(NodeParts parts, NodeScans scans) {
    gauge(
        "roster.mailbox.messages", "Messages in all mailboxes", () -> scans.mailboxes().messages());
    gauge(
        "roster.mailbox.messages.max",
        "Messages in the longest mailbox",
        () -> scans.mailboxes().longest());
    gauge("roster.processes", "Processes of this node", () -> parts.system().stats().processes());
    for (String kind : List.of("process", "leader", "lock")) {
      gauge(
          "roster.zombies",
          "Code that still runs after it has lost its process, term or lock",
          () -> ProcessRuntime.of(parts.system()).zombies.count(kind),
          "kind",
          kind);
    }
    gauge("roster.names", "Global names in this node's replica", scans::names);
    installBudget(parts.services().budget());
    installNameBudget(NameBudget.of(parts.system()));
    if (parts.quorum().enabled()) {
      installQuorum(parts::quorum);
    }
    var majority = Majority.of(parts.system());
    if (majority.hasList()) {
      gauge(
          "roster.majority.held",
          "1 if the node has the majority",
          () -> majority.isHeld() ? 1 : 0);
    }
    installVoters(parts);
    if (parts.hasDatabase()) {
      installStore(parts.fleet().admin());
    } else {
      installMemoryStore(scans);
      gauge(
          "roster.memory.store.copies",
          "Copies of the partition that has the fewest",
          () -> parts.arbiter().fewestCopies().map(Integer::doubleValue).orElse(Double.NaN));
    }
    gauge(
        "roster.kept.states",
        "States that are set aside for an operator",
        of(scans, StoredStates::kept));
    var inspector = parts.fleet().admin().inspector();
    gauge(
        "roster.dead.letter.workers",
        "Workers of the cluster that have dead letters",
        () -> orNaN(inspector.countDeadLetters().map(DeadLetterCount::workers)));
    var workers = "Running workers of this node; workers of the cluster in the other states";
    for (var state : WorkerState.values()) {
      gauge(
          "roster.workers",
          workers,
          () -> count(scans, state, parts.system().node()),
          "state",
          state.label());
    }
    var links = "Links to other nodes";
    var transport = parts.transport();
    gauge("roster.links", links, () -> transport.relays().size(), "state", "relayed");
    gauge(
        "roster.links",
        links,
        () -> Math.max(0, transport.peers().size() - transport.relays().size()),
        "state",
        "direct");
  }

  public void install(RegistryService service, Supplier<Number> locks) {
    var leases = service.leases();
    gauge("roster.locks", "Locks that are held in the cluster", locks);
    gauge("roster.leases", "Leases of clients in the cluster", leases::count);
    gauge("roster.leases.hosted", "Leases that this node hosts", leases::hosted);
    counter("roster.leases.adopted", "Leases that this node has taken over", leases::adoptions);
    for (EndCause cause : EndCause.values()) {
      counter(
          "roster.leases.ended",
          "Leases of the cluster that this node has seen end",
          () -> leases.ends(cause),
          "cause",
          cause.name().toLowerCase(Locale.ROOT));
    }
    var directory = service.directory();
    gauge("roster.watches", "Watches of clients on this node", directory::openWatches);
    counter(
        "roster.watches.started",
        "Watches that began with a snapshot on this node",
        directory::startedWatches);
  }

  private void installNameBudget(NameBudget budget) {
    gauge(
        "roster.names.used.bytes", "Heap of names, leases and groups on a node", budget::usedBytes);
    gauge(
        "roster.names.limit.bytes", "What the smallest heap can hold of them", budget::limitBytes);
    counter("roster.names.refused", "Requests that were refused at that limit", budget::refused);
  }

  private void installBudget(ByteBudget budget) {
    gauge(
        "roster.budget.limit.bytes",
        "Memory for all that waits on this node",
        () -> budget.usage(0).limitBytes());
    gauge("roster.budget.used.bytes", "All that waits on this node", budget::usedBytes);
    gauge(
        "roster.budget.largest.backlog.bytes",
        "The largest backlog of this node",
        () -> budget.usage(1).largest().stream().mapToLong(ByteBudget.Entry::bytes).sum());
    counter(
        "roster.budget.refused",
        "Messages that were refused for overload",
        () -> budget.usage(0).refused());
    counter(
        "roster.budget.dropped",
        "Refused messages whose senders were not told",
        () -> budget.usage(0).dropped());
    counter(
        "roster.budget.disconnected",
        "Clients that were disconnected for reading too slowly",
        budget::disconnected);
  }

  private void installQuorum(Supplier<QuorumHealth> quorum) {
    gauge(
        "roster.quorum.held", "1 if the node holds the quorum", () -> quorum.get().held() ? 1 : 0);
    gauge("roster.quorum.voters", "Voters that count", () -> quorum.get().voters().size());
    gauge(
        "roster.quorum.voters.reachable",
        "Voters that have recently renewed this node's lease",
        () -> quorum.get().reachable().size());
  }

  /** The list can have voters that this node does not wish for, and one of them may lead. */
  private void installVoters(NodeParts parts) {
    Tenure tenure = parts.services().quorum();
    Set<NodeName> installed = ConcurrentHashMap.newKeySet();
    Runnable follow =
        () ->
            Sets.union(tenure.voters(), tenure.list()).stream()
                .filter(installed::add)
                .forEach(voter -> installVoter(voter.value(), parts::log));
    var _ = tenure.onChange(follow);
    follow.run();
  }

  /** One voter's part in the log, as this node sees it. An unknown value is NaN. */
  private void installVoter(String voter, Supplier<Optional<LogHealth>> log) {
    Supplier<Optional<LogHealth.Row>> row = () -> log.get().flatMap(it -> it.voter(voter));
    String[] tag = {"voter", voter};
    gauge(
        "roster.quorum.leader",
        "1 if the voter leads the log",
        () -> orNaN(log.get().map(it -> it.leader().equals(voter) ? 1 : 0)),
        tag);
    gauge(
        "roster.quorum.voter.lag",
        "Committed entries that the voter lacks",
        () -> orNaN(row.get().map(LogHealth.Row::lag)),
        tag);
    gauge(
        "roster.quorum.voter.trouble",
        "1 if the voter reports a fault of its disk or its log",
        () -> orNaN(row.get().map(it -> it.trouble().isEmpty() ? 0 : 1)),
        tag);
    gauge(
        "roster.quorum.voter.diverged",
        "1 if the voter's state differs from the majority's, or from another's without a majority",
        () -> orNaN(row.get().map(it -> it.differs() ? 1 : 0)),
        tag);
  }

  private void installStore(FleetAdmin fleet) {
    gauge(
        "roster.store.up",
        "1 if the database replies to this node",
        () -> fleet.storeStatus().orElseThrow().problem().isEmpty() ? 1 : 0);
    gauge(
        "roster.store.working",
        "1 if this node is among the nodes that run the workers",
        () -> fleet.storeStatus().orElseThrow().standing() == Standing.WORKING ? 1 : 0);
    gauge(
        "roster.store.warnings",
        "Settings of the database that weaken the guarantees",
        () -> fleet.readStoreStatus().orElseThrow().warnings().size());
    gauge(
        "roster.store.gone.back",
        "1 for an hour after the database has lost writes",
        () ->
            StoreHealth.goneBack(fleet.storeStatus().orElseThrow().goneBack(), Instant.now())
                    .isEmpty()
                ? 0
                : 1);
  }

  private void installMemoryStore(NodeScans scans) {
    gauge(
        "roster.memory.store.fill.ratio",
        "The share of its limit that the memory store uses",
        of(scans, StoredStates::fill));
    gauge("roster.memory.store.bytes", "One copy of all states", of(scans, StoredStates::bytes));
    gauge(
        "roster.memory.store.unreachable.ratio",
        "The share of all ids without a reachable copy",
        of(scans, states -> states.lostPercent() / 100.0));
    gauge(
        "roster.memory.store.lost.states",
        "States that are missing from the memory store since a restart",
        of(scans, StoredStates::lostAtStop));
  }

  private static Supplier<Number> of(NodeScans scans, Function<StoredStates, Number> figure) {
    return () -> orNaN(scans.states().map(figure));
  }

  private static Number orNaN(Optional<Number> value) {
    return value.orElse(Double.NaN);
  }

  private static long idleIds(NodeScans scans, WorkerCensus census) {
    var _ = scans.store(); // reads the counts of a database again
    return census.idleIds(scans.states().orElse(StoredStates.NONE).ids());
  }

  private static long count(NodeScans scans, WorkerState state, NodeId self) {
    WorkerCensus census = scans.workers();
    long ids =
        switch (state) {
          case RUNNING -> census.runningIds().getOrDefault(self, 0);
          case IDLE -> idleIds(scans, census);
          case MISSING, UNREACHABLE -> 0;
        };
    return ids
        + census.listed().stream()
            .filter(worker -> WorkerState.of(worker) == state)
            .filter(worker -> worker.pid().map(pid -> pid.node().equals(self)).orElse(true))
            .count();
  }

  private void counter(String name, String description, LongSupplier value, String... tags) {
    // A meter references its source weakly, so pass the registry as the source.
    FunctionCounter.builder(name, registry, _ -> value.getAsLong())
        .tags(tags)
        .description(description)
        .register(registry);
  }

  @Override
  public void close() {
    garbage.close();
    // Closing the composite would also close the registries of the application.
    registry.clear();
    List.copyOf(outputs.getRegistries()).forEach(outputs::remove);
    prometheus.close();
  }

  private void gauge(String name, String description, Supplier<Number> value, String... tags) {
    Gauge.builder(name, value).description(description).tags(tags).register(registry);
  }
}
