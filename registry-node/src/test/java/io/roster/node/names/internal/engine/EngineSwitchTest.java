package io.roster.node.names.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.StoreAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EngineSwitchTest {
  private static final class Stopped implements Scheduler {
    @Override
    public long nowNanos() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {}

    @Override
    public Timers.Scheduled after(Duration delay, Runnable task) {
      return () -> true;
    }
  }

  @Test
  void a_starting_node_answers_at_once_that_it_has_no_name_to_release() {
    try (var cluster = new InMemoryCluster();
        var node = cluster.start("a", 1);
        var system = ProcessSystem.builder(node.id()).build()) {
      var _ = system.extension(Part.Schedulers.class, () -> _ -> new Stopped());
      var context =
          new NamesContext(system, node.transport(), node.membership(), Resolver.KEEP_NONE);
      var effects = new ArrayList<NamesEffect>();
      context.onEffects(effects::add);
      var engine = new TableEngine(context, new InMemoryNameStore());

      engine.handle(new NamesInput.Unregister(7, new ProcessName("n"), new Pid(node.id(), 1)));

      assertThat(effects).containsExactly(new NamesEffect.Unregistered(7, false));
    }
  }

  @Test
  void requests_beyond_the_limit_fail_and_the_others_reach_the_successor_in_order() {
    var table = new NameTable(new NodeId(new NodeName("a"), 1), Resolver.KEEP_NONE, 0);
    var inputs = new EngineSwitch<>(table, new Stopped(), _ -> {});
    var failed = new ArrayList<Integer>();
    var repeated = new ArrayList<Long>();

    IntStream.rangeClosed(0, EngineSwitch.WAITING_MAX)
        .forEach(
            i ->
                inputs.ask(
                    i, new NamesInput.Stored(i, new StoreAnswer.Released()), () -> failed.add(i)));
    inputs.repeatOn(it -> repeated.add(((NamesInput.Stored) it).ticket()));

    assertThat(failed).containsExactly(EngineSwitch.WAITING_MAX);
    assertThat(repeated).hasSize(EngineSwitch.WAITING_MAX).isSorted();
  }
}
