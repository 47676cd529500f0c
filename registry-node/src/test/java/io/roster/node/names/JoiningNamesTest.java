package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.roster.core.machine.Part;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.node.names.internal.NameStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class JoiningNamesTest {

  /** Runs no task, so no names arrive. */
  private static final class Stalled implements Scheduler {
    private volatile Duration now = Duration.ZERO;

    @Override
    public void execute(Runnable task) {}

    @Override
    public Scheduled after(Duration delay, Runnable task) {
      return () -> true;
    }

    @Override
    public long nowNanos() {
      return now.toNanos();
    }
  }

  @Test
  void the_store_waits_briefly_for_the_names_of_a_running_member() {
    var yields = new CompletableFuture<BooleanSupplier>();
    NameStore store =
        Reflection.newProxy(
            NameStore.class,
            (_, _, arguments) ->
                arguments != null
                    && arguments[0] instanceof BooleanSupplier isBusy
                    && yields.complete(isBusy));
    var clock = new Stalled();
    try (var cluster = new InMemoryCluster()) {
      InMemoryCluster.Node member = cluster.start("member", 1);
      InMemoryCluster.Node joiner = cluster.start("joiner", 1);
      try (var system = ProcessSystem.builder(joiner.id()).build()) {
        var _ = system.extension(Part.Schedulers.class, () -> _ -> clock);
        var _ =
            NamesCluster.startNames(
                system, joiner.transport(), joiner.membership(), store, NamesOptions.DEFAULT);
        assertThat(yields.resultNow().getAsBoolean()).isFalse();

        member.membership().updateMetadata(it -> it.withArbiterReady(true));
        cluster.awaitDelivery();
        assertThat(yields.resultNow().getAsBoolean()).isTrue();

        clock.now = Duration.ofSeconds(3);
        assertThat(yields.resultNow().getAsBoolean()).isFalse();
      }
    }
  }
}
