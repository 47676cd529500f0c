package io.roster.junit.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.core.supervisor.SupervisorRef;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/applications/processes.md}. */
class ProcessesGuideTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @AutoClose private final ProcessSystem system = ProcessSystem.local("test");

  @Test
  void a_plain_process_replies() {
    // @start region=plain
    record Greet(String who, ReplyTo<String> reply) {}

    Pid pid =
        system.spawn(
            self -> {
              while (true) {
                Greet greet = self.receive(Greet.class);
                greet.reply().reply("Hello, " + greet.who());
              }
            });

    ServerRef<Greet> greeter = ServerRef.of(system, pid);
    String text = greeter.call(reply -> new Greet("Ada", reply)); // "Hello, Ada"
    // @end

    assertThat(text).isEqualTo("Hello, Ada");
  }

  // @start region=server
  record Counter() implements GenServer<Long, Counter.Message> {
    sealed interface Message {}

    record Add(long amount) implements Message {}

    record Total(ReplyTo<Long> reply) implements Message {}

    @Override
    public Init<Long> init(ProcessContext self) {
      return Init.ok(0L);
    }

    @Override
    public Next<Long> handle(Message message, Long total) {
      return switch (message) {
        case Add(long amount) -> Next.proceed(total + amount);
        case Total(ReplyTo<Long> reply) -> {
          reply.reply(total);
          yield Next.proceed(total);
        }
      };
    }
  }

  // @end

  @Test
  void a_server_keeps_its_state() {
    // @start region=use
    ServerRef<Counter.Message> counter = system.start(new Counter());
    counter.cast(new Counter.Add(3));
    long total = counter.call(Counter.Total::new); // 3
    // @end
    assertThat(total).isEqualTo(3);
    assertThat(counter.stop(ExitReason.normal(), TIMEOUT)).contains(ExitReason.normal());

    // @start region=result
    CallResult<Long> result = counter.call(Counter.Total::new, Duration.ofSeconds(30));
    String text =
        switch (result) {
          case CallResult.Replied(Long value) -> "the total is " + value;
          case CallResult.Failed(var failure) when failure.certainlyNotRun() -> "safe to repeat";
          case CallResult.Failed(var failure) -> "may have run: " + failure;
        };
    // @end
    assertThat(text).isEqualTo("safe to repeat");
  }

  @Test
  void a_monitor_reports_an_exit() {
    // @start region=monitor
    var seen = new CompletableFuture<ExitReason>();
    system.spawn(
        self -> {
          Pid other = self.spawn(child -> child.receive(String.class));
          self.monitor(other);
          self.send(other, "stop");
          Signal.Down down = self.receive(Signal.Down.class);
          seen.complete(down.reason()); // Normal, because the other process has returned
        });
    // @end

    assertThat(seen).succeedsWithin(TIMEOUT).isEqualTo(ExitReason.normal());
  }

  @Test
  void a_process_that_traps_exits_survives_its_link() {
    // @start region=link
    var seen = new CompletableFuture<ExitReason>();
    system.spawn(
        self -> {
          self.trapExits(true); // without this line, the crash below would end this process too
          self.spawnLink(
              child -> {
                throw new IllegalStateException("out of paper");
              });
          Signal.Exit exit = self.receive(Signal.Exit.class);
          seen.complete(exit.reason()); // Crashed
        });
    // @end

    assertThat(seen).succeedsWithin(TIMEOUT).isInstanceOf(ExitReason.Crashed.class);
  }

  @Test
  void a_supervisor_restarts_its_child_with_a_new_state() {
    // @start region=supervisor
    ChildSpec child = ChildSpec.worker("visits", Counter::new).named("visits");
    SupervisorRef supervisor = system.start(Supervisor.oneForOne(child));

    ServerRef<Counter.Message> visits = ServerRef.of(system, "visits");
    visits.cast(new Counter.Add(1));
    // @end
    Pid first = visits.pid().orElseThrow();

    system.exit(first, ExitReason.killed());

    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> visits.pid().filter(pid -> !pid.equals(first)).isPresent());
    assertThat(visits.<Long>call(Counter.Total::new, TIMEOUT).orElseThrow()).isZero();
    assertThat(supervisor.children()).hasSize(1);
  }

  // @start region=singleton
  static void startSingleton(RosterNode node) {
    ChildSpec child =
        ChildSpec.worker("visits", Counter::new).named(node.names().via("visits")).standingBy();
    node.system().start(Supervisor.oneForOne(child));
  }

  static long visits(RosterNode node) {
    ServerRef<Counter.Message> visits = node.names().ref("visits");
    return visits.call(Counter.Total::new);
  }

  // @end

  @ModeTest
  void all_nodes_call_one_singleton(Mode mode) {
    try (var cluster = mode.start(3, types -> types.message("counter", Counter.Message.class))) {
      cluster.nodes().forEach(ProcessesGuideTest::startSingleton);
      cluster.node("a").names().ref("visits").cast(new Counter.Add(2));
      cluster.settle();

      assertThat(cluster.nodes()).map(ProcessesGuideTest::visits).containsExactly(2L, 2L, 2L);
    }
  }
}
