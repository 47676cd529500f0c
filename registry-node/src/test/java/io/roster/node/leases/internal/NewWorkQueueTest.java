package io.roster.node.leases.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.machine.Scheduler;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.ClientLeaseInput.Open;
import io.roster.node.leases.internal.protocol.ClientLeaseInput.Request;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NewWorkQueueTest {
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<ClientLeaseInput> started = new ArrayList<>();
  private final List<RegistryReply> refusals = new ArrayList<>();
  private final NewWorkQueue queue =
      new NewWorkQueue(
          new OneThread(), () -> this.isBehind, started::add, (_, it) -> refusals.add(it));
  private boolean isBehind;
  private long nowNanos;

  @Test
  void a_renewal_waits_behind_one_slice_of_a_flood() {
    for (int i = 0; i < 3 * NewWorkQueue.SLICE; i++) {
      var _ = submit(acquire(0));
    }
    var renewal = submit(new Renew("id"));
    runTasks();

    assertThat(started.indexOf(renewal)).isEqualTo(NewWorkQueue.SLICE);
    assertThat(started).hasSize(3 * NewWorkQueue.SLICE + 1);
  }

  @Test
  void a_name_and_its_release_wait_in_order_until_the_node_has_caught_up() {
    isBehind = true;
    var held = List.of(submit(acquire(0)), submit(new Release("id", "x", false, 0)));
    var passed =
        List.of(
            submit(new Renew("id")),
            submit(acquire(1)),
            submit(new Release("other", "x", false, 0)));
    assertThat(started).isEqualTo(passed);

    started.clear();
    isBehind = false;
    runTasks();

    assertThat(started).isEqualTo(held);
  }

  @Test
  void new_leases_and_names_fail_at_their_deadline_with_the_cause() {
    isBehind = true;
    queue.submit(1, new Open(1, "new", 1, LeaseOrigin.UNKNOWN));
    var _ = submit(acquire(0));
    var release = submit(new Release("id", "x", false, 0));

    runTasks();

    assertThat(Duration.ofNanos(nowNanos)).isEqualTo(NewWorkQueue.WAIT_MAX);
    assertThat(refusals)
        .hasSize(2)
        .containsOnly(
            new Failed(Problem.UNAVAILABLE, "the node is overloaded, and serves renewals first"));
    assertThat(started).containsExactly(release);
  }

  private static Acquire acquire(long waitMillis) {
    return new Acquire("id", "x", false, Map.of(), waitMillis, 0);
  }

  private ClientLeaseInput submit(OfLease request) {
    var input = new Request(1, request);
    queue.submit(1, input);
    return input;
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private final class OneThread implements Scheduler {
    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
      tasks.add(() -> nowNanos += delay.toNanos());
      tasks.add(task);
      return () -> false;
    }

    @Override
    public long nowNanos() {
      return nowNanos;
    }
  }
}
