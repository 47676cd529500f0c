package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.engine.TableEngine;
import io.roster.node.names.internal.history.NameHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class OwnerExitsTest {

  private static final class Stepped implements Scheduler {
    final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
      return () -> true;
    }

    @Override
    public long nowNanos() {
      return 0;
    }
  }

  @Test
  void a_node_confirms_its_owners_only_after_the_exits_in_its_backlog() {
    var thread = new Stepped();
    var inputs = new ArrayList<Object>();
    NameEngine engine = Reflection.newProxy(NameEngine.class, (_, _, it) -> inputs.add(it[0]));
    try (var cluster = new InMemoryCluster();
        var node = cluster.start("a", 1);
        var system = ProcessSystem.builder(node.id()).build()) {
      var _ = system.extension(Part.Schedulers.class, () -> _ -> thread);
      var context =
          new NamesContext(system, node.transport(), node.membership(), Resolver.KEEP_NONE);
      var exits =
          new OwnerExits(
              context,
              new TableEngine(context, new InMemoryNameStore()),
              engine,
              new NameHistory(system, context.replica, node.membership()),
              _ -> {});
      var any = new NamesMessage.Registered(new ProcessName("n"), new RegistrationId(node.id(), 1));
      var question = new NamesInput.Received(node.id(), new NamesMessage.ConfirmNode(1, any));
      int count = 2 * OwnerExits.QUEUED_MAX;
      for (int i = 1; i <= count; i++) {
        exits.onExit(new Pid(node.id(), 1_000 + i), ExitReason.killed());
      }

      while (!inputs.contains(question)) {
        context.part.execute(() -> exits.handleAfterExits(question));
        for (int due = thread.tasks.size(); due > 0; due--) {
          thread.tasks.remove().run();
        }
      }

      assertThat(inputs.indexOf(question)).isEqualTo(count);
    }
  }
}
