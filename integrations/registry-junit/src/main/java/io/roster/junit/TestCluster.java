package io.roster.junit;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.junit.TestNode.State;
import io.roster.junit.internal.SimFolder;
import io.roster.net.client.RosterClient;
import io.roster.net.internal.tracing.Tracings;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.SettingValues;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.internal.NodeServices;
import io.roster.node.internal.SettingsReader;
import io.roster.node.internal.StopThread;
import io.roster.node.internal.VoterDirectory;
import io.roster.node.locks.internal.LockHolders;
import io.roster.node.locks.internal.LockSide;
import io.roster.node.names.internal.start.StartGate;
import io.roster.node.quorum.internal.Majority;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster in memory, with faults and a clock that the test controls. Get one from {@link
 * RosterCluster}, or from {@link #start} in a try-with-resources statement. Thread-safe.
 *
 * <p>Its nodes run the production code for processes, encoding, names, groups, locks and workers.
 * They have no ports, so methods of {@link RosterNode} that need one throw {@link
 * UnsupportedOperationException}.
 *
 * <p>Every method that changes the cluster first waits until earlier messages are handled, and
 * returns when the cluster has {@linkplain #settle settled}.
 */
public final class TestCluster implements AutoCloseable {

  /*
   * There are two clocks. Processes have the test's, which only advance() moves, so users' timers
   * fire when the test chooses. Parts have one that follows real time and moves ahead while the
   * cluster settles; otherwise Roster's retries would never end. So code in a part must take its
   * time from the Part, and code that acts for a process from the ProcessSystem. SETTLE_MIN must
   * cover the longest delay of any protocol. Blocking waits keep real time, because a waiting test
   * cannot move the clock.
   */

  private static final Duration SHORT_STEP = Duration.ofMillis(100);
  private static final Duration LONG_STEP = Duration.ofSeconds(1);

  /** Covers the delays before starts and moves, and their retries. */
  private static final Duration SHORT_STEPS_MIN = Duration.ofSeconds(2);

  /** Covers the longest delay: the search for unsaved states after a node has reconnected. */
  private static final Duration SETTLE_MIN = Duration.ofSeconds(12);

  /** Covers the longest delay between two restarts of a worker. */
  private static final Duration SETTLE_MAX = Duration.ofSeconds(45);

  /** Covers the time between two scans for durable timers. */
  private static final Duration SCAN = Duration.ofMillis(1_100);

  private final List<RosterModule> modules;
  private final TestStore store;
  private final List<String> voters;
  private final SettingValues settings;
  private final ClusterLoop loop;
  private final Topology topology;
  private final TestClock clock;
  private final IdleWait idle;
  private final TestClients clients;
  private final Map<TestNode, RosterNode> handles = new ConcurrentHashMap<>();
  private final Map<TestNode, NodeServices> started = new ConcurrentHashMap<>();
  private final Set<NodeName> usedNames = new HashSet<>();
  final Map<NodeName, SimFolder> disks = new HashMap<>();
  long incarnations;

  /** Whether settling includes the time for which locks wait after a restart. */
  boolean skipsLockWait = true;

  private volatile boolean isClosed;

  private TestCluster(List<RosterModule> modules, TestStore store, NodeOptions first, Instant now) {
    this.store = store;
    this.voters = first.quorumVoters().stream().map(NodeName::value).toList();
    this.settings = first.settings();
    this.modules = modules;
    loop = new ClusterLoop(!voters.isEmpty());
    topology = new Topology(loop);
    // Starts at a whole millisecond, which is the precision of durable timers.
    clock = new TestClock(Instant.ofEpochMilli(now.toEpochMilli()), loop.testTime);
    idle = new IdleWait(loop, () -> topology.nodes().stream().map(node -> node.system).toList());
    clients = new TestClients(loop, clock, this::workingFirst);
  }

  /** Starts nodes named a, b, c and so on, each with these modules. */
  public static TestCluster start(int nodes, RosterModule... modules) {
    return start(nodes, "", modules);
  }

  /** Like {@link #start(int, RosterModule...)}, with a {@linkplain RosterCluster#store store}. */
  public static TestCluster start(int nodes, String store, RosterModule... modules) {
    return start(optionsOf(nodes, false), TestStore.of(store), modules);
  }

  static List<NodeOptions> optionsOf(int nodes, boolean hasQuorum) {
    checkArgument(nodes >= 1, "expected one node or more, got: %s", nodes);
    List<String> names = IntStream.range(0, nodes).mapToObj(TestCluster::nameAt).toList();
    return names.stream().map(name -> optionsOf(name, hasQuorum ? names : List.of())).toList();
  }

  private static NodeOptions optionsOf(String name, List<String> voters) {
    return NodeOptions.loopback(name).withQuorum(voters.toArray(String[]::new)).withClientOwns("*");
  }

  /**
   * Starts one node for each of the options. See {@link #addNode(NodeOptions)}. All nodes use the
   * store of the first, and those of its settings that they do not set themselves.
   */
  public static TestCluster start(List<NodeOptions> nodes, RosterModule... modules) {
    checkArgument(!nodes.isEmpty(), "expected one node or more, got: none");
    return start(nodes, TestStore.of(nodes.getFirst()), modules);
  }

  static TestCluster start(List<NodeOptions> nodes, TestStore store, RosterModule... modules) {
    return startAt(Instant.now(), 0, nodes, store, modules);
  }

  /** The clock starts at {@code now}, and the nodes' incarnations follow the given one. */
  static TestCluster startAt(
      Instant now,
      long incarnation,
      List<NodeOptions> nodes,
      TestStore store,
      RosterModule... modules) {
    var cluster = new TestCluster(List.of(modules), store, nodes.getFirst(), now);
    cluster.incarnations = incarnation;
    try {
      cluster.startNodes(nodes);
      cluster.settle();
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private static String nameAt(int index) {
    return Character.toString('a' + index % 26) + (index < 26 ? "" : index / 26);
  }

  /** The nodes that run, oldest first. Leaves out paused nodes. */
  public List<RosterNode> nodes() {
    return running().map(this::handle).toList();
  }

  /**
   * The oldest node that runs, for calls that may start on any node. With a database or a quorum,
   * it is on the working side of a split.
   */
  public RosterNode node() {
    return workingFirst()
        .findFirst()
        .map(this::handle)
        .orElseThrow(() -> new IllegalStateException("expected a running node, got: " + this));
  }

  /** The running or paused node with this name. */
  public RosterNode node(String name) {
    return handle(find(name));
  }

  /** A new client of {@link #node()}. See {@link #client(String)}. */
  public RosterClient client() {
    return client(node().id().name().value());
  }

  /**
   * A new client with the cluster's modules, connected to this node. It moves to another when its
   * node is killed, pauses or leaves, and reaches all sides of a split. It closes with the cluster.
   *
   * <p>It may own any name, unless the test has supplied the {@link NodeOptions}.
   */
  public synchronized RosterClient client(String node) {
    awaitIdle();
    return clients.connect(find(node, State.RUNNING), modules);
  }

  /**
   * A reference that sends each message through {@link #node()}, so it stays usable when nodes are
   * killed. During a split, use {@link Workers#worker} of a node on the side that you mean.
   */
  public <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id) {
    return new AnyNodeWorkerRef<>(node().worker(type, id).name(), () -> node().worker(type, id));
  }

  /** The name of the node that runs this worker, as {@link #node()} sees it. */
  public String nodeOf(WorkerType<?, ?, ?> type, String id) {
    return nodeOf(type.isPerId() ? type.nameOf(id).value() : id);
  }

  /** The name of the node that runs the owner of a global name, as {@link #node()} sees it. */
  public String nodeOf(String globalName) {
    awaitIdle();
    var names = node().names();
    return names
        .whereis(new ProcessName(globalName))
        .map(owner -> owner.nodeName().value())
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "expected the name of a running process, one of %s, got: %s"
                        .formatted(names.names().keySet(), globalName)));
  }

  /**
   * The JDBC URL of the store, to query the {@linkplain WorkerType#withView view} {@code
   * roster_states}.
   */
  public String storeUrl() {
    return store
        .url()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "expected the store RosterCluster.SQLITE or a URL, got: a store without a URL"));
  }

  /** Adds a node with the first unused name of a, b, c and so on. */
  public synchronized RosterNode addNode() {
    int index = 0;
    while (usedNames.contains(new NodeName(nameAt(index)))) {
      index++;
    }
    return addNode(nameAt(index));
  }

  /** Adds a node, or restarts one that was killed or has left. It has the first node's voters. */
  public RosterNode addNode(String name) {
    return addNode(optionsOf(name, voters));
  }

  /**
   * Adds a node with the name, roles, weight, limits, quorum, settings and name options of {@code
   * options}. During a split, it joins the side of the oldest node.
   */
  public synchronized RosterNode addNode(NodeOptions options) {
    awaitIdle();
    RosterNode node = startModules(startNode(options));
    runProtocols();
    return node;
  }

  /** A module that registers a name needs the other voters. */
  private void startNodes(List<NodeOptions> all) {
    if (voters.isEmpty()) {
      all.forEach(options -> startModules(startNode(options)));
    } else {
      if (!all.stream().map(it -> it.name().value()).toList().containsAll(voters)) {
        // Only after a declared first start does a majority go ahead without the other voters.
        all.forEach(it -> diskOf(it.name()).markFirstStart());
      }
      all.stream().map(this::startNode).toList().forEach(this::startModules);
    }
  }

  private TestNode startNode(NodeOptions options) {
    checkArgument(
        topology.nodes().stream().noneMatch(node -> node.name().equals(options.name())),
        "expected a name that none of %s has, got: %s",
        this,
        options.name());
    VoterDirectory.check(options, Optional.of(diskOf(options.name())));
    usedNames.add(options.name());
    var setup = SettingsReader.install(modules, settings.with(options.settings().all()));
    var node =
        new TestNode(options, ++incarnations, loop, topology, Tracings.detect(setup.provided()));
    try {
      NodeServices services =
          node.start(setup, topology, clock, store.open(), diskOf(options.name()));
      var handle =
          RosterNode.withoutPorts(
              options, services, () -> drainAndLeave(node, services), () -> crash(node));
      handles.put(node, handle);
      started.put(node, services);
      topology.add(node);
      node.endSearch();
      return node;
    } catch (Exception e) {
      throw cannotStart(node, e);
    }
  }

  /** It outlasts its node, but not {@link #restartAll()}. */
  private SimFolder diskOf(NodeName node) {
    return disks.computeIfAbsent(node, _ -> new SimFolder());
  }

  private RosterNode startModules(TestNode node) {
    RosterNode handle = handle(node);
    Supplier<String> obstacle = () -> handle.quorum().isHeld() ? "" : "it lacks the quorum";
    try (var _ = StartGate.of(node.system).whileStarting(() -> {}, obstacle)) {
      for (RosterModule module : modules) {
        if (module instanceof NodeModule started) {
          idle.await();
          started.start(handle);
        }
      }
      return handle;
    } catch (Exception e) {
      throw cannotStart(node, e);
    }
  }

  private IllegalStateException cannotStart(TestNode node, Exception cause) {
    remove(node, State.KILLED);
    return new IllegalStateException(
        "node " + node.name() + " cannot start: " + cause.getMessage(), cause);
  }

  /**
   * Stops a node like {@code kill -9}: it stores and sends nothing more, and no {@code terminate}
   * runs. Same as {@link RosterNode#crash}.
   */
  public void kill(String name) {
    node(name).crash();
  }

  private synchronized void crash(TestNode node) {
    if (!isClosed) {
      StopThread.run(
          node.name().value(),
          () -> {
            idle.awaitFirst();
            remove(node, State.KILLED);
            runProtocols();
          });
    }
  }

  /**
   * Kills all nodes at once, and starts them again with their names and options. With a database,
   * all acknowledged work is kept. Without one, all workers are lost.
   */
  public synchronized void restartAll() {
    restartAll(disks::clear);
  }

  synchronized void restartAll(Runnable whileDown) {
    awaitIdle();
    List<TestNode> all = topology.nodes();
    StopThread.run(
        "test-cluster",
        () -> {
          all.forEach(node -> node.inbox.close());
          all.forEach(node -> remove(node, State.KILLED));
        });
    whileDown.run();
    startNodes(all.stream().map(node -> node.options).toList());
    runProtocols();
  }

  /** Stops a node like SIGTERM: its workers move first. Same as {@link RosterNode#leave}. */
  public void leave(String name) {
    var _ = handle(find(name, State.RUNNING)).leave();
  }

  private synchronized void drainAndLeave(TestNode node, NodeServices services) {
    if (isClosed || !node.isRunning()) {
      crash(node);
      return;
    }
    Set<?> callers = services.callers();
    StopThread.run(node.name().value(), () -> moveWorkersAndLeave(node, services, callers));
  }

  private void moveWorkersAndLeave(TestNode node, NodeServices services, Set<?> callers) {
    idle.awaitFirst();
    var drained = services.fleet().drainToLeave();
    node.dismissClients();
    runProtocols(
        SETTLE_MAX.plus(node.options.drainTimeout()),
        () ->
            drained.isDone()
                ? Optional.empty()
                : Optional.of(
                    "node %s to move its workers, got: %s"
                        .formatted(node.name(), services.fleet().moves())));
    services.stopProcesses(node.options.drainTimeout().plus(node.options.stopTimeout()), callers);
    var majority = Majority.of(node.system);
    if (majority.hasList()) {
      var left = majority.leave();
      for (idle.await(); !left.isDone() && !isClosed; idle.await()) {
        loop.advanceProtocols(SHORT_STEP.toNanos());
      }
    }
    idle.await();
    remove(node, State.LEFT);
    runProtocols();
  }

  private void remove(TestNode node, State state) {
    LockHolders.of(node.system).close();
    topology.remove(node, state);
    node.stop();
    diskOf(node.name()).kill();
  }

  /**
   * Freezes a node until {@link #resume}, like a long garbage collection. Its processes and timers
   * do not run. The other nodes declare it dead and take over its workers.
   */
  public synchronized void pause(String name) {
    TestNode node = find(name, State.RUNNING);
    change(() -> topology.pause(node));
  }

  /** Lets a paused node continue. It does not know at first that it was declared dead. */
  public synchronized void resume(String name) {
    TestNode node = find(name, State.PAUSED);
    change(() -> topology.resume(node));
  }

  /**
   * Separates these nodes from all others until {@link #heal}. With a database, only the larger
   * side runs workers, and in memory only the majority. Without voters, types with {@code
   * withMerge} continue on both sides, and each has the states of all workers. Call it again to
   * split a side further.
   */
  public synchronized void split(String... names) {
    List<TestNode> separated = Stream.of(names).map(this::find).distinct().toList();
    var sides = separated.stream().map(node -> node.stores.side).distinct().toList();
    checkArgument(
        sides.size() == 1
            && topology.nodes().stream()
                .anyMatch(node -> sides.contains(node.stores.side) && !separated.contains(node)),
        "expected some but not all nodes of one side of %s, got: %s",
        this,
        List.of(names));
    change(() -> topology.split(separated));
  }

  /**
   * Ends all splits. On return, each name has one owner, and each running worker has merged or kept
   * its other states. Paused nodes stay paused.
   */
  public synchronized void heal() {
    change(topology::heal);
  }

  /**
   * Does what {@code roster declare-gone} does, on {@link #node()}: a cluster without voters goes
   * on without these nodes, although they were half or more of its majority list.
   */
  public synchronized void declareGone(String... names) {
    change(() -> Majority.of(node().system()).declareGone(List.of(names)));
  }

  /**
   * Moves the clock. Timers fire in order, and the cluster handles the effects of each before the
   * next, so a periodic timer fires once for each period.
   *
   * <p>The clock drives durable timers, retries, expiry, {@code sendAfter}, {@code timers()}, idle
   * timeouts, passivation, {@code Durability.Interval} and the restart limits of supervisors.
   * Blocking waits, such as the timeout of a call, use real time.
   */
  public synchronized void advance(Duration duration) {
    checkArgument(
        !duration.isNegative()
            && duration.compareTo(MovableTimers.SPAN_MAX.minusNanos(loop.testTime.nowNanos())) <= 0,
        "expected a duration from zero to 100 years in total, got: %s",
        duration);
    awaitIdle();
    for (long remaining = duration.toNanos(); remaining > 0; ) {
      // The protocols go first, because their timers were due before the end of the step. Within
      // a second, the nodes find the next durable timer of an idle worker, which may end the step.
      long first = Math.min(loop.testTime.untilNext(remaining), SCAN.toNanos());
      loop.advanceProtocols(first);
      idle.await();
      // A longer step would outlast the leases of a quorum, a client or the code in a node.
      boolean hasLeases =
          hasQuorum()
              || running().anyMatch(node -> !Majority.of(node.system).recovering().isEmpty())
              || running().anyMatch(node -> node.clientPort.mayBeRenewing())
              || started.values().stream().anyMatch(it -> it.ownSession().mayBeRenewing());
      long step = loop.testTime.untilNext(hasLeases ? first : remaining);
      if (step > first) {
        loop.advanceProtocols(step - first);
        idle.await();
      }
      loop.testTime.advance(step);
      idle.await();
      remaining -= step;
    }
    runProtocols();
  }

  /** Moves only the clock of the protocols, and does not wait for the cluster to settle. */
  synchronized void skip(Duration duration) {
    for (long i = duration.dividedBy(LONG_STEP); i > 0; i--) {
      idle.await();
      loop.advanceProtocols(LONG_STEP.toNanos());
    }
  }

  private boolean hasQuorum() {
    return topology.nodes().stream().anyMatch(node -> !node.options.quorumVoters().isEmpty());
  }

  /**
   * The time that only {@link #advance} moves, in UTC. It starts at the real time. Workers get it
   * in place of a system clock that a module provides.
   */
  public Clock clock() {
    return clock.utc();
  }

  /**
   * Waits until all messages are handled, no worker moves, every worker that should run does, and
   * locks no longer wait after a restart. Use it after a cast, or to read a name or group on
   * another node. It does not move the clock.
   *
   * @throws AssertionError if a worker cannot start, or a handler runs for 30 seconds
   */
  public synchronized void settle() {
    change(() -> {});
  }

  private void change(Runnable change) {
    awaitIdle();
    change.run();
    runProtocols();
  }

  private synchronized void awaitIdle() {
    checkState(!isClosed, "expected a running cluster, got: one that is closed");
    idle.awaitFirst();
  }

  private void runProtocols() {
    runProtocols(
        SETTLE_MAX, () -> running().map(this::unsettled).flatMap(Optional::stream).findFirst());
  }

  /** Skips the delays of the protocols until they are over and no {@code problem} is left. */
  private void runProtocols(Duration limit, Supplier<Optional<String>> problem) {
    long startNanos = System.nanoTime();
    Duration skipped = Duration.ZERO;
    while (true) {
      idle.await();
      Optional<String> found =
          skipped.compareTo(SHORT_STEPS_MIN) < 0 ? Optional.of("") : problem.get();
      if (found.isEmpty() && skipped.compareTo(SETTLE_MIN) >= 0) {
        if (!skipsLockWait || running().noneMatch(TestCluster::delaysLocks)) {
          return;
        }
        // This wait ends by itself, but can take an hour. So it does not count for the limit.
        loop.advanceProtocols(LONG_STEP.toNanos());
        continue;
      }
      // Under traffic, the skipped time may run ahead of the work.
      boolean mayWait =
          idle.hasTraffic() && System.nanoTime() - startNanos < ClusterLoop.TIMEOUT.toNanos();
      if (found.isPresent() && skipped.compareTo(limit) >= 0 && !mayWait) {
        throw new AssertionError("the cluster did not settle: expected " + found.get());
      }
      Duration step = found.isPresent() ? SHORT_STEP : LONG_STEP;
      loop.advanceProtocols(step.toNanos());
      skipped = skipped.plus(step);
    }
  }

  private static boolean delaysLocks(TestNode node) {
    LockSide side = LockSide.of(node.system);
    return side.isHeld() && !side.recovering().isEmpty();
  }

  private Optional<String> unsettled(TestNode node) {
    NodeFleet fleet = requireNonNull(started.get(node)).fleet();
    if (standing(node) != Standing.WORKING) {
      return Optional.of("node %s to join the working side".formatted(node.name()))
          .filter(_ -> standing(node) == Standing.JOINING);
    }
    if (fleet.admin().awaitsMajority()) {
      return Optional.of("node %s to join the side with the majority".formatted(node.name()));
    }
    if (fleet.stats().movesRunning() > 0) {
      return Optional.of("no moves on node %s, got: %s".formatted(node.name(), fleet.moves()));
    }
    return fleet.stored().active(_ -> true).stream()
        .filter(worker -> !isSettled(worker, node))
        .findFirst()
        .map(
            worker ->
                "worker %s to run on node %s, got: no process. The log has the reason"
                    .formatted(worker.name(), worker.belongsOn().orElseThrow()));
  }

  private Standing standing(TestNode node) {
    return requireNonNull(started.get(node)).fleet().admin().standing();
  }

  private boolean isSettled(WorkerView worker, TestNode observer) {
    var runsOn = worker.pid().map(Pid::node);
    return worker.isIdle()
        || worker.isStateLost()
        || worker.belongsOn().isEmpty()
        || running()
            .anyMatch(node -> observer.reaches(node) && runsOn.equals(Optional.of(node.id)));
  }

  private Stream<TestNode> running() {
    return topology.nodes().stream().filter(TestNode::isRunning);
  }

  private Stream<TestNode> workingFirst() {
    return running()
        .sorted(
            Comparator.comparing((TestNode node) -> standing(node) == Standing.OUTSIDE)
                .thenComparing(node -> !Majority.of(node.system).isHeld()));
  }

  private RosterNode handle(TestNode node) {
    return requireNonNull(handles.get(node));
  }

  TestNode find(String name) {
    return topology.nodes().stream()
        .filter(node -> node.name().value().equals(name))
        .findAny()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "expected a node of %s, got: %s".formatted(this, name)));
  }

  private TestNode find(String name, State state) {
    TestNode node = find(name);
    String expected = state == State.PAUSED ? "paused" : "running";
    checkState(node.state == state, "expected a %s node of %s, got: %s", expected, this, name);
    return node;
  }

  /** Closes the clients and kills all nodes. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    StopThread.run("test-cluster", this::stopNodes);
  }

  private void stopNodes() {
    clients.close();
    topology.nodes().forEach(node -> node.inbox.close());
    try (loop;
        topology) {
      loop.executeAndWait(() -> {});
    } finally {
      topology.nodes().forEach(TestNode::stop);
      store.close();
    }
  }

  /** The nodes by side, such as {@code [a, b (paused) | c]}. */
  @Override
  public String toString() {
    return topology.toString();
  }
}
