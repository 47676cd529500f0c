package io.roster.bench.growth;

import static io.roster.bench.growth.GrowthTrial.PATIENCE;
import static io.roster.bench.growth.GrowthTrial.await;
import static io.roster.bench.growth.GrowthTrial.awaitEach;
import static io.roster.bench.growth.GrowthTrial.expect;
import static io.roster.bench.growth.GrowthTrial.expectA;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Streams;
import io.roster.bench.BenchServer;
import io.roster.bench.Harness;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.registry.DuplicateRegistry;
import io.roster.core.registry.UniqueRegistry;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.Signal;
import io.roster.core.supervisor.ChildResult;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.RestartLimit;
import io.roster.core.supervisor.RestartStrategy;
import io.roster.core.supervisor.Supervisor;
import io.roster.core.supervisor.SupervisorRef;
import io.roster.core.task.StreamOptions;
import io.roster.core.task.Task;
import io.roster.core.task.TaskResult;
import io.roster.core.time.Timers;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Processes and supervisors of one node. */
final class ProcessRows {
  private static final RestartLimit NO_LIMIT =
      RestartLimit.of(Integer.MAX_VALUE, Duration.ofHours(1));

  private ProcessRows() {}

  static void addTo(GrowthTable table) {
    table.section("processes", 2_000);
    table.row(
        "start, call, kill",
        t -> {
          List<Pid> pids = t.idle(t.size);
          for (Pid pid : t.shuffled(pids)) {
            expect(
                0L,
                ServerRef.<BenchServer.Message>of(t.a.system(), pid).call(BenchServer.Get::new));
          }
          t.kill(pids);
        });
    table.row(
        "fill and drain a mailbox",
        t ->
            t.inProcess(
                self -> {
                  t.names.forEach(name -> self.send(self.pid(), name));
                  t.names.forEach(name -> expect(name, self.receive()));
                }));
    table.row(
        "call with a full mailbox",
        t ->
            t.inProcess(
                self -> {
                  var server = Harness.server(self.system());
                  t.own(server.pid().orElseThrow());
                  t.names.forEach(name -> self.send(self.pid(), name));
                  t.oneIn(10).forEach(_ -> expect(0L, server.call(BenchServer.Get::new)));
                }));
    table.row(
        "monitor and link, exit",
        t ->
            t.inProcess(
                self -> {
                  List<Pid> pids = t.idle(t.size);
                  watch(self, pids);
                  t.kill(pids);
                  awaitSignals(self, pids);
                }));
    table.row(
        "monitor one process, demonitor",
        t ->
            t.inProcess(
                self -> {
                  Pid pid = t.idle();
                  List<Ref> refs = t.names.stream().map(_ -> self.monitor(pid)).toList();
                  t.shuffled(refs).forEach(ref -> expect(true, self.demonitor(ref)));
                }));
    table.row(
        "demonitorAndFlush of the dead",
        t ->
            t.inProcess(
                self -> {
                  List<Pid> pids = t.idle(t.size);
                  List<Ref> refs = pids.stream().map(self::monitor).toList();
                  t.kill(pids);
                  t.time(() -> t.shuffled(refs).forEach(self::demonitorAndFlush));
                  expect(Optional.empty(), self.receive(Duration.ZERO));
                }));
    table.row(
        "set timers, cancel half",
        t ->
            t.inProcess(
                self -> {
                  var far =
                      t.names.stream()
                          .map(
                              name ->
                                  self.sendAfter(Duration.ofHours(name.length()), self.pid(), 0))
                          .toList();
                  t.names.forEach(
                      name ->
                          self.sendAfter(Duration.ofMillis(name.length() % 10), self.pid(), name));
                  t.shuffled(far).forEach(Timers.Scheduled::cancel);
                  t.names.forEach(_ -> expectA(String.class, self.receive()));
                }));
    table.row(
        "tasks, awaitAll",
        t ->
            t.inProcess(
                self -> {
                  var tasks =
                      t.names.stream()
                          .map(name -> Task.<String>async(self.system(), () -> name))
                          .toList();
                  expect(
                      t.names,
                      Task.awaitAll(tasks, PATIENCE).stream()
                          .map(TaskResult::orElseThrow)
                          .toList());
                }));
    table.row(
        "a stream of tasks",
        t ->
            t.inProcess(
                self ->
                    expect(
                        t.size,
                        Task.stream(
                                self.system(),
                                t.names,
                                String::length,
                                StreamOptions.defaults().withTimeout(PATIENCE))
                            .toList()
                            .size())));
    table.row(
        "unique registry",
        t -> {
          var registry = new UniqueRegistry<String, Integer>(t.a.system());
          Pid owner = t.idle();
          t.names.forEach(name -> registry.register(name, owner, 0));
          expect(t.size, registry.size());
          t.shuffled(t.names).forEach(name -> expect(true, registry.unregister(name, owner)));
        });
    table.row(
        "duplicate registry",
        t -> {
          var registry = new DuplicateRegistry<String, Integer>(t.a.system());
          List<Pid> pids = t.idle(t.size);
          pids.forEach(pid -> registry.register("key", pid, 0));
          expect(t.size, registry.publish("key", new BenchServer.Add(1)));
          t.kill(pids);
          await(() -> registry.count("key") == 0);
        });

    table.section("supervisors", 1_000);
    table.row(
        "oneForOne: start, restart each, stop",
        t -> restart(t, RestartStrategy.ONE_FOR_ONE, t.size));
    table.row("oneForAll: start, restart, stop", t -> restart(t, RestartStrategy.ONE_FOR_ALL, 1));
    table.row("restForOne: start, restart, stop", t -> restart(t, RestartStrategy.REST_FOR_ONE, 1));
    table.row(
        "add, find, terminate, delete",
        t -> {
          SupervisorRef supervisor = t.a.system().start(Supervisor.oneForOne());
          t.keep(() -> supervisor.stop(PATIENCE));
          t.names.forEach(id -> supervisor.startChild(child(id)).orElseThrow());
          for (String id : t.shuffled(t.names)) {
            expect(id, supervisor.child(id).orElseThrow().id());
            expectA(ChildResult.Done.class, supervisor.terminateChild(id));
            expectA(ChildResult.Done.class, supervisor.deleteChild(id));
          }
        });
    table.row(
        "dynamic: start, restart each, terminate",
        t -> {
          var supervisor = t.a.system().start(DynamicSupervisor.create().withLimit(NO_LIMIT));
          t.keep(() -> supervisor.stop(PATIENCE));
          t.kill(
              t.names.stream()
                  .map(id -> supervisor.startChild(child(id).named(id)).orElseThrow())
                  .toList());
          awaitEach(t.names, id -> t.a.system().whereis(id).isPresent());
          for (String id : t.shuffled(t.names)) {
            expectA(
                ChildResult.Done.class,
                supervisor.terminateChild(t.a.system().whereis(id).orElseThrow()));
          }
        });
    table.row(
        "dynamic: start, list, count",
        t -> {
          var supervisor = t.a.system().start(DynamicSupervisor.create());
          t.keep(() -> supervisor.stop(PATIENCE));
          t.names.forEach(id -> supervisor.startChild(child(id)).orElseThrow());
          expect(t.size, supervisor.children().size());
          expect(t.size, supervisor.counts().active());
        });
    table.row(
        "local standby children take over",
        t -> {
          List<Pid> owners = t.idle(t.size);
          Streams.forEachPair(
              t.names.stream(),
              owners.stream(),
              (name, pid) -> t.a.system().names().register(new ProcessName(name), pid));
          takeOver(t, owners, t.a, t.a.system().names());
        });

    table.section("supervisors", 100);
    table.row(
        "global standby children take over",
        t -> takeOver(t, t.register(t.names), t.b, t.b.names()));
  }

  static void watch(ProcessContext self, List<Pid> pids) {
    self.trapExits(true);
    for (Pid pid : pids) {
      self.monitor(pid);
      self.link(pid);
    }
  }

  /** Each watched process sends a {@code Down} and an {@code Exit}. */
  static void awaitSignals(ProcessContext self, List<Pid> pids) {
    for (int i = 0; i < 2 * pids.size(); i++) {
      expectA(Signal.class, self.receive());
    }
  }

  private static ChildSpec child(String id) {
    return ChildSpec.worker(id, BenchServer::new);
  }

  private static void restart(GrowthTrial t, RestartStrategy strategy, int killed)
      throws Exception {
    ProcessSystem system = t.a.system();
    var children = t.names.stream().map(id -> child(id).named(id)).toList();
    SupervisorRef supervisor = system.start(Supervisor.of(strategy, children).withLimit(NO_LIMIT));
    t.kill(t.names.stream().limit(killed).map(id -> system.whereis(id).orElseThrow()).toList());
    awaitEach(t.names, id -> system.whereis(id).isPresent());
    await(() -> supervisor.counts().active() == t.size);
    expect(true, supervisor.stop(PATIENCE).isPresent());
  }

  private static void takeOver(
      GrowthTrial t, List<Pid> owners, RosterNode node, NameRegistry registry) throws Exception {
    var children =
        t.names.stream()
            .map(id -> child(id).named(new Via(registry, new ProcessName(id))).standingBy())
            .toList();
    Set<Pid> former = ImmutableSet.copyOf(owners);
    t.time(
        () -> {
          SupervisorRef supervisor =
              node.system().start(Supervisor.of(RestartStrategy.ONE_FOR_ONE, children));
          t.keep(() -> supervisor.stop(PATIENCE));
          t.kill(owners);
          awaitEach(
              t.names,
              id ->
                  registry
                      .whereis(new ProcessName(id))
                      .filter(pid -> !former.contains(pid))
                      .isPresent());
        });
  }
}
