package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static io.roster.junit.Owners.idle;
import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.HashMultimap;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import io.roster.node.locks.Locks;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.turns.LineHost;
import io.roster.node.names.internal.turns.WaitingLines;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** The locks of processes and threads. */
class LocksTest {

  private final TestCluster cluster;
  private final RosterNode a;
  private final RosterNode b;
  private final int systemProcesses;
  private final Locks onA;
  private final Locks onB;

  LocksTest(Mode mode) {
    cluster = mode.start(3);
    a = cluster.node("a");
    b = cluster.node("b");
    systemProcesses = a.system().processes().size();
    onA = a.locks();
    onB = b.locks();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ModeTest
  void holders_never_overlap_and_their_tokens_grow() throws Exception {
    var seen = new ConcurrentLinkedQueue<Long>();
    var attempts = new ArrayList<Callable<Boolean>>();
    for (int i = 0; i < 200; i++) {
      var locks = i % 2 == 0 ? onA : onB;
      attempts.add(
          () ->
              locks
                  .withLock(
                      "l",
                      TIMEOUT,
                      lock -> {
                        seen.add(lock.token());
                        var _ =
                            a.names()
                                .unregister(
                                    new ProcessName("barrier"), new Pid(a.names().self(), 1));
                        return seen.add(lock.token());
                      })
                  .orElseThrow());
    }

    try (var threads = Executors.newFixedThreadPool(8)) {
      for (var attempt : threads.invokeAll(attempts)) {
        attempt.get();
      }
    }

    assertThat(List.copyOf(seen)).isSorted();
    assertThat(Set.copyOf(seen)).hasSize(200);
    await().atMost(TIMEOUT).until(() -> a.system().processes().size() == systemProcesses);
  }

  @ModeTest
  void waiters_of_all_nodes_get_the_lock_in_the_order_of_their_arrival() {
    var name = new ProcessName(Claim.LOCK_PREFIX + "l");
    IntConsumer awaitLine =
        size ->
            await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(TIMEOUT)
                .until(
                    () ->
                        Stream.of(a, b)
                            .allMatch(it -> LineHost.of(it.system()).table.count(name) == size));
    var order = new ConcurrentLinkedQueue<Integer>();
    var first = onA.tryLock("l").orElseThrow();
    var waiters = new ArrayList<Pid>();
    for (int i = 0; i < 7; i++) {
      int number = i;
      var locks = i % 3 == 0 ? onB : onA;
      waiters.add(
          (i % 3 == 0 ? b : a)
              .system()
              .spawn(_ -> locks.withLock("l", TIMEOUT, _ -> order.add(number)).orElseThrow()));
      awaitLine.accept(i + 1);
    }
    a.system().exit(waiters.get(2), ExitReason.killed());
    awaitLine.accept(6);
    long released = System.nanoTime();

    first.close();
    onA.withLock("l", TIMEOUT, _ -> order.add(7)).orElseThrow();

    // On a machine that stalls, a waiter is skipped as silent.
    if (System.nanoTime() - released < WaitingLines.SILENCE_NANOS / 2) {
      assertThat(order).containsExactly(0, 1, 3, 4, 5, 6, 7);
    }
    await().atMost(TIMEOUT).until(() -> order.size() == 7);
    awaitLine.accept(0);
  }

  @ModeTest(cases = {"false", "true"})
  void a_caller_that_repeats_its_wait_keeps_its_place(boolean isProcess) {
    var name = new ProcessName(Claim.LOCK_PREFIX + "l");
    var line = LineHost.of(a.system()).table;
    var first = onA.tryLock("l").orElseThrow();
    var done = new CompletableFuture<Boolean>();
    Runnable repeat =
        () -> {
          for (int i = 0; !done.isDone(); i++) {
            Thread.currentThread().setName("wait " + i);
            var _ = onB.withLock("l", Duration.ofMillis(50), _ -> done.complete(true));
          }
        };
    if (isProcess) {
      b.system().spawn(_ -> repeat.run());
    } else {
      Thread.startVirtualThread(repeat);
    }
    var waitsByTicket = HashMultimap.<Long, Long>create();

    try {
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(TIMEOUT)
          .until(
              () -> {
                line.inOrder(name)
                    .forEach(it -> waitsByTicket.put(it.waiter().ticket(), it.waiter().id()));
                return waitsByTicket.size() > waitsByTicket.keySet().size();
              });
      first.close();

      assertThat(done).succeedsWithin(TIMEOUT);
    } finally {
      done.complete(false);
    }
  }

  @ModeTest
  void an_action_that_throws_releases_the_lock() {
    var failure = new IOException("disk full");
    assertThatThrownBy(
            () ->
                onA.withLock(
                    "l",
                    TIMEOUT,
                    _ -> {
                      throw failure;
                    }))
        .isSameAs(failure);

    assertThat(onB.lock("l", TIMEOUT)).isInstanceOf(LockResult.Acquired.class);
  }

  @ModeTest
  void a_thread_that_ends_releases_its_lock() throws Exception {
    var taken = new CompletableFuture<HeldLock>();
    Thread.startVirtualThread(() -> taken.complete(onA.tryLock("l").orElseThrow())).join();

    assertThat(onB.lock("l", TIMEOUT).orElseThrow().token()).isGreaterThan(taken.get().token());
  }

  @ModeTest
  void a_waiter_gets_the_lock_of_a_node_that_crashes() {
    var _ = onA.tryLock("l").orElseThrow();
    await().atMost(TIMEOUT).until(() -> !onB.list().isEmpty());
    var waiting =
        CompletableFuture.supplyAsync(() -> onB.lock("l", TIMEOUT), Thread::startVirtualThread);

    cluster.kill("a");

    assertThat(waiting.join()).isInstanceOf(LockResult.Acquired.class);
  }

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void after_a_split_the_holder_of_the_lower_token_gets_an_exit_signal() {
    try (var sides = Mode.startWithLocksOnEverySide(2)) {
      RosterNode older = sides.node("b");
      var taken = new CompletableFuture<HeldLock>();
      Pid first =
          older
              .system()
              .spawn(
                  self -> {
                    taken.complete(older.locks().tryLock("l").orElseThrow());
                    self.receive();
                  });
      var end = older.system().watchExit(first);
      assertThat(taken).succeedsWithin(TIMEOUT);
      sides.split("b");
      var second = sides.node("a").locks().lock("l", TIMEOUT).orElseThrow();

      sides.heal();

      assertThat(end.await(TIMEOUT)).containsInstanceOf(ExitReason.NameConflict.class);
      assertThat(second.isHeld()).isTrue();
    }
  }

  @ModeTest
  void tokens_still_grow_after_the_store_or_the_log_is_lost() {
    long before = onA.tryLock("l").orElseThrow().token();
    long taken = System.currentTimeMillis();
    await().until(() -> System.currentTimeMillis() > taken);

    cluster.restartAll();

    assertThat(cluster.node().locks().tryLock("l").orElseThrow().token()).isGreaterThan(before);
  }

  @ModeTest
  void an_attempt_that_times_out_leaks_no_process() {
    try (var protocols = new BusyProtocols()) {
      protocols.begin(a);

      assertThat(onA.lock("l", Duration.ofMillis(500))).isInstanceOf(LockResult.Unavailable.class);
      assertThat(a.system().processes()).hasSize(systemProcesses);
    }
  }

  @ModeTest
  void a_free_lock_is_not_busy_however_short_the_timeout() {
    assertThat(onA.lock("l", Duration.ofNanos(1))).isNotInstanceOf(LockResult.Busy.class);
  }

  @ModeTest
  void a_holder_replaced_in_a_split_loses_the_lock_even_if_it_is_free() {
    var stale = onA.tryLock("l").orElseThrow();
    await().atMost(TIMEOUT).until(() -> !onB.list().isEmpty());
    cluster.split("a");
    onB.lock("l", TIMEOUT).orElseThrow().close();
    var _ = b.names().unregister(new ProcessName("barrier"), idle(b));

    cluster.heal();

    await().atMost(TIMEOUT).until(() -> !stale.isHeld());
  }

  @ModeTest
  void a_release_waits_for_the_delayed_output_of_its_process() {
    var output = new LinkedBlockingQueue<Runnable>();
    var done = new CompletableFuture<Boolean>();
    a.system()
        .spawn(
            self -> {
              self.sendThrough(output::add);
              onA.tryLock("l").orElseThrow().close();
              onA.tryLock("l").orElseThrow().close();
              done.complete(true);
              self.receive();
            });
    done.join();

    assertThat(onB.tryLock("l")).isEqualTo(new LockResult.Busy<>());
    output.forEach(Runnable::run);
    assertThat(onB.lock("l", TIMEOUT)).isInstanceOf(LockResult.Acquired.class);
  }
}
