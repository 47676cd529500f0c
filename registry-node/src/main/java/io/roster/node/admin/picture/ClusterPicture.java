package io.roster.node.admin.picture;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.admin.picture.AdminFrame.Usage;
import io.roster.node.admin.picture.NodeStatus.State;
import io.roster.node.common.internal.Inline;
import io.roster.node.common.internal.SourceCommit;
import io.roster.node.common.internal.meters.DeadLetterCount;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.internal.NodeParts;
import io.roster.node.internal.metrics.NodeScans;
import io.roster.node.internal.metrics.StoreHealth;
import io.roster.node.internal.metrics.StoredStates;
import io.roster.node.internal.metrics.WorkerCensus;
import io.roster.node.internal.metrics.WorkerSample;
import io.roster.node.internal.metrics.WorkerState;
import io.roster.node.log.internal.LogHealth;
import io.roster.node.names.NameEvent;
import io.roster.node.quorum.internal.Majority;
import io.roster.node.quorum.internal.QuorumHealth;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as this node sees it. The history is recorded all the time; workers are scanned only
 * for a reader. Thread-safe.
 *
 * <p>The page polls with the version that it has. Server-sent events would need state for each
 * reader, and {@code EventSource} cannot send the token as a header.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class ClusterPicture {

  /** A worker that has been missing for less is probably starting. */
  private static final long START_MILLIS = 3_000;

  /** Longer than the delay between two starts. A worker with an id may never be called again. */
  private static final long FAILED_START_MILLIS = 60_000;

  /** So many workers of failed or leaving nodes are followed to their restart. */
  private static final int AWAITED_MAX = 50_000;

  /**
   * The response to the page. The components are JSON keys.
   *
   * @param incarnation versions are valid only for this incarnation of the node
   */
  record Update(
      String node,
      long incarnation,
      long nowMs,
      Verdict verdict,
      ChangeLog.Changes changes,
      Store store,
      List<TypePicture.Summary> types,
      Map<String, BudgetStatus> budgets,
      QuorumHealth quorum,
      @Nullable LogHealth log,
      int names,
      String builtFrom) {}

  /**
   * The store, and the counts that the page cannot take from a sample of the workers.
   *
   * @param health null without a database
   * @param stride each running worker of the picture stands for so many
   */
  private record Store(
      @Nullable StoreHealth health,
      StoredStates states,
      Map<String, Integer> runningOn,
      long idle,
      int stride) {}

  /** {@code node} is where the worker runs, else where it belongs, else empty. */
  private record Dot(String type, String node, String state) {}

  private record Reading(
      Verdict verdict, List<NodeStatus> nodes, List<WorkerView> workers, Store store) {}

  private final NodeParts parts;
  private final Part part;
  private final NodeScans scans;
  private final Supplier<String> failingChecks;
  private final NodeId self;
  private final Chronicle chronicle;
  private final DeathProbes probes;
  private final WorkerFailures failures;
  private final LoadHistory history = new LoadHistory();
  private final UsageSampler usages;
  private final Budgets budgets;
  private final NodeWarnings children;
  private final NodeWarnings zombies;
  private final TypePicture types;

  // Guarded by this.
  private final ChangeLog log = new ChangeLog();
  private Map<ProcessName, Long> missingSince = Map.of();
  private long readMillis;

  /** {@code failingChecks} describes the failed readiness checks, or returns an empty text. */
  public ClusterPicture(
      NodeParts parts, Part part, NodeScans scans, Supplier<String> failingChecks) {
    this.parts = parts;
    this.part = part;
    this.scans = scans;
    this.failingChecks = failingChecks;
    self = parts.system().node();
    chronicle = new Chronicle(self.name(), System.currentTimeMillis());
    failures = parts.fleet().admin().failures();
    var meters = parts.services().meters();
    usages = new UsageSampler(meters);
    budgets = new Budgets(parts.services().budget());
    children = NodeWarnings.ofDownChildren(parts.system());
    zombies = NodeWarnings.ofZombies(parts.system());
    types = new TypePicture(meters, scans, new TypeHistory());
    probes = new DeathProbes(() -> part.execute(this::observe));
  }

  public void start(LoadSampler sampler, PeerChannel peers) {
    parts.membership().subscribe(_ -> observe());
    var _ = parts.names().watchAll((NameEvent.Listener & Inline) this::onName);
    failures.watch((worker, last) -> chronicle.onFailure(worker, last.reason(), last.atMillis()));
    sampleLater(sampler, peers);
  }

  /** Adds the load of a node to the history. */
  public void onLoad(NodeName node, Load load) {
    history.add(node.value(), load, System.currentTimeMillis());
  }

  public void onUsage(NodeName node, Usage usage) {
    long now = System.currentTimeMillis();
    history.add(node.value(), usage, now);
    types.history().add(usage, now);
    children.add(node, usage.downChildren(), now);
    zombies.add(node, usage.zombies(), now);
    budgets.add(node.value(), usage.budget(), now);
  }

  /** Describes this node's budget. The text starts with {@code warning} after a recent refusal. */
  public String describeBudget(String warning) {
    var budget = budgets.own();
    return (budget.refused() > 0 ? warning : "") + budget.describe();
  }

  /** A warning for each node with supervised children that stay down. */
  public List<String> downChildren() {
    return children.all(System.currentTimeMillis());
  }

  /** A warning for each node with code that has outlived its name, lock or term. */
  public List<String> zombies() {
    return zombies.all(System.currentTimeMillis());
  }

  /** The history of a worker type, for JSON. Empty if the type is unknown. */
  public Optional<List<?>> pointsOf(String type) {
    return types.running().containsKey(type)
        ? Optional.of(types.history().points(type, System.currentTimeMillis()))
        : Optional.empty();
  }

  public synchronized Verdict verdict() {
    return read(System.currentTimeMillis()).verdict;
  }

  /** The changes since {@code version} of {@code incarnation}; everything if either is unknown. */
  public synchronized Object update(long incarnation, long version) {
    long now = System.currentTimeMillis();
    var reading = read(now);
    log.update("nodes", index(reading.nodes, NodeStatus::name, node -> node));
    log.update("workers", index(reading.workers, it -> it.name().value(), ClusterPicture::dot));
    log.update("points", history.points(now));
    log.update("events", index(chronicle.events(), it -> it.atMs() + " " + it.text(), it -> it));
    var changes = log.since(incarnation == self.incarnation() ? version : 0);
    return new Update(
        self.name().value(),
        self.incarnation(),
        now,
        reading.verdict,
        changes,
        reading.store,
        types.summaries(now),
        budgets.byNode(now),
        parts.quorum(),
        parts.log().orElse(null),
        scans.names(),
        SourceCommit.OWN.describe());
  }

  /** All nodes sample at the end of a slot, so their loads add up. */
  private void sampleLater(LoadSampler sampler, PeerChannel peers) {
    long now = System.currentTimeMillis();
    // The timer may fire slightly before the wall clock reaches the end of the slot.
    long slot = (now + LoadHistory.SLOT_MILLIS / 20) / LoadHistory.SLOT_MILLIS;
    Runnable sample =
        () -> {
          sampleLater(sampler, peers); // first, so that sampling continues after a crash
          var usage = usages.sample(slot, budgets.sample(), children.own(), zombies.own());
          var load = sampler.sample(slot);
          onUsage(self.name(), usage);
          onLoad(self.name(), load);
          peers.broadcast(usage);
          if (!load.isEmpty()) {
            peers.broadcast(load);
          }
          observe();
        };
    var _ = part.after(Duration.ofMillis((slot + 1) * LoadHistory.SLOT_MILLIS - now), sample);
  }

  /** Locks the probes, so that an older list of members cannot overwrite a newer one. */
  private void observe() {
    synchronized (probes) {
      long now = System.currentTimeMillis();
      var states = new HashMap<NodeId, State>();
      var dead = new HashSet<NodeId>();
      boolean awaitsHazelcast = parts.arbiter().isNeeded() && !parts.arbiter().wasDormant();
      for (var member : parts.membership().members()) {
        states.put(member.id(), stateOf(member, awaitsHazelcast, now));
        if (member.state() == MemberState.DEAD) {
          dead.add(member.id());
        }
      }
      probes.retain(dead);
      chronicle.observe(states, now);
      parts
          .fleet()
          .admin()
          .storeStatus()
          .ifPresent(it -> chronicle.observeStore(it.problem().isPresent(), now));
      var quorum = parts.quorum();
      chronicle.observeQuorum(quorum.enabled() && quorum.held(), now);
      scans.observeSide();
    }
  }

  private State stateOf(Member member, boolean awaitsHazelcast, long nowMillis) {
    return switch (member.state()) {
      case DEAD -> probes.stateOf(member, nowMillis);
      case LEFT -> State.LEFT;
      case SUSPECT -> State.SUSPECT;
      case ALIVE -> {
        if (member.metadata().leaving()) {
          yield State.DRAINING;
        }
        boolean hasStarted =
            awaitsHazelcast
                ? member.metadata().arbiterReady()
                : member.metadata().linkAddress().isPresent();
        yield hasStarted ? State.UP : State.STARTING;
      }
    };
  }

  /** Runs on the thread of the names, for every start and exit, so the cheap tests come first. */
  private void onName(NameEvent event) {
    var name = event.name();
    long now = System.currentTimeMillis();
    switch (event) {
      case NameEvent.Registered _ -> chronicle.onRunning(name, now);
      case NameEvent.Moved(var _, var before, var owner) -> {
        if (!before.node().equals(owner.node()) && parts.fleet().refs().isWorker(name)) {
          chronicle.onGone(name, before.node(), hasFailed(before.node()), now);
          chronicle.onRunning(name, now);
        }
      }
      case NameEvent.Unregistered(var _, var before) -> {
        if (!keepsWorkers(before.node())
            && chronicle.awaited() < AWAITED_MAX
            && parts.fleet().refs().isWorker(name)) {
          chronicle.onGone(name, before.node(), hasFailed(before.node()), now);
        }
      }
    }
  }

  /** A suspect counts, because another node may have restarted its workers already. */
  private boolean hasFailed(NodeId node) {
    return member(node)
        .filter(it -> it.state() == MemberState.ALIVE || it.state() == MemberState.LEFT)
        .isEmpty();
  }

  private boolean keepsWorkers(NodeId node) {
    return member(node).filter(it -> it.isUp() && !it.metadata().leaving()).isPresent();
  }

  private Optional<Member> member(NodeId node) {
    return parts.membership().member(node.name()).filter(it -> it.id().equals(node));
  }

  private Reading read(long now) {
    var health = scans.store();
    observe();
    var census = scans.workers();
    var sample = scans.sample();
    var states = scans.states().orElse(StoredStates.NONE);
    var counts = count(census, sample, states, now);
    var nodes = chronicle.nodes(missingSince::containsKey, parts.transport().relays(), now);
    var from =
        new Findings.Viewpoint(
            self.name().value(),
            failingChecks.get(),
            parts.quorum(),
            parts.logStatus(),
            budgets.byNode(now),
            Stream.concat(zombies.all(now).stream(), children.all(now).stream()).toList(),
            parts.sickNodes().diagnosis().lines(),
            Optional.of(Majority.of(parts.system()))
                .filter(it -> it.hasList() && !it.isHeld() && !it.isStarting())
                .map(Majority::refusal));
    var verdict = Findings.verdict(from, nodes, counts, health);
    var store =
        new Store(health.orElse(null), states, counts.runningOn(), counts.idle(), sample.stride());
    return new Reading(verdict, nodes, sample.workers(), store);
  }

  private Findings.Workers count(
      WorkerCensus census, WorkerSample sample, StoredStates states, long now) {
    // Without a recent reading, a worker may have been missing for any length of time.
    long since = now - readMillis <= START_MILLIS ? now : 0;
    var missing = new HashMap<ProcessName, Long>();
    var runningOn = new HashMap<String, Integer>();
    census
        .runningIds()
        .forEach((node, ids) -> runningOn.merge(node.name().value(), ids, Integer::sum));
    long idle = census.idleIds(states.ids());
    int unreachable = 0;
    int cannotStart = idsThatCannotStart(census, now);
    for (var worker : census.listed()) {
      if (cannotStart(worker, now)) {
        cannotStart++;
        continue;
      }
      switch (WorkerState.of(worker)) {
        case RUNNING ->
            runningOn.merge(worker.pid().orElseThrow().nodeName().value(), 1, Integer::sum);
        case IDLE -> idle++;
        case MISSING -> missing.put(worker.name(), missingSince.getOrDefault(worker.name(), since));
        case UNREACHABLE -> unreachable++;
      }
    }
    missingSince = missing;
    readMillis = now;
    int stuck = (int) missing.values().stream().filter(at -> now - at > START_MILLIS).count();
    int moving = chronicle.hasRecentMoves(now) ? misplaced(sample) : 0;
    boolean isFrozen = parts.fleet().admin().isFrozen();
    var letters = parts.fleet().admin().inspector().countDeadLetters().orElse(DeadLetterCount.NONE);
    return new Findings.Workers(
        runningOn, idle, stuck, unreachable, moving, cannotStart, states, isFrozen, letters);
  }

  private static int misplaced(WorkerSample sample) {
    int misplaced = 0;
    for (var worker : sample.workers()) {
      var node = worker.pid().map(Pid::nodeName);
      misplaced += node.isEmpty() || worker.belongsOn().or(() -> node).equals(node) ? 0 : 1;
    }
    return misplaced * sample.stride();
  }

  /** Such an id has no name, and may have no row, so only its failure shows it. */
  private int idsThatCannotStart(WorkerCensus census, long now) {
    Set<ProcessName> failed = failures.failedToStartSince(now - FAILED_START_MILLIS);
    census.listed().forEach(declared -> failed.remove(declared.name()));
    failed.removeIf(
        name -> parts.names().whereis(name).isPresent() || !parts.fleet().refs().isWorker(name));
    return failed.size();
  }

  private boolean cannotStart(WorkerView worker, long now) {
    return worker.pid().isEmpty()
        && failures
            .find(worker.name())
            .filter(it -> it.cannotStart() && now - it.atMillis() < FAILED_START_MILLIS)
            .isPresent();
  }

  private static Dot dot(WorkerView worker) {
    var node = worker.pid().map(pid -> pid.nodeName()).or(worker::belongsOn);
    return new Dot(
        worker.workerType(), node.map(NodeName::value).orElse(""), WorkerState.of(worker).label());
  }

  private static <T> Map<String, Object> index(
      Collection<T> items, Function<T, String> key, Function<T, Object> row) {
    var rows = HashMap.<String, Object>newHashMap(items.size());
    items.forEach(item -> rows.put(key.apply(item), row.apply(item)));
    return rows;
  }
}
