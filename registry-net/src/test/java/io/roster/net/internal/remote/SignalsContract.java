package io.roster.net.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.internal.remote.TestMessages.EchoMessage;
import io.roster.net.internal.remote.TestMessages.EchoServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The guarantees of signals, both within a node and between nodes. */
interface SignalsContract {

  Duration TIMEOUT = Duration.ofSeconds(20);

  /** The node of the senders. */
  ProcessSystem here();

  /** The node of the receivers, which may be the same. */
  ProcessSystem there();

  /** Runs {@code body} in a process on {@link #here} and returns its result. */
  private <T> T inProcess(Body<T> body) throws Exception {
    var result = new CompletableFuture<T>();
    here()
        .spawn(
            self -> {
              try {
                result.complete(body.run(self));
              } catch (Throwable e) {
                result.completeExceptionally(e);
              }
            });
    return result.get(TIMEOUT.toSeconds() + 5, TimeUnit.SECONDS);
  }

  @FunctionalInterface
  interface Body<T> {
    T run(ProcessContext self) throws Exception;
  }

  private ServerRef<EchoMessage> echo() {
    var started = there().start(new EchoServer());
    return ServerRef.of(here(), started.pid().orElseThrow());
  }

  private Pid sleeper() {
    return there().spawn(self -> self.receive(String.class));
  }

  private Pid dead() {
    Pid pid = there().spawn(_ -> {});
    there().stop(pid, ExitReason.shutdown(), TIMEOUT);
    return pid;
  }

  private <T> T next(ProcessContext self, Class<T> type) {
    return self.receive(type, TIMEOUT)
        .orElseThrow(() -> new AssertionError("expected " + type + ", got nothing"));
  }

  @Test
  default void a_call_is_answered() {
    CallResult<String> result =
        echo().<String>call(to -> new EchoMessage.Say("hello", to), TIMEOUT);

    assertThat(result).isEqualTo(new CallResult.Replied<>("hello"));
  }

  @Test
  default void casts_of_one_sender_keep_their_order() {
    var server = echo();

    IntStream.range(0, 5000).forEach(n -> server.cast(new EchoMessage.Note(n)));

    assertThat(server.call(EchoMessage.Notes::new, TIMEOUT).orElseThrow())
        .isEqualTo(IntStream.range(0, 5000).boxed().toList());
  }

  @Test
  default void a_call_by_name_and_node_is_answered() {
    there().start(new EchoServer(), StartOptions.named("echo"));
    ServerRef<EchoMessage> server =
        ServerRef.of(here(), new Named(new ProcessName("echo"), there().node().name()));

    assertThat(server.<String>call(to -> new EchoMessage.Say("hello", to), TIMEOUT))
        .isEqualTo(new CallResult.Replied<>("hello"));
  }

  @Test
  default void a_call_to_an_unknown_name_fails_with_no_such_name() {
    var name = new ProcessName("nobody");
    ServerRef<EchoMessage> server = ServerRef.of(here(), new Named(name, there().node().name()));

    assertThat(server.<String>call(to -> new EchoMessage.Say("hello", to), TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(name)));
  }

  @Test
  default void a_call_to_an_exited_process_fails_with_no_process() {
    Pid pid = dead();
    ServerRef<EchoMessage> server = ServerRef.of(here(), pid);

    assertThat(server.<String>call(to -> new EchoMessage.Say("hello", to), TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.ServerDown(pid, ExitReason.noProcess())));
  }

  @Test
  default void a_crash_during_a_call_fails_it_with_the_reason() {
    CallResult<String> result =
        echo().<String>call(to -> new EchoMessage.Crash("out of luck", to), TIMEOUT);

    assertThat(result.toString()).contains("ServerDown").contains("out of luck");
  }

  @Test
  default void a_call_to_an_unknown_node_fails_at_once() {
    var nowhere = new NodeName("nowhere");
    ServerRef<EchoMessage> server = ServerRef.of(here(), new Pid(new NodeId(nowhere, 1), 1));

    assertThat(server.<String>call(to -> new EchoMessage.Say("hello", to), TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.ConnectionLost(nowhere)));
    assertThat(server.cast(new EchoMessage.Note(1)))
        .isEqualTo(new SendResult.ConnectionLost(nowhere));
  }

  @Test
  default void a_late_answer_is_dropped() throws Exception {
    var server = echo();

    Object left =
        inProcess(
            self -> {
              var late = server.ask(EchoMessage.Keep::new);
              // The reply to a later call shows that the server has received the first.
              server.<String>call(to -> new EchoMessage.Say("", to), TIMEOUT);
              assertThat(late.await(Duration.ofMillis(1))).isInstanceOf(CallResult.Failed.class);
              server.<Boolean>call(to -> new EchoMessage.AnswerKept("too late", to), TIMEOUT);
              self.send(self.pid(), "end");
              return self.receive();
            });

    assertThat(left).isEqualTo("end");
  }

  @Test
  default void a_stop_by_pid_or_by_name_runs_terminate_and_reports_the_reason() {
    var reasons = List.of(ExitReason.normal(), new ExitReason.Shutdown("enough"));
    for (ExitReason reason : reasons) {
      for (boolean byName : List.of(true, false)) {
        // A stop by name that comes late must not find the next server.
        var name = new ProcessName("stopped " + byName + reason);
        Pid pid =
            there()
                .start(new EchoServer(), StartOptions.DEFAULT.withName(name))
                .pid()
                .orElseThrow();
        ServerRef<EchoMessage> server =
            byName
                ? ServerRef.of(here(), new Named(name, there().node().name()))
                : ServerRef.of(here(), pid);
        var kept = server.ask(EchoMessage.Keep::new);

        assertThat(server.stop(reason, TIMEOUT)).contains(reason);

        assertThat(kept.await(TIMEOUT)).isEqualTo(new CallResult.Replied<>("terminated"));
        assertThat(server.stop(reason, TIMEOUT)).contains(ExitReason.noProcess());
      }
    }
  }

  @Test
  default void a_monitor_of_an_exited_process_fires_immediately() throws Exception {
    Pid pid = dead();

    Signal.Down down =
        inProcess(
            self -> {
              self.monitor(pid);
              return next(self, Signal.Down.class);
            });

    assertThat(down.object()).isEqualTo(pid);
    assertThat(down.reason()).isEqualTo(ExitReason.noProcess());
  }

  @Test
  default void two_monitors_fire_twice_and_two_links_once() throws Exception {
    Pid pid = sleeper();

    List<Object> received =
        inProcess(
            self -> {
              self.trapExits(true);
              var first = self.monitor(pid);
              var second = self.monitor(pid);
              self.link(pid);
              self.link(pid);
              self.send(pid, "enough");
              var downs =
                  List.of(next(self, Signal.Down.class).ref(), next(self, Signal.Down.class).ref());
              assertThat(downs).containsExactlyInAnyOrder(first, second);
              var exit = next(self, Signal.Exit.class);
              self.send(self.pid(), "end");
              return List.of(exit, self.receive());
            });

    assertThat(received).containsExactly(new Signal.Exit(pid, ExitReason.normal(), true), "end");
  }

  @Test
  default void demonitor_tells_whether_a_down_will_come() throws Exception {
    Pid pid = sleeper();
    Pid gone = dead();

    List<Object> received =
        inProcess(
            self -> {
              var active = self.monitor(pid);
              boolean was = self.demonitor(active);
              var fired = self.monitor(gone);
              self.receive(m -> m instanceof Signal.Down, TIMEOUT);
              boolean wasNot = self.demonitor(fired);
              self.send(pid, "enough");
              var marker = self.monitor(pid);
              Signal.Down down = next(self, Signal.Down.class);
              return List.of(was, wasNot, down.ref().equals(marker));
            });

    assertThat(received).containsExactly(true, false, true);
  }

  @Test
  default void a_link_to_an_exited_process_fires_with_no_process() throws Exception {
    Pid pid = dead();

    Signal.Exit exit =
        inProcess(
            self -> {
              self.trapExits(true);
              self.link(pid);
              return next(self, Signal.Exit.class);
            });

    assertThat(exit.from()).isEqualTo(pid);
    assertThat(exit.reason()).isEqualTo(ExitReason.noProcess());
  }

  @Test
  default void kill_cannot_be_trapped_and_links_receive_killed() throws Exception {
    Pid victim =
        there()
            .spawn(
                self -> {
                  self.trapExits(true);
                  self.receive(String.class);
                });

    Signal.Exit exit =
        inProcess(
            self -> {
              self.trapExits(true);
              self.link(victim);
              self.exit(victim, ExitReason.killed());
              return next(self, Signal.Exit.class);
            });

    assertThat(exit).isEqualTo(new Signal.Exit(victim, ExitReason.killed(), true));
  }

  @Test
  default void an_untrapped_link_ends_both() throws Exception {
    Pid victim =
        there()
            .spawn(
                self -> {
                  self.receive(String.class);
                  self.exit(new ExitReason.Crashed("together"));
                });

    Signal.Down down =
        inProcess(
            self -> {
              self.spawnMonitor(
                  other -> {
                    other.link(victim);
                    other.send(victim, "go");
                    other.receive(String.class);
                  });
              return next(self, Signal.Down.class);
            });

    assertThat(down.reason()).isEqualTo(new ExitReason.Crashed("together"));
  }

  @Test
  default void a_crash_keeps_its_typed_detail() throws Exception {
    Pid pid = there().spawn(self -> self.receive(String.class));

    Signal.Down down =
        inProcess(
            self -> {
              self.monitor(pid);
              self.exit(pid, new ExitReason.Crashed("typed", new EchoMessage.Note(7)));
              return next(self, Signal.Down.class);
            });

    assertThat(down.reason()).isEqualTo(new ExitReason.Crashed("typed", new EchoMessage.Note(7)));
  }

  @Test
  default void a_crash_whose_detail_cannot_be_encoded_keeps_its_summary() throws Exception {
    Pid pid = there().spawn(self -> self.receive(String.class));

    Signal.Down down =
        inProcess(
            self -> {
              self.monitor(pid);
              self.exit(pid, new ExitReason.Crashed("untyped", new Object()));
              return next(self, Signal.Down.class);
            });

    assertThat(down.reason())
        .isInstanceOfSatisfying(
            ExitReason.Crashed.class, crash -> assertThat(crash.summary()).isEqualTo("untyped"));
  }

  @Test
  default void an_unlinked_process_survives() throws Exception {
    Pid pid = sleeper();

    ExitReason reason =
        inProcess(
            self -> {
              self.link(pid);
              self.unlink(pid);
              var monitor = self.monitor(pid);
              self.exit(pid, new ExitReason.Crashed("alone"));
              Signal.Down down = next(self, Signal.Down.class);
              assertThat(down.ref()).isEqualTo(monitor);
              return down.reason();
            });

    assertThat(reason).isEqualTo(new ExitReason.Crashed("alone"));
  }

  @Test
  default void a_message_comes_before_the_exit_signal_sent_after_it() throws Exception {
    var received = new CompletableFuture<Object>();
    var traps = new CountDownLatch(1);
    Pid pid =
        there()
            .spawn(
                self -> {
                  self.trapExits(true);
                  traps.countDown();
                  received.complete(
                      List.of(self.receive(), next(self, Signal.Exit.class).reason()));
                });

    ProcessBody sender =
        self -> {
          self.send(pid, "first");
          self.exit(pid, new ExitReason.Shutdown("second"));
        };
    traps.await();
    here().spawn(sender);

    assertThat(received.get(20, TimeUnit.SECONDS))
        .isEqualTo(List.of("first", new ExitReason.Shutdown("second")));
  }

  @Test
  default void a_reason_of_4096_characters_arrives_whole() throws Exception {
    Pid pid = sleeper();
    var large = new ExitReason.Crashed("x".repeat(4_096));

    Signal.Down down =
        inProcess(
            self -> {
              self.monitor(pid);
              self.exit(pid, large);
              return next(self, Signal.Down.class);
            });

    assertThat(down.reason()).isEqualTo(large);
  }

  @Test
  default void a_monitor_by_name_reports_the_name() throws Exception {
    var name = new ProcessName("watched");
    Pid pid =
        there()
            .spawn(
                self -> {
                  self.register(name);
                  self.receive(String.class);
                });
    var named = new Named(name, there().node().name());
    await().until(() -> there().whereis(name).isPresent());

    Signal.Down down =
        inProcess(
            self -> {
              self.monitor(named);
              self.send(pid, "enough");
              return next(self, Signal.Down.class);
            });

    assertThat(down.object()).isEqualTo(named);
    assertThat(down.reason()).isEqualTo(ExitReason.normal());
  }

  @Test
  default void a_monitor_by_name_follows_a_process_that_moves() throws Exception {
    var name = new ProcessName("moving");
    Pid old = sleeper();
    Pid next = here().spawn(ProcessContext::receive);
    there().names().register(name, old);
    var named = new Named(name, there().node().name());

    List<Signal.Down> received =
        inProcess(
            self -> {
              self.monitor(named);
              self.monitor(old);
              await().until(() -> there().info(old).orElseThrow().watchers() == 2);
              there().exit(old, new ExitReason.Moved(next));
              Signal.Down moved = next(self, Signal.Down.class);
              self.exit(next, ExitReason.shutdown());
              return List.of(moved, next(self, Signal.Down.class));
            });

    assertThat(received)
        .extracting(Signal.Down::object, Signal.Down::reason)
        .containsExactly(
            tuple(old, new ExitReason.Moved(next)), tuple(named, ExitReason.shutdown()));
  }

  @Test
  default void a_single_use_alias_accepts_one_message() throws Exception {
    List<Object> received =
        inProcess(
            self -> {
              var alias = self.aliasForOne();
              Pid answerer =
                  there()
                      .spawn(
                          other -> {
                            other.receive(String.class);
                            other.send(alias, "one");
                            other.send(alias, "two");
                            other.send(self.pid(), "end");
                          });
              self.send(answerer, "go");
              return List.of(self.receive(), self.receive());
            });

    assertThat(received).containsExactly("one", "end");
  }

  @Test
  default void calls_leak_no_aliases_or_monitors() throws Exception {
    var server = echo();
    server.<String>call(to -> new EchoMessage.Say("hello", to), TIMEOUT).orElseThrow();
    server.call(EchoMessage.Keep::new, Duration.ofMillis(20));

    await()
        .untilAsserted(
            () -> {
              assertThat(here().stats().aliases()).isZero();
              assertThat(here().stats().remoteRelations()).isZero();
              assertThat(there().stats().remoteRelations()).isZero();
            });
  }
}
