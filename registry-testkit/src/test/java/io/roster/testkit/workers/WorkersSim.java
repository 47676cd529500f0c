package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.Durability;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of nodes that run workers, with senders that note every answer, on one thread and from
 * one seed.
 */
public final class WorkersSim {

  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration SETTLED = Duration.ofSeconds(60);

  /** How long a write takes when nothing is wrong. */
  private static final Duration WRITE_MAX = Duration.ofMillis(100);

  /** How long an answer takes to its caller. */
  private static final Duration ANSWER_MAX = Duration.ofMillis(5);

  /**
   * What runs.
   *
   * @param nodes how many nodes
   * @param workers how many workers
   * @param durability when they store their state
   * @param canMerge whether they merge the states of two sides of a split
   * @param faults what happens to them
   */
  public record Plan(
      int nodes, int workers, Durability durability, boolean canMerge, List<SimFault> faults) {

    /** Copies the list. */
    public Plan {
      faults = List.copyOf(faults);
    }

    boolean has(SimFault.Kind kind) {
      return faults.stream().anyMatch(fault -> fault.kind() == kind);
    }
  }

  private final Plan plan;
  private final boolean isTraced;
  private final Simulation simulation;
  private final SimNetwork<NodeName> network;
  private final RandomGenerator chance;
  private final SimRecords records;
  private final SimMembers members;
  private final Judge judge;
  private final List<SimHost> hosts = new ArrayList<>();
  private final List<ProcessName> workers;
  private final List<SimClient> clients = new ArrayList<>();
  private final List<SimRequest> requests = new ArrayList<>();

  /** When a process or a node has ended without storing anything. */
  private final List<Long> crashNanos = new ArrayList<>();

  private boolean hasTrouble;
  private int args;
  private long starts;

  /**
   * A cluster that has not begun.
   *
   * @param isTraced whether a failure shows what happened before it, which takes longer
   */
  public WorkersSim(long seed, Plan plan, boolean isTraced) {
    this.plan = plan;
    this.isTraced = isTraced;
    this.simulation = new Simulation(seed);
    this.network = new SimNetwork<>(simulation, LinkQuality.lan());
    this.chance = simulation.fork();
    this.records = new SimRecords(this);
    this.members = new SimMembers(this);
    this.judge = new Judge(plan.durability().holdsAnswers() && !plan.has(SimFault.Kind.SPLIT));
    this.workers =
        IntStream.range(0, plan.workers()).mapToObj(i -> new ProcessName("w" + i)).toList();
  }

  /** Runs the plan to its end, and checks what is left. */
  public void run() {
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
    for (SimFault fault : plan.faults()) {
      simulation.after(Duration.ofMillis(fault.atMillis()), () -> strike(fault));
    }
    int end = plan.faults().stream().mapToInt(it -> it.atMillis() + it.forMillis()).max().orElse(0);
    simulation.runFor(Duration.ofMillis(end + 2_000));
    clients.forEach(SimClient::finish);
    if (plan.has(SimFault.Kind.SPLIT)) {
      // A stop on one side may end what was started on the other.
      workers.forEach(worker -> begin(worker, 0));
    }
    settle("settled");
    workers.forEach(this::judge);
  }

  private void settle(String goal) {
    long limit = simulation.nowNanos() + SETTLED.toNanos();
    Optional<String> missing = missing();
    while (missing.isPresent() && simulation.nowNanos() < limit) {
      simulation.runFor(Duration.ofMillis(500));
      missing = missing();
    }
    if (missing.isPresent()) {
      throw simulation.failure("not " + goal + ": " + missing.get(), null);
    }
  }

  /** What is not as it should be when all is quiet. */
  private Optional<String> missing() {
    if (!hosts.stream().allMatch(host -> records.serves(host.id()))) {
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
      long generation = processes.getFirst().wish().generation();
      if (!hosts.stream().allMatch(host -> host.wants(worker, generation))) {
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

  /** Whether a process has the record, and all states that are to be merged. */
  private boolean isCurrent(SimWorker worker) {
    return records
        .find(worker.pid().node(), worker.name())
        .filter(record -> worker.epoch().equals(Optional.of(record.epoch())))
        .filter(record -> record.branches().stream().allMatch(WorkerRecord.Branch::isKept))
        .isPresent();
  }

  private void judge(ProcessName name) {
    SimWorker worker = processes(name).getFirst();
    var entries = new HashSet<Integer>();
    worker.entries().stream()
        .forEach(entry -> check(entries.add(entry), name + " has an entry twice: " + entry));
    DesiredWorker wish = worker.host().wish(name).orElseThrow();
    check(
        plan.has(SimFault.Kind.SPLIT) || worker.entries().args() == SimWorker.args(wish),
        name + " runs with old arguments");
    WorkerRecord record = records.find(worker.pid().node(), name).orElseThrow();
    record.branches().forEach(kept -> SimState.decode(kept.state()).stream().forEach(entries::add));
    List<Integer> lost =
        judge.acknowledged(name, worker.entries().args()).entrySet().stream()
            .filter(entry -> !entries.contains(entry.getKey()) && !mayLose(entry.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    check(lost.isEmpty(), name + " has lost " + lost);
    if (isCalm()) {
      check(
          clients.stream().allMatch(client -> client.repeated() == 0),
          "a request failed or took a second");
      check(isOrdered(worker), name + " has entries out of order");
    }
  }

  /** Whether what was acknowledged at that time need not survive. */
  private boolean mayLose(long nanos) {
    return switch (plan.durability()) {
      case Durability.EachAnswer() -> false;
      case Durability.Interval(Duration interval) -> {
        long unstored = interval.plus(WRITE_MAX).toNanos();
        // An answer can be under way when its worker fails.
        long received = ANSWER_MAX.toNanos();
        yield !plan.faults().stream().map(SimFault::kind).allMatch(SimFault.Kind::isPlain)
            || crashNanos.stream()
                .anyMatch(crash -> nanos > crash - unstored && nanos <= crash + received);
      }
      case Durability.OnMove() -> !isCalm();
      case Durability.Never() -> true;
    };
  }

  /** Whether nothing has happened but moves. */
  boolean isCalm() {
    return plan.faults().stream().allMatch(fault -> fault.kind() == SimFault.Kind.MOVE);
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

  private void strike(SimFault fault) {
    note(() -> "---- " + fault);
    SimHost host = hosts.get(fault.which() % hosts.size());
    SimHost other = hosts.get(fault.other() % hosts.size());
    ProcessName worker = workers.get(fault.which() % workers.size());
    switch (fault.kind()) {
      case MOVE ->
          running(worker)
              .filter(it -> it.host() != other)
              .ifPresent(it -> it.input(new WorkerInput.MoveTo(other.id())));
      case LEAVE -> {
        host.leave();
        later(fault, () -> restart(host));
      }
      case PAUSE -> {
        host.threads().stop();
        later(fault, () -> host.threads().goOn());
      }
      case CRASH -> {
        crashNanos.add(simulation.nowNanos());
        host.threads().end();
        later(fault, () -> restart(host));
      }
      case RESTART -> {
        awake(fault.which()).ifPresent(node -> node.unwant(worker));
        later(fault, () -> begin(worker, fault.other()));
      }
      case KILL -> {
        crashNanos.add(simulation.nowNanos());
        latest(processes(worker).stream()).ifPresent(SimWorker::kill);
      }
      case SPLIT -> {
        var sides = List.of(new ArrayList<NodeName>(), new ArrayList<NodeName>());
        hosts.forEach(it -> sides.get(chance.nextInt(2)).add(it.id().name()));
        network.split(sides);
        later(fault, network::heal);
      }
      case CUT -> {
        network.cut(host.id().name(), other.id().name());
        later(fault, network::heal);
      }
      case TROUBLE -> {
        trouble(0.3);
        later(fault, () -> trouble(0));
      }
      case REVERT, LOSE ->
          running(worker)
              .ifPresent(
                  it -> {
                    records.lose(it.pid().node(), worker, fault.kind() == SimFault.Kind.LOSE);
                    hosts.forEach(each -> each.threads().run(each::repaired));
                  });
      case FORGET -> host.forget(worker);
    }
  }

  private void later(SimFault fault, Runnable end) {
    simulation.after(
        Duration.ofMillis(fault.forMillis()),
        () -> {
          note(() -> "---- over: " + fault);
          end.run();
        });
  }

  private Optional<SimWorker> running(ProcessName worker) {
    return latest(
        processes(worker).stream()
            .filter(it -> it.phase() == Phase.RUNNING && !it.host().threads().isStill()));
  }

  private static Optional<SimWorker> latest(Stream<SimWorker> processes) {
    return processes.max(Comparator.comparing(it -> it.epoch().orElseThrow()));
  }

  private void trouble(double share) {
    hasTrouble = share > 0;
    records.trouble(share);
  }

  /** Starts a worker, and again if the node has not done so or fails soon afterwards. */
  private void begin(ProcessName worker, int which) {
    Optional<SimHost> host = awake(which);
    boolean isAccepted = host.isPresent() && host.get().want(worker, ++args);
    simulation.after(
        Duration.ofSeconds(1),
        () -> {
          if (!isAccepted || host.get().threads().isOver()) {
            begin(worker, which + 1);
          }
        });
  }

  /** Empty while all nodes are paused or down. */
  private Optional<SimHost> awake(int which) {
    return IntStream.range(which, which + hosts.size())
        .mapToObj(i -> hosts.get(i % hosts.size()))
        .filter(host -> !host.threads().isStill() && !host.threads().isOver())
        .findFirst();
  }

  private void restart(SimHost host) {
    crashNanos.add(simulation.nowNanos());
    host.threads().end();
    hosts.set(hosts.indexOf(host), start(host.id().name()));
  }

  private SimHost start(NodeName name) {
    return new SimHost(this, new NodeId(name, ++starts));
  }

  // What the parts need

  Simulation simulation() {
    return simulation;
  }

  List<SimHost> hosts() {
    return hosts;
  }

  SimRecords records() {
    return records;
  }

  Judge judge() {
    return judge;
  }

  boolean canMerge() {
    return plan.canMerge();
  }

  Durability durability() {
    return plan.durability();
  }

  void note(Supplier<String> line) {
    if (isTraced) {
      simulation.note(line.get());
    }
  }

  /** Whether messages may be lost or come twice, and outcomes stay unknown. */
  boolean hasTrouble() {
    return hasTrouble && chance.nextInt(4) == 0;
  }

  /** Whether two nodes reach each other now. */
  boolean reaches(NodeId one, NodeId other) {
    return runs(one) && runs(other) && network.passes(one.name(), other.name());
  }

  private boolean runs(NodeId node) {
    return host(node)
        .filter(host -> !host.threads().isOver() && !host.threads().isStill())
        .isPresent();
  }

  private Optional<SimHost> host(NodeId id) {
    return hosts.stream().filter(host -> host.id().equals(id)).findFirst();
  }

  void send(SimHost from, NodeId to, Consumer<SimHost> message) {
    Runnable deliver =
        () -> host(to).ifPresent(host -> host.threads().run(() -> message.accept(host)));
    network.connected(from.id().name(), to.name(), PATIENCE, deliver, () -> {});
  }

  /** The node that should run a worker, among {@code self} and {@code others}. */
  Optional<NodeName> belongsOn(ProcessName worker, NodeId self, List<NodeId> others) {
    var nodes = new ArrayList<>(others);
    nodes.add(self);
    return nodes.stream()
        .filter(node -> host(node).filter(SimHost::isLeaving).isEmpty())
        .map(NodeId::name)
        .max(Comparator.comparingInt(node -> (worker + "@" + node).hashCode() * 0x9E3779B9));
  }

  @SuppressWarnings("ParameterNumber") // all that makes up a request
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
