package io.roster.bench.local;

import io.roster.bench.BenchServer;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.beam.BeamPeer;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.registry.UniqueRegistry;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildResult;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.DynamicSupervisorRef;
import io.roster.core.supervisor.Restart;
import io.roster.core.supervisor.RestartLimit;
import io.roster.core.task.Task;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntFunction;

/** Starting, stopping and restarting children, and running tasks. */
public final class SupervisionWorkloads {

  private static final int CHILDREN = 50_000;
  private static final int TASKS = 50_000;
  private static final int KILLS = 2_000;
  private static final double MICROS_PER_SECOND = 1e6;

  /** Never reached. The measurement would hang if the supervisor gave up. */
  private static final RestartLimit UNLIMITED =
      RestartLimit.of(Integer.MAX_VALUE, Duration.ofSeconds(5));

  private static final ChildSpec TEMPORARY =
      ChildSpec.worker("child", BenchServer::new).withRestart(Restart.TEMPORARY);

  private SupervisionWorkloads() {}

  public static Group group() {
    return Group.of(
        "supervision",
        Workload.rate("dynamic child started and terminated", effort -> children(effort, false))
            .versus(BeamPeer.ELIXIR, "dynamic_child", 5),
        Workload.rate("dynamic child named through the registry", effort -> children(effort, true))
            .versus(BeamPeer.ELIXIR, "dynamic_child_named", 5),
        Workload.rate("task async and await", SupervisionWorkloads::tasks)
            .versus(BeamPeer.ELIXIR, "task", 3),
        Workload.of(
                "kill to restarted and registered again",
                Unit.MICROSECONDS,
                SupervisionWorkloads::restarts)
            .versus(BeamPeer.ELIXIR, "restart", new Threshold.AtMost(60)));
  }

  private static Rounds children(Effort effort, boolean named) throws Exception {
    int count = effort.count(CHILDREN);
    try (var system = Harness.system()) {
      var names = UniqueRegistry.ofNames(system);
      IntFunction<ChildSpec> specs =
          named
              ? i -> TEMPORARY.named(new Via(names, new ProcessName("child-" + i)))
              : _ -> TEMPORARY;
      var supervisor = system.start(DynamicSupervisor.create().withLimit(UNLIMITED));
      return effort.perSecond(
          count, () -> Harness.run(system, _ -> startAndStop(supervisor, count, specs)));
    }
  }

  private static void startAndStop(
      DynamicSupervisorRef supervisor, int count, IntFunction<ChildSpec> specs) {
    var children = new Pid[count];
    for (int i = 0; i < count; i++) {
      children[i] = supervisor.startChild(specs.apply(i)).orElseThrow();
    }
    for (Pid child : children) {
      ChildResult result = supervisor.terminateChild(child);
      if (!(result instanceof ChildResult.Done)) {
        throw new IllegalStateException("expected the child to be stopped, got: " + result);
      }
    }
  }

  private static Rounds tasks(Effort effort) throws Exception {
    int count = effort.count(TASKS);
    try (var system = Harness.system()) {
      return effort.perSecond(
          count,
          () ->
              Harness.run(
                  system,
                  _ -> {
                    for (int i = 0; i < count; i++) {
                      var _ = Task.async(system, () -> 1).await(Harness.TIMEOUT).orElseThrow();
                    }
                  }));
    }
  }

  private static Rounds restarts(Effort effort) throws Exception {
    int count = effort.count(KILLS);
    try (var system = Harness.system()) {
      var names = UniqueRegistry.ofNames(system);
      var via = new Via(names, new ProcessName("restarted"));
      var supervisor = system.start(DynamicSupervisor.create().withLimit(UNLIMITED));
      var _ =
          supervisor
              .startChild(
                  ChildSpec.worker("restarted", BenchServer::new)
                      .withOptions(StartOptions.named(via)))
              .orElseThrow();
      return effort
          .perSecond(count, () -> Harness.run(system, _ -> kill(system, via, count)))
          .map(rate -> MICROS_PER_SECOND / rate);
    }
  }

  /** After each kill, polls the name until the restarted child has it. */
  private static void kill(ProcessSystem system, Via via, int count) {
    for (int i = 0; i < count; i++) {
      Pid pid = via.registry().whereis(via.name()).orElseThrow();
      system.exit(pid, ExitReason.killed());
      Optional<Pid> holder = via.registry().whereis(via.name());
      while (holder.isEmpty() || holder.get().equals(pid)) {
        Thread.onSpinWait();
        holder = via.registry().whereis(via.name());
      }
    }
  }
}
