package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.Durability;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.Reconciler;
import io.roster.node.fleet.internal.protocol.Reconciler.Action;
import io.roster.node.fleet.internal.protocol.Situation;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** One start of a node: decides which workers run here, and knows the others by hearsay. */
final class SimHost {

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Within this time a node that was away has heard what others wish. */
  private static final Duration NEWS_MAX = Duration.ofSeconds(3);

  /** Within this time after nodes are connected, replaced processes have stored their states. */
  private static final Duration BRANCHES_MAX = Duration.ofSeconds(10);

  /** How long the start of a worker is waited for. */
  private static final long START_NANOS = 10_000_000_000L;

  private static final long SETTLED_NANOS = 300_000_000;
  private static final long CALM_NANOS = 2_000_000_000;

  private final WorkersSim cluster;
  private final NodeId id;
  private final Standstill threads;
  private final RandomGenerator chance;

  /** Clocks differ by up to two seconds. */
  private final long skewMillis;

  private final DesiredTable wishes = new DesiredTable();
  private final Map<ProcessName, Claim> names = new LinkedHashMap<>();

  /** The process of each worker that this node answers for. */
  private final Map<ProcessName, SimWorker> workers = new LinkedHashMap<>();

  private final Map<Pid, SimWorker> processes = new LinkedHashMap<>();
  private final Map<Pid, Pid> forwards = new HashMap<>();
  private final Map<ProcessName, Long> dueNanos = new HashMap<>();

  /** When somebody here last asked for a start. */
  private final Map<ProcessName, Long> wantedNanos = new HashMap<>();

  private Set<NodeId> up = Set.of();

  /** Those of {@link #up} that have said what they know. */
  private final Set<NodeId> heard = new HashSet<>();

  private long changedNanos;

  /** Whether the store has ever answered this node. Until then it starts no workers. */
  private boolean hasStore;

  private boolean isStoreWhole = true;
  private boolean isLeaving;
  private long serial;
  private long attempt;

  /**
   * Who has a name.
   *
   * @param generation the greater one stands: the name is free once the old process has ended
   * @param epoch the greater one of a generation stands
   * @param isOver whether the process has ended
   */
  record Claim(long generation, Epoch epoch, Pid pid, boolean isOver) {
    Claim over() {
      return new Claim(generation, epoch, pid, true);
    }

    boolean isAbove(Claim other) {
      if (generation != other.generation) {
        return generation > other.generation;
      }
      int order = epoch.compareTo(other.epoch);
      return order > 0 || (order == 0 && isOver && !other.isOver);
    }
  }

  SimHost(WorkersSim cluster, NodeId id) {
    this.cluster = cluster;
    this.id = id;
    this.threads = new Standstill(cluster.simulation());
    this.chance = cluster.simulation().fork();
    this.skewMillis = chance.nextInt(4_000);
    threads.after(Duration.ofMillis(chance.nextInt(500)), this::look);
  }

  NodeId id() {
    return id;
  }

  Standstill threads() {
    return threads;
  }

  Judge judge() {
    return cluster.judge();
  }

  long nowNanos() {
    return cluster.simulation().nowNanos();
  }

  void note(Supplier<String> line) {
    cluster.note(line);
  }

  Collection<SimWorker> processes() {
    return threads.isOver() ? List.of() : processes.values();
  }

  Optional<SimWorker> worker(ProcessName name) {
    return Optional.ofNullable(workers.get(name));
  }

  /** The process that the name leads to from here. */
  Optional<Pid> owner(ProcessName name) {
    return Optional.ofNullable(names.get(name))
        .filter(claim -> !claim.isOver() && isHereOrUp(claim.pid().node()))
        .map(Claim::pid);
  }

  boolean isLeaving() {
    return isLeaving;
  }

  void leave() {
    isLeaving = true;
  }

  /** Which other nodes are up, as this one has heard. */
  void members(Set<NodeId> next) {
    var gone = new ArrayList<>(up);
    gone.removeAll(next);
    var come = new ArrayList<>(next);
    come.removeAll(up);
    up = next;
    heard.retainAll(up);
    changedNanos = nowNanos();
    for (NodeId node : gone) {
      List.copyOf(processes.values())
          .forEach(worker -> worker.input(new WorkerInput.NodeDown(node)));
      List.copyOf(names.entrySet()).stream()
          .filter(name -> name.getValue().pid().node().equals(node))
          .forEach(name -> endStopped(name.getKey()));
    }
    come.forEach(this::inform);
    if (!come.isEmpty()) {
      lookForBranches();
    }
  }

  /** Processes that are replaced now add their states to the records. */
  private void lookForBranches() {
    if (!cluster.durability().holdsAnswers()) {
      threads.after(BRANCHES_MAX, this::repaired);
    }
  }

  /** Tells another node of all wishes and names. */
  private void inform(NodeId peer) {
    var claims = new LinkedHashMap<>(names);
    var known = List.copyOf(wishes.all());
    cluster.send(
        this,
        peer,
        host -> {
          claims.forEach(host::learn);
          known.forEach(host::learn);
          host.heard.add(id);
        });
  }

  void repaired() {
    List.copyOf(processes.values()).forEach(worker -> worker.input(new WorkerInput.Repaired()));
  }

  private boolean isHereOrUp(NodeId node) {
    return node.equals(id) || up.contains(node);
  }

  /** Whether what runs on a node that is up can be stored. */
  private boolean canOtherStore(NodeId node) {
    return up.contains(node) && !cluster.records().isCutOff(node, id);
  }

  // Which workers run here

  private void look() {
    hasStore |= cluster.records().serves(id);
    boolean wasStoreWhole = isStoreWhole;
    isStoreWhole = up.stream().allMatch(this::canOtherStore);
    if (isStoreWhole && !wasStoreWhole) {
      lookForBranches();
    }
    List.copyOf(wishes.all()).forEach(this::reconcile);
    if (!up.isEmpty()) {
      inform(up.stream().skip(chance.nextInt(up.size())).findFirst().orElseThrow());
    }
    threads.after(INTERVAL, this::look);
  }

  private void reconcile(DesiredWorker wish) {
    long now = nowNanos();
    long stableNanos = now - changedNanos;
    Optional<SimWorker> worker = worker(wish.name()).filter(_ -> !isFree(wish.name()));
    Optional<Pid> owner = owner(wish.name());
    var situation =
        new Situation(
            cluster.belongsOn(wish.name(), id, up.stream().filter(this::canOtherStore).toList()),
            owner.filter(pid -> pid.node().equals(id) || canOtherStore(pid.node())).isPresent(),
            worker.map(SimHost::local).orElse(Local.NONE),
            worker.map(found -> found.wish().generation()).orElse(0L),
            false,
            now >= dueNanos.getOrDefault(wish.name(), 0L));
    boolean isReady = hasStore && heard.containsAll(up);
    var view =
        new Situation.View(
            id.name(),
            isLeaving,
            isReady && stableNanos > SETTLED_NANOS,
            isReady && stableNanos > CALM_NANOS);
    if (owner.isEmpty()) {
      tellWorker(wish.name(), new WorkerInput.NameLost());
    }
    Action action = Reconciler.decide(wish, situation, view);
    switch (action) {
      case Action.Nothing() -> {}
      case Action.Start() -> start(wish, Optional.empty());
      case Action.Stop() ->
          tellWorker(wish.name(), new WorkerInput.Stop(ExitReason.shutdown(), true));
      case Action.Move(NodeName to) ->
          up.stream()
              .filter(node -> node.name().equals(to))
              .forEach(node -> tellWorker(wish.name(), new WorkerInput.MoveTo(node)));
      case Action.Forget() -> throw new IllegalStateException("invariant: no worker is temporary");
    }
  }

  private static Local local(SimWorker worker) {
    return switch (worker.phase()) {
      case OPENING, UNREACHABLE, LOADING, NAMING, CATCHING_UP -> Local.STARTING;
      case RUNNING -> Local.RUNNING;
      case SEALING, OFFERING, HANDING_OVER, RESUMING, STOPPING, REPLACED, OVER -> Local.ENDING;
    };
  }

  /** A process that was replaced only passes its messages on. */
  private boolean isFree(ProcessName name) {
    return worker(name).filter(worker -> worker.phase() != Phase.REPLACED).isEmpty();
  }

  private void start(DesiredWorker wish, Optional<MoveMessage.Offer> offer) {
    boolean keepsState =
        cluster.durability().holdsAnswers() || cluster.durability() instanceof Durability.Interval;
    var setup =
        new WorkerSetup(
            wish.name(),
            new Pid(id, ++serial),
            wish.generation(),
            wish.status() == Status.WANTED || !keepsState,
            cluster.durability(),
            this::epoch,
            this::canOtherStore,
            offer);
    var worker = new SimWorker(this, wish, setup);
    workers.put(wish.name(), worker);
    processes.put(worker.pid(), worker);
    worker.input(new WorkerInput.Begin());
  }

  private Epoch epoch(Optional<Epoch> previous) {
    long clock = nowNanos() / 1_000_000 + skewMillis;
    long number = Math.max(clock, previous.map(epoch -> epoch.number() + 1).orElse(1L));
    return new Epoch(number, id, ++attempt);
  }

  void tellWorker(ProcessName name, WorkerInput input) {
    worker(name).ifPresent(worker -> worker.input(input));
  }

  // Which workers should run

  /**
   * Has a worker start.
   *
   * @return false if it is wanted already
   */
  boolean want(ProcessName name, int args) {
    Optional<DesiredWorker> known = wishes.find(name);
    if (known.filter(DesiredWorker::isDesired).isPresent()) {
      return false;
    }
    long generation = known.map(DesiredWorker::generation).orElse(0L) + 1;
    ByteString encoded = ByteString.copyFrom(ByteBuffer.allocate(4).putInt(0, args));
    wantedNanos.put(name, nowNanos());
    publish(new DesiredWorker(name, generation, Status.WANTED, id.name(), "", encoded));
    return true;
  }

  /** Has a worker end for good. */
  void unwant(ProcessName name) {
    wishes
        .find(name)
        .filter(DesiredWorker::isDesired)
        .ifPresent(wish -> publish(wish.with(Status.STOPPED)));
    if (owner(name).isEmpty()) {
      endStopped(name);
    }
  }

  /** Starts a stopped worker that nobody runs, only to end it. */
  private void endStopped(ProcessName name) {
    wishes
        .find(name)
        .filter(wish -> !wish.isDesired() && worker(name).isEmpty())
        .ifPresent(
            wish -> {
              start(wish, Optional.empty());
              reconcile(wish);
            });
  }

  /** Whether this is the generation that should run. */
  boolean wants(ProcessName name, long generation) {
    return wishes
        .find(name)
        .filter(wish -> wish.isDesired() && wish.generation() == generation)
        .isPresent();
  }

  Optional<DesiredWorker> wish(ProcessName name) {
    return wishes.find(name);
  }

  private void publish(DesiredWorker wish) {
    if (wishes.join(wish, nowNanos() / 1_000_000)) {
      note(() -> id + " " + wish);
      up.forEach(node -> cluster.send(this, node, host -> host.learn(wish)));
    }
  }

  private void learn(DesiredWorker wish) {
    Optional<DesiredWorker> ours = wishes.find(wish.name());
    if (wishes.join(wish, nowNanos() / 1_000_000)) {
      ours.filter(our -> our.writer().equals(id.name()))
          .filter(_ -> nowNanos() - wantedNanos.getOrDefault(wish.name(), 0L) < START_NANOS)
          .flatMap(our -> our.above(wish))
          .ifPresent(this::publish);
    }
  }

  /** Its generation has ended, which is news to this node if it has never run. */
  private void finished(SimWorker worker) {
    DesiredWorker wish = worker.wish();
    if (worker.hasRun() || wish.status() != Status.WANTED) {
      publish(wish.with(Status.STOPPED));
      return;
    }
    backOff(wish.name());
    threads.after(
        NEWS_MAX,
        () -> {
          if (wishes.find(wish.name()).equals(Optional.of(wish))) {
            publish(wish.later());
          }
        });
  }

  private void backOff(ProcessName name) {
    dueNanos.put(name, nowNanos() + 200_000_000L + chance.nextInt(800_000_000));
  }

  // What the processes need

  boolean canMerge() {
    return cluster.canMerge();
  }

  Duration startTime() {
    boolean isSlow = !cluster.isCalm() && chance.nextInt(100) < 2;
    return Duration.ofMillis(isSlow ? 7_000 : 1 + chance.nextInt(30));
  }

  void submit(RecordOperation operation, Consumer<RecordAnswer> done) {
    cluster.records().submit(this, operation, done);
  }

  void takeName(SimWorker worker, Epoch epoch) {
    var claim = new Claim(worker.wish().generation(), epoch, worker.pid(), false);
    announce(worker.name(), claim);
    boolean isKnown = !cluster.hasTrouble();
    threads.after(
        Duration.ofNanos(500_000 + chance.nextInt(3_000_000)),
        () -> {
          boolean isOurs = isKnown && claim.equals(names.get(worker.name()));
          worker.input(isOurs ? new WorkerInput.Named() : new WorkerInput.NotNamed());
        });
  }

  private void announce(ProcessName name, Claim claim) {
    learn(name, claim);
    up.forEach(node -> cluster.send(this, node, host -> host.learn(name, claim)));
  }

  private void learn(ProcessName name, Claim claim) {
    boolean hasEnded = claim.pid().node().equals(id) && !processes.containsKey(claim.pid());
    if (hasEnded && !claim.isOver()) {
      // Others may still hold a claim that this node has forgotten.
      announce(name, claim.over());
      return;
    }
    Claim known = names.get(name);
    if (known != null && !claim.isAbove(known)) {
      return;
    }
    names.put(name, claim);
    if (known != null && processes.containsKey(known.pid()) && !known.pid().equals(claim.pid())) {
      processes.get(known.pid()).input(new WorkerInput.NameLost());
    }
  }

  /** Loses what it knows of a name. */
  void forget(ProcessName name) {
    names.remove(name);
  }

  void findOwner(SimWorker worker, Epoch after) {
    Claim claim = names.get(worker.name());
    if (claim != null && !claim.isOver() && claim.epoch().compareTo(after) > 0) {
      threads.after(
          Duration.ofMillis(1), () -> worker.input(new WorkerInput.OwnerFound(claim.pid())));
    }
  }

  void learn(SimWorker worker, Event event) {
    switch (event) {
      case Event.Running() -> publish(worker.wish().with(Status.STARTED));
      case Event.Elsewhere _, Event.StateLost _ -> backOff(worker.name());
      case Event.Finished() -> finished(worker);
      case Event.Replaced() -> close(worker);
      case Event.Opening _, Event.Ignored _, Event.Moved _, Event.Stayed _ -> {}
    }
  }

  void ended(SimWorker worker, ExitReason reason) {
    processes.remove(worker.pid());
    workers.remove(worker.name(), worker);
    if (reason instanceof ExitReason.Moved(Pid to)) {
      forwards.put(worker.pid(), to);
    } else {
      close(worker);
    }
    Optional.ofNullable(names.get(worker.name())).ifPresent(claim -> learn(worker.name(), claim));
  }

  /** Closes the record of a process that is gone or makes way, so that others may open it. */
  private void close(SimWorker worker) {
    worker
        .epoch()
        .map(epoch -> new RecordOperation.Close(worker.name(), epoch, false))
        .ifPresent(operation -> close(operation, nowNanos()));
  }

  private void close(RecordOperation.Close operation, long endedNanos) {
    submit(
        operation,
        answer -> {
          if (operation.isToRepeat(answer, Duration.ofNanos(nowNanos() - endedNanos))) {
            threads.after(Duration.ofMillis(200), () -> close(operation, endedNanos));
          }
        });
  }

  // Messages

  void tell(NodeId to, MoveMessage message) {
    int copies = cluster.hasTrouble() ? 2 * chance.nextInt(2) : 1;
    for (int copy = 0; copy < copies; copy++) {
      cluster.send(this, to, host -> host.heard(id, message));
    }
  }

  private void heard(NodeId from, MoveMessage message) {
    if (message instanceof MoveMessage.Offer offer && isFree(message.name())) {
      Optional<DesiredWorker> wish =
          wishes.find(offer.name()).filter(known -> known.continues(offer.generation()));
      if (isLeaving || wish.isEmpty()) {
        tell(from, new MoveMessage.Refused(offer.name(), offer.epoch(), "cannot run it now"));
      } else {
        start(wish.get(), Optional.of(offer));
      }
    } else {
      tellWorker(message.name(), new WorkerInput.Heard(from, message));
    }
  }

  SimRequest request(ByteString body) {
    return cluster.request(body);
  }

  /** Sends a request to whoever has the name. */
  void route(SimRequest request) {
    Optional<Pid> to = owner(request.worker());
    if (to.isPresent()) {
      send(to.get(), request);
    } else {
      answer(request, new SimRequest.Answer.NoProcess());
    }
  }

  void send(Pid to, SimRequest request) {
    cluster.send(this, to.node(), host -> host.receive(to, request));
  }

  private void receive(Pid to, SimRequest request) {
    SimWorker worker = processes.get(to);
    Pid next = forwards.get(to);
    if (worker != null) {
      worker.deliver(request);
    } else if (next != null) {
      send(next, request);
    } else {
      answer(request, new SimRequest.Answer.NoProcess());
    }
  }

  void answer(SimRequest request, SimRequest.Answer answer) {
    cluster.send(this, request.home(), _ -> request.answered().accept(request, answer));
  }

  @Override
  public String toString() {
    return id.toString();
  }
}
