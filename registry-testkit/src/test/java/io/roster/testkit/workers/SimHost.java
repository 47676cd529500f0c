package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.HybridClock;
import io.roster.node.fleet.internal.RestartDelays;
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
import io.roster.testkit.sim.SimScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One incarnation of a node. It runs the real reconciler and table, and models the names and the
 * node's handling of worker events.
 */
final class SimHost {

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** A node that reconnects has an up-to-date table after this time. */
  private static final Duration SYNC_DELAY = Duration.ofSeconds(3);

  /** Replaced processes have stored their states this long after a reconnect. */
  private static final Duration MERGE_DELAY = Duration.ofSeconds(10);

  private static final int WAKES_MAX = 10;

  private static final long START_NANOS = 10_000_000_000L;

  private static final long START_DELAY_NANOS = 300_000_000;
  private static final long MOVE_DELAY_NANOS = 2_000_000_000;

  private final WorkersSim cluster;
  private final NodeId id;
  private final SimScheduler scheduler;
  private final RandomGenerator random;

  private final WorkerSetup.Epochs epochs;

  private final DesiredTable table = new DesiredTable();
  private final Map<ProcessName, Claim> names = new LinkedHashMap<>();

  /** The current process of each worker. */
  private final Map<ProcessName, SimWorker> workers = new LinkedHashMap<>();

  private final Map<Pid, SimWorker> processes = new LinkedHashMap<>();
  private final Map<ProcessName, List<SimRequest>> waiting = new HashMap<>();
  private final Map<Pid, Pid> forwards = new HashMap<>();
  private final RestartDelays backOff = new RestartDelays(Duration.ofSeconds(1));

  private final Map<ProcessName, Long> declaredNanos = new HashMap<>();

  private Set<NodeId> up = Set.of();

  /** The nodes whose tables have arrived. */
  private final Set<NodeId> heard = new HashSet<>();

  private long changedNanos;

  /** Whether the store has ever answered this node. Until then it starts no workers. */
  private boolean hasStore;

  private boolean isStoreWhole = true;
  private boolean isLeaving;
  private long serial;

  /** The owner of a name. The greater generation wins, then the greater epoch. */
  record Claim(long generation, Epoch epoch, Pid pid, int releases, boolean hasExited) {
    Claim over() {
      return new Claim(generation, epoch, pid, releases, true);
    }

    boolean isAbove(Claim other) {
      if (generation != other.generation) {
        return generation > other.generation;
      }
      int order =
          epoch.equals(other.epoch)
              ? Integer.compare(releases, other.releases)
              : epoch.compareTo(other.epoch);
      return order > 0 || (order == 0 && hasExited && !other.hasExited);
    }
  }

  SimHost(WorkersSim cluster, NodeId id) {
    this.cluster = cluster;
    this.id = id;
    this.scheduler = new SimScheduler(cluster.simulation());
    this.random = cluster.simulation().fork();
    long skewMillis = random.nextInt(4_000);
    this.epochs =
        WorkerSetup.Epochs.of(id, new HybridClock(() -> nowNanos() / 1_000_000 + skewMillis));
    scheduler.after(Duration.ofMillis(random.nextInt(500)), this::tick);
  }

  NodeId id() {
    return id;
  }

  SimScheduler scheduler() {
    return scheduler;
  }

  ReplyChecker checker() {
    return cluster.checker();
  }

  long nowNanos() {
    return cluster.simulation().nowNanos();
  }

  void note(Supplier<String> line) {
    cluster.note(line);
  }

  Collection<SimWorker> processes() {
    return scheduler.isCrashed() ? List.of() : processes.values();
  }

  Optional<SimWorker> worker(ProcessName name) {
    return Optional.ofNullable(workers.get(name));
  }

  Optional<Pid> owner(ProcessName name) {
    return Optional.ofNullable(names.get(name))
        .filter(claim -> !claim.hasExited() && isHereOrUp(claim.pid().node()))
        .map(Claim::pid);
  }

  boolean isLeaving() {
    return isLeaving;
  }

  void leave() {
    isLeaving = true;
  }

  void members(Set<NodeId> next) {
    var gone = new ArrayList<>(up);
    gone.removeAll(next);
    var joined = new ArrayList<>(next);
    joined.removeAll(up);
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
    joined.forEach(this::inform);
    if (!joined.isEmpty()) {
      checkBranchesLater();
    }
  }

  private void checkBranchesLater() {
    if (!cluster.durability().holdsAnswers()) {
      scheduler.after(MERGE_DELAY, this::repaired);
    }
  }

  private void inform(NodeId peer) {
    var claims = new LinkedHashMap<>(names);
    var known = List.copyOf(table.all());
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

  private boolean canOtherStore(NodeId node) {
    return up.contains(node) && !cluster.records().isCutOff(node, id);
  }

  // Which workers run here

  private void tick() {
    hasStore |= cluster.records().serves(id);
    boolean wasStoreWhole = isStoreWhole;
    isStoreWhole = up.stream().allMatch(this::canOtherStore);
    if (isStoreWhole && !wasStoreWhole) {
      checkBranchesLater();
    }
    List.copyOf(table.all()).forEach(this::reconcile);
    if (!up.isEmpty()) {
      inform(up.stream().skip(random.nextInt(up.size())).findFirst().orElseThrow());
    }
    scheduler.after(INTERVAL, this::tick);
  }

  private void reconcile(DesiredWorker desired) {
    boolean isIdle =
        cluster.idleTimeout().isPresent()
            && desired.status() != Status.NEW
            && isFree(desired.name())
            && owner(desired.name()).isEmpty();
    if (!isIdle) {
      act(desired);
    }
  }

  private void act(DesiredWorker desired) {
    long now = nowNanos();
    long stableNanos = now - changedNanos;
    Optional<SimWorker> worker = worker(desired.name()).filter(_ -> !isFree(desired.name()));
    Optional<Pid> owner = owner(desired.name());
    var situation =
        new Situation(
            cluster.belongsOn(desired.name(), id, up.stream().filter(this::canOtherStore).toList()),
            owner.filter(pid -> pid.node().equals(id) || canOtherStore(pid.node())).isPresent(),
            worker.map(SimHost::local).orElse(Local.NONE),
            worker.map(found -> found.desired().generation()).orElse(0L),
            false,
            backOff.isDue(desired.name(), now));
    boolean isReady = hasStore && heard.containsAll(up);
    var view =
        new Situation.View(
            id.name(),
            isLeaving,
            isReady && stableNanos > START_DELAY_NANOS,
            isReady && stableNanos > MOVE_DELAY_NANOS);
    if (owner.isEmpty()) {
      sendToWorker(desired.name(), new WorkerInput.NameLost());
    }
    Action action = Reconciler.decide(desired, situation, view);
    switch (action) {
      case NOTHING -> {}
      case START -> start(desired, Optional.empty());
      case STOP -> sendToWorker(desired.name(), new WorkerInput.Stop(ExitReason.shutdown(), true));
      case MOVE ->
          up.stream()
              .filter(node -> situation.belongsOn().equals(Optional.of(node.name())))
              .forEach(node -> sendToWorker(desired.name(), new WorkerInput.MoveTo(node)));
      case MARK_STOPPED -> throw new IllegalStateException("invariant: no worker is temporary");
    }
  }

  private static Local local(SimWorker worker) {
    return switch (worker.phase()) {
      case OPENING, UNREACHABLE, LOADING, NAMING, CATCHING_UP -> Local.STARTING;
      case RUNNING, IDLE -> Local.RUNNING;
      case FLUSHING, OFFERING, HANDING_OVER, RESUMING, STOPPING, REPLACED, EXITED -> Local.ENDING;
    };
  }

  /** A replaced process only forwards its messages. */
  private boolean isFree(ProcessName name) {
    return worker(name).filter(worker -> worker.phase() != Phase.REPLACED).isEmpty();
  }

  private void start(DesiredWorker desired, Optional<MoveMessage.Offer> offer) {
    var setup =
        new WorkerSetup(
            desired,
            new Pid(id, ++serial),
            cluster.durability(),
            cluster.idleTimeout(),
            epochs,
            this::canOtherStore,
            () -> true,
            offer);
    var worker = new SimWorker(this, setup);
    workers.put(desired.name(), worker);
    processes.put(worker.pid(), worker);
    worker.input(new WorkerInput.Start());
  }

  void sendToWorker(ProcessName name, WorkerInput input) {
    worker(name).ifPresent(worker -> worker.input(input));
  }

  // Which workers should run

  /** Returns false if the worker is already desired. */
  boolean declare(ProcessName name, int args) {
    Optional<DesiredWorker> known = table.find(name);
    if (known.filter(DesiredWorker::isDesired).isPresent()) {
      return false;
    }
    ByteString encoded = ByteString.copyFrom(ByteBuffer.allocate(4).putInt(0, args));
    declaredNanos.put(name, nowNanos());
    publish(table.nextGeneration(name, id.name(), "", encoded));
    return true;
  }

  void stop(ProcessName name) {
    table
        .find(name)
        .filter(DesiredWorker::isDesired)
        .ifPresent(desired -> publish(desired.with(Status.STOPPED)));
    if (owner(name).isEmpty()) {
      endStopped(name);
    }
  }

  /** Starts a stopped worker only to end its record. */
  private void endStopped(ProcessName name) {
    table
        .find(name)
        .filter(desired -> !desired.isDesired() && worker(name).isEmpty())
        .ifPresent(
            desired -> {
              start(desired, Optional.empty());
              reconcile(desired);
            });
  }

  boolean isDesired(ProcessName name, long generation) {
    return table.isDesired(name, generation);
  }

  Optional<DesiredWorker> desired(ProcessName name) {
    return table.find(name);
  }

  private void publish(DesiredWorker desired) {
    if (table.join(desired, nowNanos() / 1_000_000)) {
      note(() -> id + " " + desired);
      up.forEach(node -> cluster.send(this, node, host -> host.learn(desired)));
    }
  }

  private void learn(DesiredWorker desired) {
    Optional<DesiredWorker> ours = table.find(desired.name());
    if (table.join(desired, nowNanos() / 1_000_000)) {
      ours.filter(our -> our.writer().equals(id.name()))
          .filter(_ -> nowNanos() - declaredNanos.getOrDefault(desired.name(), 0L) < START_NANOS)
          .flatMap(our -> our.above(desired))
          .ifPresent(this::publish);
      table.find(desired.name()).ifPresent(this::reconcile);
    }
  }

  private void finished(SimWorker worker) {
    DesiredWorker desired = worker.desired();
    if (worker.hasRun() || desired.status() != Status.NEW) {
      publish(desired.with(Status.STOPPED));
      return;
    }
    backOff(desired.name());
    scheduler.after(
        SYNC_DELAY,
        () -> {
          if (table.find(desired.name()).equals(Optional.of(desired))) {
            publish(desired.later());
          }
        });
  }

  private void backOff(ProcessName name) {
    backOff.failed(name, nowNanos());
  }

  // Services for processes

  boolean canMerge() {
    return cluster.canMerge();
  }

  Duration startTime() {
    boolean isSlow = !cluster.hasOnlyMoves() && random.nextInt(100) < 2;
    return Duration.ofMillis(isSlow ? 7_000 : 1 + random.nextInt(30));
  }

  void submit(RecordOperation operation, Consumer<RecordAnswer> done) {
    cluster.records().submit(this, operation, done);
  }

  void releaseName(SimWorker worker) {
    Optional.ofNullable(names.get(worker.name()))
        .filter(claim -> claim.pid().equals(worker.pid()))
        .ifPresent(claim -> announce(worker.name(), claim.over()));
  }

  /** Asks all nodes for a worker that may be idle. */
  void wake(ProcessName name) {
    if (cluster.idleTimeout().isPresent()) {
      onWake(name);
      up.forEach(node -> cluster.send(this, node, host -> host.onWake(name)));
    }
  }

  private void onWake(ProcessName name) {
    sendToWorker(name, new WorkerInput.Called());
    table.find(name).ifPresent(this::act);
  }

  void takeName(SimWorker worker, Epoch epoch) {
    var claim =
        new Claim(worker.desired().generation(), epoch, worker.pid(), worker.releases(), false);
    announce(worker.name(), claim);
    boolean isKnown = !cluster.isFlaky();
    scheduler.after(
        Duration.ofNanos(500_000 + random.nextInt(3_000_000)),
        () -> {
          boolean isOurs = isKnown && claim.equals(names.get(worker.name()));
          worker.input(isOurs ? new WorkerInput.NameRegistered() : new WorkerInput.NameLost());
        });
  }

  private void announce(ProcessName name, Claim claim) {
    learn(name, claim);
    up.forEach(node -> cluster.send(this, node, host -> host.learn(name, claim)));
  }

  private void learn(ProcessName name, Claim claim) {
    boolean hasEnded = claim.pid().node().equals(id) && !processes.containsKey(claim.pid());
    if (hasEnded && !claim.hasExited()) {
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

  void forget(ProcessName name) {
    names.remove(name);
  }

  void findOwner(SimWorker worker, Epoch after) {
    Claim claim = names.get(worker.name());
    if (claim != null && !claim.hasExited() && claim.epoch().compareTo(after) > 0) {
      scheduler.after(
          Duration.ofMillis(1), () -> worker.input(new WorkerInput.OwnerFound(claim.pid())));
    } else if (worker.phase() == Phase.REPLACED) {
      wake(worker.name());
    }
  }

  void learn(SimWorker worker, Event event) {
    switch (event) {
      case Event.Running() -> publish(worker.desired().with(Status.STARTED));
      case Event.Elsewhere _, Event.StateLost _ -> backOff(worker.name());
      case Event.Finished() -> finished(worker);
      case Event.Replaced() -> close(worker);
      case Event.Ignored _, Event.Moved _, Event.Stayed _ -> {}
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
          if (operation.needsRetry(answer, Duration.ofNanos(nowNanos() - endedNanos))) {
            scheduler.after(Duration.ofMillis(200), () -> close(operation, endedNanos));
          }
        });
  }

  // Messages

  void tell(NodeId to, MoveMessage message) {
    int copies = cluster.isFlaky() ? 2 * random.nextInt(2) : 1;
    for (int copy = 0; copy < copies; copy++) {
      cluster.send(this, to, host -> host.heard(id, message));
    }
  }

  private void heard(NodeId from, MoveMessage message) {
    if (message instanceof MoveMessage.Offer offer && isFree(message.name())) {
      Optional<DesiredWorker> desired =
          table.find(offer.name()).filter(known -> known.continues(offer.generation()));
      if (isLeaving || desired.isEmpty()) {
        tell(from, offer.refused("cannot run it now"));
      } else {
        start(desired.get(), Optional.of(offer));
      }
    } else if (message instanceof MoveMessage.Backlog && isFree(message.name())) {
      tell(from, message.refused(MoveMessage.Backlog.NO_PROCESS));
    } else {
      sendToWorker(message.name(), new WorkerInput.FromPeer(from, message));
    }
  }

  SimRequest request(ByteString body) {
    return cluster.request(body);
  }

  void route(SimRequest request) {
    Optional<Pid> to = owner(request.worker());
    if (waiting.containsKey(request.worker())) {
      waiting.get(request.worker()).add(request);
    } else if (to.isPresent()) {
      send(to.get(), request);
    } else if (cluster.idleTimeout().isPresent()) {
      waiting.put(request.worker(), new ArrayList<>(List.of(request)));
      awaitOwner(request.worker(), WAKES_MAX);
    } else {
      answer(request, new SimRequest.Answer.NoProcess());
    }
  }

  /** Senders wait for an idle worker. After the last wake, their clients time out. */
  private void awaitOwner(ProcessName name, int wakesLeft) {
    Optional<Pid> to = owner(name);
    if (to.isPresent() || wakesLeft == 0) {
      List<SimRequest> requests = Objects.requireNonNull(waiting.remove(name));
      to.ifPresent(pid -> requests.forEach(request -> send(pid, request)));
    } else {
      wake(name);
      scheduler.after(Duration.ofMillis(100), () -> awaitOwner(name, wakesLeft - 1));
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
