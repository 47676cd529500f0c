package io.roster.core.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.stress.Race;
import io.roster.core.support.LocalNode;
import io.roster.core.support.PrivateField;
import io.roster.core.support.Probe;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Per-key locks. */
@Timeout(60)
class RegistryLocksTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  private final UniqueRegistry<String, Integer> registry = new UniqueRegistry<>(system());

  private ProcessSystem system() {
    return node.system();
  }

  private int locksInUse() {
    return PrivateField.read(registry, "locks.locks", Map.class).size();
  }

  /** A killed process releases its lock when its code returns, which may be later. */
  @AfterEach
  void no_lock_is_left() {
    LocalNode.eventually("no lock is left", () -> locksInUse() == 0);
  }

  /** A process that holds the lock of {@code k} until released. */
  private Pid holder(Probe<Boolean> release) {
    var held = new Probe<Boolean>();
    Pid holder =
        system()
            .spawn(
                _ ->
                    registry.locked(
                        "k",
                        () -> {
                          held.put(true);
                          return release.next();
                        }));
    held.next();
    return holder;
  }

  /** A process that waits for the lock of {@code k}, or is about to. */
  private Pid waiter(CompletableFuture<Thread> waiting, Probe<String> entered, String name) {
    return system()
        .spawn(
            _ -> {
              waiting.complete(Thread.currentThread());
              registry.locked(
                  "k",
                  () -> {
                    entered.put(name);
                    return name;
                  });
            });
  }

  private static void awaitParked(Thread thread) {
    LocalNode.eventually("it waits", () -> thread.getState() == Thread.State.WAITING);
  }

  @Test
  void a_lock_that_nobody_uses_is_gone() {
    assertThat(registry.locked("k", this::locksInUse)).isOne();

    assertThat(locksInUse()).isZero();
  }

  @Test
  void a_lock_is_exclusive_per_key() {
    var inside = new AtomicInteger();
    var done = new Probe<Integer>();
    for (int i = 0; i < 50; i++) {
      system()
          .spawn(
              _ ->
                  registry.locked(
                      "k",
                      () -> {
                        done.put(inside.incrementAndGet());
                        inside.decrementAndGet();
                        return true;
                      }));
    }

    assertThat(done.next(50)).containsOnly(1);
  }

  @Test
  void a_lock_of_another_key_does_not_wait() {
    var release = new Probe<Boolean>();
    holder(release);

    assertThat(registry.locked("other", () -> "inside")).isEqualTo("inside");

    assertThat(locksInUse()).isOne();
    release.put(true);
  }

  @Test
  void an_exception_propagates_and_releases_the_lock() {
    var exception = new IllegalStateException("no");
    var error = new AssertionError("neither");

    assertThatThrownBy(
            () ->
                registry.locked(
                    "k",
                    () -> {
                      throw exception;
                    }))
        .isSameAs(exception);
    assertThat(locksInUse()).isZero();
    assertThatThrownBy(
            () ->
                registry.locked(
                    "k",
                    () ->
                        registry.locked(
                            "k",
                            () -> {
                              throw error;
                            })))
        .isSameAs(error);
    assertThat(locksInUse()).isZero();
  }

  @Test
  void a_waiter_gets_the_lock_after_the_holder_throws() {
    var release = new Probe<Boolean>();
    var entered = new Probe<String>();
    var waiting = new CompletableFuture<Thread>();
    var held = new Probe<Boolean>();
    Pid thrower =
        system()
            .spawn(
                self ->
                    registry.locked(
                        "k",
                        () -> {
                          held.put(true);
                          release.next();
                          self.exit(new ExitReason.Crashed("as told"));
                          return true;
                        }));
    held.next();
    waiter(waiting, entered, "next");
    awaitParked(waiting.join());

    release.put(true);

    assertThat(entered.next()).isEqualTo("next");
    assertThat(system().awaitExit(thrower, LocalNode.DEADLINE)).isPresent();
  }

  @Test
  void killing_the_holder_releases_the_lock() {
    var entered = new Probe<String>();
    var waiting = new CompletableFuture<Thread>();
    Pid killed = holder(new Probe<>());
    waiter(waiting, entered, "next");
    awaitParked(waiting.join());

    system().exit(killed, ExitReason.killed());

    assertThat(entered.next()).isEqualTo("next");
  }

  @Test
  void a_killed_waiter_neither_gets_the_lock_nor_blocks_others() {
    var release = new Probe<Boolean>();
    var entered = new Probe<String>();
    var waiting = new CompletableFuture<Thread>();
    holder(release);
    Pid killed = waiter(waiting, entered, "killed");
    awaitParked(waiting.join());
    var nextWaits = new CompletableFuture<Thread>();
    waiter(nextWaits, entered, "next");
    awaitParked(nextWaits.join());

    system().exit(killed, ExitReason.killed());
    release.put(true);

    assertThat(entered.next()).isEqualTo("next");
    assertThat(entered.isEmpty()).isTrue();
  }

  @Test
  void a_waiter_outside_any_process_that_is_interrupted_gives_up_and_stays_interrupted() {
    var release = new Probe<Boolean>();
    holder(release);
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> registry.locked("k", () -> "never"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("interrupted while waiting for the lock of k");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(locksInUse()).isOne();
    release.put(true);
  }

  @Test
  void a_waiter_may_exit_while_the_lock_is_released() {
    var race = new Race();
    for (int i = 0; i < race.rounds(); i++) {
      var release = new Probe<Boolean>();
      var entered = new Probe<String>();
      var waiting = new CompletableFuture<Thread>();
      holder(release);
      Pid waiter = waiter(waiting, entered, "waiter");
      Thread waits = waiting.join();
      if (race.random().nextBoolean()) {
        awaitParked(waits);
      }

      race.run(() -> release.put(true), () -> system().exit(waiter, ExitReason.killed()));

      assertThat(registry.locked("k", () -> "free")).as("%s", race).isEqualTo("free");
      LocalNode.eventually("no lock is left, " + race, () -> locksInUse() == 0);
      assertThat(entered.all()).as("entered once at most, %s", race).hasSizeLessThan(2);
    }
  }
}
