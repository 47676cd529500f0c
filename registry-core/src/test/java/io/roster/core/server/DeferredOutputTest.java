package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import io.roster.core.support.TwoNodes;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Output that passes through an executor, which delays or drops it. */
@Timeout(60)
class DeferredOutputTest {

  private static final Duration LONG = LocalNode.DEADLINE;
  private static final ExitReason BOOM = new ExitReason.Crashed("boom");

  @RegisterExtension final LocalNode node = new LocalNode();
  @RegisterExtension final TwoNodes nodes = new TwoNodes();

  private final Probe<Object> seen = new Probe<>();
  private final List<Runnable> held = new ArrayList<>();

  interface Sending extends BiConsumer<ProcessContext, Pid> {}

  static Stream<Arguments> kinds() {
    return Stream.of(
        kind("message", (self, to) -> self.send(to, "hello")),
        kind("message of the system", (self, to) -> self.system().send(to, "hello")),
        kind("cast", (self, to) -> ServerRef.of(self.system(), to).cast("hello")),
        kind("exit signal", (self, to) -> self.exit(to, BOOM)),
        kind("exit signal of the system", (self, to) -> self.system().exit(to, BOOM)),
        kind("timer", (self, to) -> self.sendAfter(Duration.ZERO, to, "hello")),
        kind(
            "link",
            (self, to) -> {
              self.link(to);
              self.exit(to, BOOM);
            }));
  }

  private static Arguments kind(String name, Sending sending) {
    return Arguments.of(name, sending);
  }

  private void release() {
    held.forEach(Runnable::run);
    held.clear();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("kinds")
  void held_output_is_sent_when_released(String kind, Sending sending) {
    Pid other = node.trapping(seen);
    node.inProcess(
        self -> {
          self.sendThrough(held::add);

          sending.accept(self, other);

          node.system().guarded("others", () -> node.system().send(other, "later"));
          assertThat(seen.next()).isEqualTo("later");
          release();
          assertThat(seen.next()).isIn("hello", new Signal.Exit(self.pid(), BOOM, false));
        });
  }

  @Test
  void output_keeps_its_order_and_sender_after_the_process_exits() {
    Pid other = node.trapping(seen);
    var pid = new Probe<Pid>();
    node.inProcess(
        self -> {
          pid.put(self.pid());
          self.sendThrough(held::add);
          self.send(other, 1);
          self.exit(other, BOOM);
          self.link(other);
          self.send(other, 2);
        });
    Pid ended = pid.next();
    assertThat(node.system().awaitExit(ended, LONG)).isPresent();

    release();

    assertThat(seen.next(4))
        .containsExactly(
            1,
            new Signal.Exit(ended, BOOM, false),
            new Signal.Exit(ended, ExitReason.normal(), true),
            2);
  }

  @Test
  void a_held_unlink_takes_effect_when_released() {
    Pid other = node.trapping(seen);
    node.inProcess(
        self -> {
          self.link(other);
          self.sendThrough(held::add);

          self.unlink(other);

          assertThat(node.system().info(other).orElseThrow().links()).containsExactly(self.pid());
          release();
          assertThat(node.system().info(other).orElseThrow().links()).isEmpty();
        });
  }

  @Test
  void unreleased_output_is_never_sent() {
    Pid other = node.trapping(seen);
    node.inProcess(
        self -> {
          self.sendThrough(held::add);
          kinds().forEach(kind -> ((Sending) kind.get()[1]).accept(self, other));
          held.clear();

          self.sendThrough(Runnable::run);
          self.send(other, "at once");

          assertThat(seen.next()).isEqualTo("at once");
        });
  }

  @Test
  void a_held_timer_starts_when_released_and_can_be_cancelled_until_then() {
    Pid other = node.trapping(seen);
    node.inProcess(
        self -> {
          self.sendThrough(held::add);
          Scheduled cancelled = self.sendAfter(Duration.ofHours(1), other, "never");
          Scheduled armed = self.sendAfter(Duration.ofHours(1), other, "later");
          assertThat(armed.remaining()).isEmpty();

          assertThat(cancelled.cancel()).isTrue();
          release();

          assertThat(cancelled.remaining()).isEmpty();
          assertThat(armed.remaining()).isPresent();
          assertThat(armed.cancel()).isTrue();
        });
  }

  @Test
  void calls_monitors_names_and_messages_to_itself_are_not_held_back() {
    Pid other = node.forever();
    ServerRef<Counter.Message> counter = node.system().start(new Counter());
    node.inProcess(
        self -> {
          self.sendThrough(held::add);
          var name = new ProcessName("me");

          self.register(name);
          Ref monitor = self.monitor(other);
          self.send(self.pid(), "by pid");
          self.send(self.alias(), "by alias");
          ServerRef.of(self.system(), "me").cast("by name");
          self.sendAfter(Duration.ZERO, self.pid(), "by timer");

          assertThat(counter.call(Counter.Get::new, LONG).orElseThrow()).isZero();
          assertThat(List.of(self.receive(), self.receive(), self.receive(), self.receive()))
              .containsExactly("by pid", "by alias", "by name", "by timer");
          assertThat(self.demonitor(monitor)).isTrue();
          assertThat(held).isEmpty();
        });
  }

  /** A counter whose output the test holds back. */
  private static final class Holding implements GenServer<Long, Counter.Message> {

    private final Probe<Runnable> output;
    private final Counter counter = new Counter();

    private Holding(Probe<Runnable> output) {
      this.output = output;
    }

    @Override
    public Init<Long> init(ProcessContext self) {
      self.sendThrough(output::put);
      return counter.init(self);
    }

    @Override
    public Next<Long> handle(Counter.Message message, Long count) {
      return counter.handle(message, count);
    }
  }

  @Test
  void a_request_stays_pending_until_its_reply_is_released() {
    var output = new Probe<Runnable>();
    ServerRef<Counter.Message> counter = node.system().start(new Holding(output));

    PendingReply<Long> reply = counter.ask(Counter.Get::new);
    Runnable answer = output.next();

    assertThat(reply.poll()).isEmpty();
    answer.run();
    assertThat(reply.await(LONG).orElseThrow()).isZero();
  }

  @Test
  void a_request_with_a_held_reply_fails_when_the_server_exits() {
    var output = new Probe<Runnable>();
    ServerRef<Counter.Message> counter = node.system().start(new Holding(output));
    PendingReply<Long> reply = counter.ask(Counter.Get::new);
    Runnable answer = output.next();
    Pid pid = counter.pid().orElseThrow();

    node.system().exit(pid, BOOM);

    assertThat(reply.await(LONG))
        .isEqualTo(CallResult.failed(new CallFailure.ServerDown(pid, BOOM)));
    answer.run();
  }

  @Test
  void a_held_reply_does_not_extend_the_timeout() {
    var output = new Probe<Runnable>();
    ServerRef<Counter.Message> counter = node.system().start(new Holding(output));
    var soon = Duration.ofMillis(20);

    // A call with this time limit could expire before the server handles it.
    var reply = counter.ask(Counter.Get::new);
    Runnable answer = output.next();

    assertThat(reply.await(soon)).isEqualTo(CallResult.failed(new CallFailure.TimedOut(soon)));

    answer.run();
  }

  @Test
  void answers_and_links_to_another_node_are_held_back_too() {
    var alias = new Probe<Alias>();
    Pid far =
        nodes
            .b()
            .spawn(
                self -> {
                  self.trapExits(true);
                  alias.put(self.alias());
                  while (true) {
                    seen.put(self.receive());
                  }
                });
    var output = new Probe<Runnable>();
    ServerRef<Counter.Message> counter = nodes.a().start(new Holding(output));

    counter.cast(new Counter.Get(ReplyTo.of(nodes.a(), alias.next())));
    Runnable answer = output.next();
    Pid ended =
        nodes
            .a()
            .spawn(
                self -> {
                  self.sendThrough(output::put);
                  self.link(far);
                  self.exit(BOOM);
                });
    assertThat(nodes.a().awaitExit(ended, LONG)).isPresent();
    output.next().run();
    answer.run();

    assertThat(seen.next(2)).containsExactly(new Signal.Exit(ended, BOOM, true), 0L);
  }
}
