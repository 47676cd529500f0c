package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.Ring;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.FaultSchedule.Fault;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Simulates a cluster with workers and clients, injects faults and checks the result. */
final class WorkersSim {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SETTLED = Duration.ofSeconds(60);

  /** The longest write without faults. */
  private static final Duration WRITE_MAX = Duration.ofMillis(100);

  /** The longest transit time of a reply. */
  private static final Duration ANSWER_MAX = Duration.ofMillis(5);

  record Plan(
      int nodes,
      int workers,
      Durability durability,
      Optional<Duration> idleTimeout,
      boolean canMerge) {}

  private final Plan plan;
  private final FaultSchedule<SimFault> schedule;
  private final Map<Map<NodeName, Integer>, Ring> rings = new HashMap<>();
  private final Simulation simulation;
  private final SimNetwork<NodeName> network;
  private final RandomGenerator random;
  private final SimRecords records;
  private final SimMembers members;
  private final ReplyChecker checker;
  private final List<SimHost> hosts = new ArrayList<>();
  private final List<ProcessName> workers;
  private final List<SimClient> clients = new ArrayList<>();
  private final List<SimRequest> requests = new ArrayList<>();

  /** The times at which a process or node exited without storing its state. */
  private final List<Long> crashNanos = new ArrayList<>();

  private boolean isFlaky;
  private int args;
  private long starts;

  WorkersSim(Simulation simulation, Plan plan, FaultSchedule<SimFault> schedule) {
    this.plan = plan;
    this.schedule = schedule;
    this.simulation = simulation;
    this.network = new SimNetwork<>(simulation, LinkQuality.lan());
    this.random = simulation.fork();
    this.records = new SimRecords(this);
    this.members = new SimMembers(this);
    this.checker =
        new ReplyChecker(plan.durability().holdsAnswers() && !schedule.has(SimFault.SPLIT));
    this.workers =
        IntStream.range(0, plan.workers()).mapToObj(i -> new ProcessName("w" + i)).toList();
  }

  void run() {
    IntStream.range(0, plan.nodes()).forEach(i -> hosts.add(start(new NodeName("n" + i))));
    members.begin();
    simulation.runFor(Duration.ofSeconds(1));
    for (ProcessName worker : workers) {
      begin(worker, 0);
    }
    settle("started");
    for (int i = 0; i < 2 * workers.size(); i++) {
      clients.add(new SimClient(this, workers.get(i % workers.size()), i));
    }
    clients.forEach(SimClient::work);
    schedule.run(simulation, this::inject);
    simulation.runFor(Duration.ofSeconds(2));
    clients.forEach(SimClient::finish);
    if (schedule.has(SimFault.SPLIT)) {
      // A stop on one side may end what was started on the other.
      workers.forEach(worker -> begin(worker, 0));
    }
    settle("settled");
    workers.forEach(this::checkResult);
  }

  private void settle(String goal) {
    long limit = simulation.nowNanos() + SETTLED.toNanos();
    Optional<String> missing = missing();
    while (missing.isPresent() && simulation.nowNanos() < limit) {
      for (int i = 0; i < 5; i++) {
        awake(0).ifPresent(host -> workers.forEach(host::wake));
        simulation.runFor(Duration.ofMillis(100));
      }
      missing = missing();
    }
    if (missing.isPresent()) {
      throw simulation.failure("not " + goal + ": " + missing.get(), null);
    }
  }

  /** Describes what has not converged yet. */
  private Optional<String> missing() {
    if (!hosts.stream().allMatch(host -> records.isInMajority(host.id()))) {
      return Optional.of("the merge of the store");
    }
    for (ProcessName worker : workers) {
      List<SimWorker> processes = processes(worker);
      if (processes.size() != 1 || processes.getFirst().phase() != Phase.RUNNING) {
        return Optional.of(
            worker + " has " + processes.stream().map(it -> it.pid() + " " + it.phase()).toList());
      }
      var pid = Optional.of(processes.getFirst().pid());
      if (!hosts.stream().allMatch(host -> host.owner(worker).equals(pid))) {
        return Optional.of("the name of " + worker);
      }
      long generation = processes.getFirst().desired().generation();
      if (!hosts.stream().allMatch(host -> host.isDesired(worker, generation))) {
        return Optional.of("the generation of " + worker);
      }
      if (!isCurrent(processes.getFirst())) {
        return Optional.of("the record of " + worker);
      }
    }
    return clients.stream().allMatch(client -> client.open() == 0)
        ? Optional.empty()
        : Optional.of("answers");
  }

  /** Whether the process has the latest epoch and has merged all branches. */
  private boolean isCurrent(SimWorker worker) {
    return records
        .find(worker.pid().node(), worker.name())
        .filter(record -> worker.epoch().equals(Optional.of(record.epoch())))
        .filter(record -> record.branches().stream().allMatch(WorkerRecord.Branch::isKept))
        .isPresent();
  }

  private void checkResult(ProcessName name) {
    SimWorker worker = processes(name).getFirst();
    var entries = new HashSet<Integer>();
    worker.entries().stream()
        .forEach(entry -> check(entries.add(entry), name + " has an entry twice: " + entry));
    DesiredWorker desired = worker.host().desired(name).orElseThrow();
    check(
        schedule.has(SimFault.SPLIT) || worker.entries().args() == SimWorker.args(desired),
        name + " runs with old arguments");
    WorkerRecord record = records.find(worker.pid().node(), name).orElseThrow();
    record.branches().forEach(kept -> SimState.decode(kept.state()).stream().forEach(entries::add));
    List<Integer> lost =
        checker.acknowledged(name, worker.entries().args()).entrySet().stream()
            .filter(entry -> !entries.contains(entry.getKey()) && !mayLose(entry.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    check(lost.isEmpty(), name + " has lost " + lost);
    if (hasOnlyMoves()) {
      check(
          clients.stream().allMatch(client -> client.repeated() == 0),
          "a request failed or took a second");
      check(isOrdered(worker), name + " has entries out of order");
    }
  }

  /** Whether the durability allows losing a write that was acknowledged at that time. */
  private boolean mayLose(long nanos) {
    return switch (plan.durability()) {
      case Durability.EachAnswer() -> false;
      case Durability.Interval(Duration interval) -> {
        long unstored = interval.plus(WRITE_MAX).toNanos();
        // A reply can be in transit when its worker fails.
        long received = ANSWER_MAX.toNanos();
        yield schedule.faults().stream().anyMatch(fault -> fault.kind().mayDelayWrites())
            || crashNanos.stream()
                .anyMatch(crash -> nanos > crash - unstored && nanos <= crash + received);
      }
      case Durability.OnMove() -> !hasOnlyMoves();
      case Durability.Never() -> true;
    };
  }

  /** Whether the only faults are moves. */
  boolean hasOnlyMoves() {
    return schedule.faults().stream().allMatch(fault -> fault.kind() == SimFault.MOVE);
  }

  private static boolean isOrdered(SimWorker worker) {
    var latest = new HashMap<Integer, Integer>();
    return worker.entries().stream()
        .allMatch(
            entry -> {
              Integer before = latest.put(entry >> 16, entry);
              return before == null || before < entry;
            });
  }

  private void check(boolean holds, String what) {
    if (!holds) {
      throw simulation.failure(what, null);
    }
  }

  private List<SimWorker> processes(ProcessName name) {
    return hosts.stream()
        .flatMap(host -> host.processes().stream())
        .filter(worker -> worker.name().equals(name))
        .toList();
  }

  // Faults

  /** Returns the action that ends the fault. */
  private Runnable inject(Fault<SimFault> fault) {
    SimHost host = fault.target(hosts);
    SimHost other = fault.otherTarget(hosts);
    ProcessName worker = fault.target(workers);
    switch (fault.kind()) {
      case MOVE ->
          running(worker)
              .filter(it -> it.host() != other)
              .ifPresent(it -> it.input(new WorkerInput.MoveTo(other.id())));
      case LEAVE -> {
        host.leave();
        return () -> restart(host);
      }
      case PAUSE -> {
        host.scheduler().pause();
        return () -> host.scheduler().resume();
      }
      case CRASH -> {
        crashNanos.add(simulation.nowNanos());
        host.scheduler().crash();
        return () -> restart(host);
      }
      case RESTART -> {
        awake(fault.which()).ifPresent(node -> node.stop(worker));
        return () -> begin(worker, fault.other());
      }
      case KILL -> {
        crashNanos.add(simulation.nowNanos());
        latest(processes(worker).stream()).ifPresent(SimWorker::kill);
      }
      case SPLIT -> {
        var sides = List.of(new ArrayList<NodeName>(), new ArrayList<NodeName>());
        hosts.forEach(it -> sides.get(random.nextInt(2)).add(it.id().name()));
        network.split(sides);
        return network::heal;
      }
      case CUT -> {
        network.cut(host.id().name(), other.id().name());
        return network::heal;
      }
      case FLAKY -> {
        failureRate(0.3);
        return () -> failureRate(0);
      }
      case REVERT, LOSE ->
          running(worker)
              .ifPresent(
                  it -> {
                    records.lose(it.pid().node(), worker, fault.kind() == SimFault.LOSE);
                    // The real store also reports a loss late.
                    Duration delay = Duration.ofMillis(25L * fault.other());
                    hosts.forEach(each -> each.scheduler().after(delay, each::repaired));
                  });
      case FORGET -> host.forget(worker);
    }
    return () -> {};
  }

  private Optional<SimWorker> running(ProcessName worker) {
    return latest(
        processes(worker).stream()
            .filter(it -> it.phase() == Phase.RUNNING && !it.host().scheduler().isPaused()));
  }

  private static Optional<SimWorker> latest(Stream<SimWorker> processes) {
    return processes.max(Comparator.comparing(it -> it.epoch().orElseThrow()));
  }

  private void failureRate(double share) {
    isFlaky = share > 0;
    records.failureRate(share);
  }

  /** Starts a worker. Retries if the node refuses or fails soon afterwards. */
  private void begin(ProcessName worker, int which) {
    Optional<SimHost> host = awake(which);
    boolean isAccepted = host.isPresent() && host.get().declare(worker, ++args);
    simulation.after(
        Duration.ofSeconds(1),
        () -> {
          if (!isAccepted || host.get().scheduler().isCrashed()) {
            begin(worker, which + 1);
          }
        });
  }

  private Optional<SimHost> awake(int which) {
    return IntStream.range(which, which + hosts.size())
        .mapToObj(i -> hosts.get(i % hosts.size()))
        .filter(host -> !host.scheduler().isPaused() && !host.scheduler().isCrashed())
        .findFirst();
  }

  private void restart(SimHost host) {
    crashNanos.add(simulation.nowNanos());
    host.scheduler().crash();
    hosts.set(hosts.indexOf(host), start(host.id().name()));
  }

  private SimHost start(NodeName name) {
    return new SimHost(this, new NodeId(name, ++starts));
  }

  // Services for nodes and clients

  Simulation simulation() {
    return simulation;
  }

  List<SimHost> hosts() {
    return hosts;
  }

  SimRecords records() {
    return records;
  }

  ReplyChecker checker() {
    return checker;
  }

  boolean canMerge() {
    return plan.canMerge();
  }

  /** Clients rest for three of every seven seconds, so that some workers are passivated. */
  boolean isQuiet() {
    return plan.idleTimeout().isPresent()
        && Duration.ofNanos(simulation.nowNanos()).toSeconds() % 7 >= 4;
  }

  Optional<Duration> idleTimeout() {
    return plan.idleTimeout();
  }

  Durability durability() {
    return plan.durability();
  }

  void note(Supplier<String> line) {
    simulation.note(line);
  }

  /** Decides at random whether the next message is lost or duplicated. */
  boolean isFlaky() {
    return isFlaky && random.nextInt(4) == 0;
  }

  boolean reaches(NodeId one, NodeId other) {
    return runs(one) && runs(other) && network.passes(one.name(), other.name());
  }

  private boolean runs(NodeId node) {
    return host(node)
        .filter(host -> !host.scheduler().isCrashed() && !host.scheduler().isPaused())
        .isPresent();
  }

  private Optional<SimHost> host(NodeId id) {
    return hosts.stream().filter(host -> host.id().equals(id)).findFirst();
  }

  void send(SimHost from, NodeId to, Consumer<SimHost> message) {
    Runnable deliver =
        () -> host(to).ifPresent(host -> host.scheduler().execute(() -> message.accept(host)));
    network.connected(from.id().name(), to.name(), TIMEOUT, deliver, () -> {});
  }

  Optional<NodeName> belongsOn(ProcessName worker, NodeId self, List<NodeId> others) {
    var nodes = new ArrayList<>(others);
    nodes.add(self);
    Map<NodeName, Integer> weights =
        nodes.stream()
            .filter(node -> host(node).filter(SimHost::isLeaving).isEmpty())
            .collect(Collectors.toMap(NodeId::name, _ -> 1));
    return rings.computeIfAbsent(weights, Ring::new).owner(worker);
  }

  SimRequest request(
      ProcessName worker,
      int entry,
      int attempt,
      NodeId home,
      BiConsumer<SimRequest, SimRequest.Answer> answered) {
    var request = new SimRequest(worker, entry, attempt, requests.size(), home, answered);
    requests.add(request);
    return request;
  }

  SimRequest request(ByteString body) {
    return requests.get(SimRequest.number(body));
  }
}
