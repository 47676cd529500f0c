package io.roster.core.server;

import static io.roster.core.support.LocalNode.DEADLINE;
import static io.roster.core.support.LocalNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.named.NameCalls;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.Probe;
import io.roster.core.support.TwoNodes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Node a calls, monitors and stops processes of b. The test controls its lookups, searches and
 * timers.
 */
@Timeout(60)
class NameCallsTest {

  private static final ProcessName NAME = new ProcessName("room");
  private static final ExitReason BOOM = new ExitReason.Crashed("boom");

  @RegisterExtension final TwoNodes nodes = new TwoNodes();

  private final BlockingQueue<CompletableFuture<Optional<Pid>>> searches =
      new LinkedBlockingQueue<>();
  private final BlockingQueue<Runnable> timers = new LinkedBlockingQueue<>();
  private final Table table = new Table();
  private ServerRef<Object> room;

  private record Count(ReplyTo<Integer> reply) {}

  private static final class Table implements NameRegistry {
    volatile Optional<Pid> owner = Optional.empty();

    @Override
    public Registration register(ProcessName name, Pid pid) {
      owner = Optional.of(pid);
      return new Registration.Registered(name, pid);
    }

    @Override
    public boolean unregister(ProcessName name, Pid pid) {
      return false;
    }

    @Override
    public Optional<Pid> whereis(ProcessName name) {
      return owner;
    }
  }

  @BeforeEach
  void install() {
    NameCalls.install(
        nodes.a(),
        table,
        (_, _, _) -> {
          var search = new CompletableFuture<Optional<Pid>>();
          searches.add(search);
          return search;
        },
        (_, action) -> {
          timers.add(action);
          return () -> false;
        });
    room = ServerRef.of(nodes.a(), new Via(table, NAME));
  }

  @Test
  void a_call_that_finds_its_name_waits_behind_one_that_did_not() throws Exception {
    var first = room.ask(Count::new);
    table.register(NAME, counter());
    var second = room.ask(Count::new);
    searches.take().complete(table.owner);

    assertReply(first, 0);
    assertReply(second, 1);
    assertThat(searches).isEmpty();
  }

  @Test
  void a_cast_sends_the_waiting_calls_first() throws Exception {
    var first = room.ask(Count::new);
    table.register(NAME, counter());
    room.cast("hello");
    searches.take().complete(Optional.empty());

    assertReply(first, 0);
    assertReply(room.ask(Count::new), 2);
  }

  /** A virtual thread that spins can keep the sending thread from its carrier. */
  @Test
  void an_interrupted_sender_parks_while_another_thread_sends_its_call() throws Exception {
    var isSending = new CompletableFuture<Void>();
    var maySend = new CompletableFuture<Void>();
    Pid owner = counter();
    nodes.beforeEachSignal(
        () -> {
          isSending.complete(null);
          maySend.join();
        });
    var isStillInterrupted =
        new FutureTask<>(
            () -> {
              var _ = room.ask(Count::new);
              table.register(NAME, owner);
              var search = searches.take();
              Thread.ofPlatform().start(() -> search.complete(table.owner));
              isSending.join();
              Thread.currentThread().interrupt();
              room.cast("hello");
              return Thread.interrupted();
            });
    Thread sender = Thread.startVirtualThread(isStillInterrupted);
    try {
      isSending.get();
      eventually("the sender parks", () -> sender.getState() == Thread.State.TIMED_WAITING);
    } finally {
      maySend.complete(null);
    }

    assertThat(isStillInterrupted.get()).isTrue();
    assertReply(room.ask(Count::new), 2);
  }

  @Test
  void calls_to_an_exited_owner_reach_the_next_in_order() throws Exception {
    table.register(NAME, exited());
    var first = room.ask(Count::new);
    var second = room.ask(Count::new);
    table.register(NAME, counter());
    var third = room.ask(Count::new);
    while (third.poll().isEmpty()) {
      Optional.ofNullable(searches.poll(1, TimeUnit.MILLISECONDS))
          .ifPresent(search -> search.complete(table.owner));
    }

    assertReply(first, 0);
    assertReply(second, 1);
    assertReply(third, 2);
  }

  @Test
  void a_former_owner_that_does_not_reply_holds_later_calls_only_until_a_timer() throws Exception {
    table.register(NAME, nodes.b().spawn(self -> self.receive(String.class)));
    var deferred = room.ask(Count::new);
    table.register(NAME, counter());
    var held = room.ask(Count::new);
    assertThat(CompletableFuture.supplyAsync(() -> room.call(Count::new)).get()).isZero();
    timers.take().run();

    assertReply(held, 1);
    deferred.cancel();
  }

  @Test
  void a_search_without_a_result_fails_the_call() throws Exception {
    var unknown = room.ask(Count::new);
    searches.take().complete(Optional.empty());
    assertThat(failureOf(unknown)).isEqualTo(new CallFailure.NoSuchName(NAME));

    Pid exited = exited();
    table.register(NAME, exited);
    var late = room.ask(Count::new);
    searches.take().complete(Optional.empty());
    assertThat(failureOf(late))
        .isEqualTo(new CallFailure.ServerDown(exited, ExitReason.noProcess()));
  }

  @Test
  void the_waiting_calls_of_a_sender_are_limited() {
    var waiting = Stream.generate(() -> room.ask(Count::new)).limit(65_536).toList();

    assertThat(failureOf(room.ask(Count::new))).isInstanceOf(CallFailure.NotSent.class);
    assertThat(waiting.getLast().poll()).isEmpty();
    waiting.forEach(PendingReply::cancel);
  }

  @Test
  void a_monitor_searches_if_the_table_has_no_owner_or_an_exited_one() throws Exception {
    for (var shown : List.of(Optional.<Pid>empty(), Optional.of(exited()))) {
      table.owner = shown;
      Pid owner = counter();
      var reason = monitor((_, _) -> {});
      nextSearch().complete(Optional.of(owner));
      nodes.b().exit(owner, BOOM);

      assertThat(reason.next()).isEqualTo(BOOM);
    }
  }

  @Test
  void a_monitor_searches_only_once() throws Exception {
    for (var found : List.of(Optional.<Pid>empty(), Optional.of(exited()))) {
      var reason = monitor((_, _) -> {});
      nextSearch().complete(found);

      assertThat(reason.next()).isEqualTo(ExitReason.noProcess());
    }
  }

  @Test
  void an_exit_with_no_process_is_no_miss() {
    table.register(NAME, counter());
    var reason = monitor((_, _) -> {});
    nodes.b().exit(table.owner.orElseThrow(), ExitReason.noProcess());

    assertThat(searches).isEmpty();
    assertThat(reason.next()).isEqualTo(ExitReason.noProcess());
  }

  @Test
  void a_monitor_that_is_removed_during_its_search_watches_nothing() throws Exception {
    Pid owner = counter();
    var reason = monitor((self, ref) -> assertThat(self.demonitor(ref)).isTrue());
    nextSearch().complete(Optional.of(owner));

    assertThat(nodes.b().info(owner).orElseThrow().watchers()).isZero();
    assertThat(reason.all()).isEmpty();
  }

  @Test
  void later_signals_by_name_do_not_overtake_a_monitor_that_searches() {
    List<Runnable> signals =
        List.of(
            () -> room.cast("end"), () -> room.ask(Count::new), () -> room.stop(BOOM, DEADLINE));
    for (Runnable signal : signals) {
      for (var system : List.of(nodes.a(), nodes.b())) {
        table.owner = Optional.empty();
        Pid owner =
            system.spawn(
                self -> {
                  self.receive();
                  self.exit(BOOM);
                });
        var reason =
            monitor(
                (_, _) -> {
                  table.register(NAME, owner);
                  signal.run();
                });

        assertThat(reason.next()).isEqualTo(BOOM);
      }
    }
  }

  @Test
  void a_stop_searches_if_the_table_has_no_owner_or_an_exited_one() throws Exception {
    for (var shown : List.of(Optional.<Pid>empty(), Optional.of(exited()))) {
      table.owner = shown;
      var ended = CompletableFuture.supplyAsync(() -> room.stop(BOOM, DEADLINE));
      nextSearch().complete(Optional.of(counter()));

      assertThat(ended.get()).contains(BOOM);
    }
  }

  private CompletableFuture<Optional<Pid>> nextSearch() throws InterruptedException {
    return Objects.requireNonNull(
        searches.poll(DEADLINE.toSeconds(), TimeUnit.SECONDS), "a search");
  }

  /** Returns when a new process has monitored the room, and has run {@code then}. */
  private Probe<ExitReason> monitor(BiConsumer<ProcessContext, Ref> then) {
    var ready = new Probe<Boolean>();
    var reason = new Probe<ExitReason>();
    nodes
        .a()
        .spawn(
            self -> {
              then.accept(self, room.monitor(self));
              ready.put(true);
              reason.put(self.receive(Signal.Down.class).reason());
            });
    ready.next();
    return reason;
  }

  /** Replies with the number of earlier messages. */
  private Pid counter() {
    return nodes
        .b()
        .spawn(
            self -> {
              for (int earlier = 0; ; earlier++) {
                if (self.receive() instanceof Count(var reply)) {
                  reply.reply(earlier);
                }
              }
            });
  }

  private Pid exited() {
    Pid pid = nodes.b().spawn(_ -> {});
    nodes.b().awaitExit(pid, DEADLINE);
    return pid;
  }

  private static void assertReply(PendingReply<Integer> reply, int expected) {
    assertThat(reply.await(DEADLINE)).isEqualTo(new CallResult.Replied<>(expected));
  }

  private static CallFailure failureOf(PendingReply<Integer> reply) {
    return ((CallResult.Failed<Integer>) reply.await(DEADLINE)).failure();
  }
}
