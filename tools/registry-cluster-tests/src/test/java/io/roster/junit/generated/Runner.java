package io.roster.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.junit.TestCluster;
import io.roster.junit.generated.History.Began;
import io.roster.junit.generated.History.Claimed;
import io.roster.junit.generated.History.Ended;
import io.roster.junit.generated.History.JobCrashed;
import io.roster.junit.generated.History.JobEnded;
import io.roster.junit.generated.History.JobRan;
import io.roster.junit.generated.History.Phase;
import io.roster.junit.generated.History.Result;
import io.roster.junit.generated.History.Run;
import io.roster.junit.generated.History.Sent;
import io.roster.junit.generated.Script.Caller;
import io.roster.junit.generated.Script.Event;
import io.roster.junit.generated.Script.Kind;
import io.roster.junit.generated.Script.Role;
import io.roster.junit.generated.Script.Round;
import io.roster.junit.generated.Script.Way;
import io.roster.junit.generated.ScriptedWorker.Read;
import io.roster.junit.generated.ScriptedWorker.State;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.WorkerStart;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Runs a script on a test cluster, lets all work end, and checks what is left on the nodes. */
final class Runner {

  /** The bounds of moves and drains also count real time, so a longer change may exceed them. */
  private static final Duration STALL = Duration.ofSeconds(3);

  private static final int CRASH_STEPS = 5;

  private final Program program;
  private final History history;
  private final TestCluster cluster;
  private boolean isSplit;

  private Runner(Program program, TestCluster cluster) {
    this.program = program;
    this.cluster = cluster;
    history = program.history;
  }

  static void run(Script script, History history) {
    var program = new Program(script, history);
    String[] voters =
        script.setup().hasQuorum() ? Script.NODES.toArray(String[]::new) : new String[0];
    List<NodeOptions> nodes =
        Script.NODES.stream().map(it -> NodeOptions.loopback(it).withQuorum(voters)).toList();
    try (var cluster =
        script.setup().hasDatabase()
            ? program.database.start(nodes, program)
            : TestCluster.start(nodes, program)) {
      var runner = new Runner(program, cluster);
      program.jobs.isDeployed = true;
      runner.declareWorkers();
      script.rounds().forEach(runner::play);
      runner.finishWork();
      runner.checkRegistry();
      runner.readResults();
      new Rules(script, history).check();
      runner.checkExpiry();
    }
  }

  private void declareWorkers() {
    history.add(at -> new Began(at, Event.NONE, ""));
    history.trouble(History.NONE, "some workers are not declared yet");
    Fleet fleet = cluster.node().fleet();
    if (program.script.setup().startsDrained()) {
      awaitAll(cluster.nodes().stream().map(node -> node.fleet().drain()).toList());
      awaitAll(workers(Kind.DECLARED).stream().map(this::declare).toList());
      cluster.nodes().forEach(node -> node.fleet().undrain());
      cluster.settle();
      for (int worker : workers(Kind.DECLARED)) {
        history.expect(
            fleet.isDesired(program.idOf(worker)), "a pending worker stays declared", worker);
      }
    }
    // The second attempt is for an onStart that throws.
    awaitAll(
        workers(Kind.DECLARED).stream()
            .map(worker -> declare(worker).thenCompose(_ -> declare(worker)))
            .toList());
  }

  private CompletableFuture<WorkerStart> declare(int worker) {
    return cluster
        .node()
        .fleet()
        .startAsync(new ProcessName(program.idOf(worker)), program.typeOf(worker).alias(), "");
  }

  /** Also waits for all code that runs. */
  private void awaitAll(List<? extends CompletableFuture<?>> futures) {
    long startNanos = System.nanoTime();
    while (!futures.stream().allMatch(CompletableFuture::isDone)
        || history.all(Run.class).stream().anyMatch(this::isRunning)) {
      assertThat(since(startNanos)).as("all calls end").isLessThan(Program.TIMEOUT.multipliedBy(2));
      cluster.settle();
    }
  }

  /** A killed process may not record its end. */
  private boolean isRunning(Run run) {
    return program.isAlive(run.pid()) && !history.has(Ended.class, it -> it.run() == run.at());
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  private void play(Round round) {
    Event event = round.event();
    history.add(at -> new Began(at, event, round.node()));
    if (isSplit || event == Event.SPLIT || event == Event.KILL || event == Event.CRASH) {
      history.trouble(History.NONE, "a node is out of reach");
    }
    isSplit = event == Event.SPLIT || (isSplit && event != Event.HEAL);
    long startNanos = System.nanoTime();
    program.jobs.mayCrash |= event == Event.CRASH;
    round.callers().forEach(this::start);
    switch (event) {
      case NONE -> cluster.settle();
      case JOIN -> cluster.addNode(round.node());
      case LEAVE -> cluster.leave(round.node());
      case KILL -> cluster.kill(round.node());
      case CRASH -> crashDoomedNodes();
      case SPLIT -> cluster.split(round.node());
      case HEAL -> cluster.heal();
      case TICK -> cluster.advance(Program.IDLE.minusSeconds(1));
      case PASSIVATION -> cluster.advance(Program.IDLE.plusSeconds(1));
      case EXPIRY -> cluster.advance(Program.EXPIRY.plusSeconds(3));
    }
    if (!round.node().isEmpty() && since(startNanos).compareTo(STALL) > 0) {
      history.trouble(History.NONE, "the machine is slow");
    }
  }

  /** Goes on until the fatal jobs are given up, or have crashed more nodes than they may. */
  private void crashDoomedNodes() {
    for (int i = 0; i < CRASH_STEPS; i++) {
      cluster.settle();
      program.jobs.doomed.stream().findAny().ifPresent(this::restart);
    }
    program.jobs.mayCrash = false;
    program.jobs.doomed.clear();
  }

  private void restart(NodeId node) {
    for (JobRan ran : history.all(JobRan.class, it -> it.node().equals(node))) {
      if (!history.has(JobEnded.class, it -> it.ran() == ran.at())) {
        history.add(at -> new JobCrashed(at, ran.at()));
      }
    }
    play(new Round(Event.KILL, node.name().value(), List.of()));
    program.jobs.doomed.remove(node);
    play(new Round(Event.JOIN, node.name().value(), List.of()));
  }

  private void start(Caller caller) {
    RosterNode node = cluster.node(caller.node());
    program.systems.put(node.id(), node.system());
    var _ =
        node.system()
            .spawn(
                self -> {
                  Run run =
                      history.add(
                          at ->
                              new Run(
                                  at,
                                  Phase.CALLER,
                                  History.NONE,
                                  self.pid(),
                                  History.NONE,
                                  List.of(),
                                  0));
                  new Interpreter(program, run, self, node).perform(caller.job());
                });
  }

  /** Moves the clock until the last timer has fired and the last send is delivered. */
  private void finishWork() {
    if (isSplit) {
      play(new Round(Event.HEAL, "", List.of()));
    }
    program.isOver = true;
    awaitAll(program.calls);
    if (history.has(Sent.class, it -> it.is(Way.NEWER_JOB))) {
      play(new Round(Event.JOIN, "deployed", List.of()));
    }
    for (int round = 0, handled = -1; handled < runs(Phase.HANDLER).size(); round++) {
      assertThat(round).as("rounds until all work has ended").isLessThan(10);
      handled = runs(Phase.HANDLER).size();
      play(new Round(Event.EXPIRY, "", List.of()));
    }
  }

  private void checkRegistry() {
    Map<ProcessName, Pid> names = cluster.node().names().names();
    names.forEach(
        (name, owner) ->
            history.expect(program.isAlive(owner), "a name ends with its owner", name, owner));
    for (Claimed claim : history.all(Claimed.class)) {
      if (claim.result() instanceof Registration.Registered(ProcessName name, Pid pid)) {
        history.expect(
            !program.isAlive(pid) || pid.equals(names.get(name)),
            "a name has one owner",
            claim,
            names);
      }
    }
    for (RosterNode node : cluster.nodes()) {
      history.expect(
          node.names().names().equals(names),
          "all nodes know the same names",
          node.names().names(),
          names);
      history.expect(node.locks().list().isEmpty(), "a released lock is free", node.locks().list());
    }
  }

  private void readResults() {
    for (int worker : workers(Kind.values())) {
      State state =
          cluster
              .worker(program.typeOf(worker), program.idOf(worker))
              .call(Read::new, Program.TIMEOUT)
              .orElseThrow();
      history.add(at -> new Result(at, worker, state.runs()));
    }
  }

  /** A merge can leave dead letters, which keep an id. */
  private void checkExpiry() {
    if (workers(Kind.EXPIRING).isEmpty() || program.script.forks()) {
      return;
    }
    int before = runs(Phase.ON_START).size();
    play(new Round(Event.EXPIRY, "", List.of()));
    for (int worker : workers(Kind.EXPIRING)) {
      history.expect(
          runs(Phase.ON_START).stream().skip(before).noneMatch(it -> it.worker() == worker),
          "expiry starts no worker",
          worker);
      history.expect(
          !cluster.node().exists(program.typeOf(worker), program.idOf(worker)),
          "an unused id expires",
          worker);
    }
  }

  private List<Run> runs(Phase phase) {
    return history.all(Run.class, run -> run.phase() == phase);
  }

  private List<Integer> workers(Kind... kinds) {
    List<Role> roles = program.script.roles();
    return IntStream.range(0, roles.size())
        .filter(it -> List.of(kinds).contains(roles.get(it).kind()))
        .boxed()
        .toList();
  }
}
