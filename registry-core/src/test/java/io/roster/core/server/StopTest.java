package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import io.roster.core.support.TwoNodes;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Stopping local and remote servers. */
@Timeout(60)
class StopTest {

  private static final Duration LONG = LocalNode.DEADLINE;
  private static final ProcessName NAME = new ProcessName("tape");

  @RegisterExtension final TwoNodes nodes = new TwoNodes();

  private Pid startOnB(Tape tape) {
    return nodes.b().start(tape, StartOptions.named("tape")).pid().orElseThrow();
  }

  /** The server on B by its pid, by its name on B, and by a registry that knows it. */
  private Stream<ServerRef<Tape.Message>> refs(ProcessSystem from, Pid pid) {
    return Stream.of(
        ServerRef.of(from, pid),
        ServerRef.of(from, new Named(NAME, new NodeName("b"))),
        ServerRef.of(from, new Via(nodes.b().names(), NAME)));
  }

  static Stream<ExitReason> reasons() {
    return Stream.of(
        ExitReason.normal(), ExitReason.shutdown(), new ExitReason.Crashed("out of paper"));
  }

  @ParameterizedTest
  @MethodSource("reasons")
  void a_local_or_remote_server_runs_terminate_and_exits_with_the_reason(ExitReason reason) {
    for (ProcessSystem from : List.of(nodes.a(), nodes.b())) {
      for (int way = 0; way < 3; way++) {
        var tape = new Tape();
        Pid pid = startOnB(tape);
        ServerRef<Tape.Message> server = refs(from, pid).toList().get(way);

        assertThat(server.stop(reason, LONG))
            .as("%s from %s", server, from.node())
            .contains(reason);

        assertThat(tape.signals().next()).isEqualTo(reason);
        assertThat(nodes.b().whereis(NAME)).isEmpty();
      }
    }
  }

  @Test
  void a_remote_server_handles_earlier_messages_before_it_stops() {
    var tape = new Tape();
    ServerRef<Tape.Message> server = ServerRef.of(nodes.a(), startOnB(tape));
    nodes.b().suspend(server.pid().orElseThrow());
    var read = server.ask(Tape.Keep::new);

    assertThat(server.stop(ExitReason.normal(), Duration.ZERO)).isEmpty();
    nodes.b().resume(server.pid().orElseThrow());

    assertThat(tape.signals().next()).isEqualTo(ExitReason.normal());
    assertThat(tape.kept().isEmpty()).isFalse();
    read.cancel();
  }

  @Test
  void stop_follows_a_moved_server() {
    for (ProcessSystem from : List.of(nodes.a(), nodes.b())) {
      var moved = new Tape();
      Pid there = nodes.a().start(moved).pid().orElseThrow();
      Pid before = startOnB(new Tape());
      nodes.b().exit(before, new ExitReason.Moved(there));

      assertThat(ServerRef.of(from, before).stop(ExitReason.normal(), LONG))
          .contains(ExitReason.normal());

      assertThat(moved.signals().next()).isEqualTo(ExitReason.normal());
      assertThat(nodes.a().isAlive(there)).isFalse();
    }
  }

  @Test
  void stopping_a_missing_server_returns_no_process() {
    Pid dead = startOnB(new Tape());
    nodes.b().exit(dead, ExitReason.killed());

    for (ProcessSystem from : List.of(nodes.a(), nodes.b())) {
      assertThat(refs(from, dead))
          .allSatisfy(
              server ->
                  assertThat(server.stop(ExitReason.normal(), LONG))
                      .contains(ExitReason.noProcess()));
    }
  }

  @Test
  void stopping_an_unreachable_server_returns_no_connection() {
    Pid pid = startOnB(new Tape());
    nodes.cut();

    assertThat(ServerRef.of(nodes.a(), pid).stop(ExitReason.normal(), LONG))
        .contains(new ExitReason.NoConnection(new NodeName("b")));
    assertThat(nodes.b().isAlive(pid)).isTrue();
  }

  /** Runs {@code code} in a process of B and returns its exception. */
  private Throwable thrownIn(ProcessBody code) {
    var thrown = new Probe<Throwable>();
    nodes
        .b()
        .spawn(
            self -> {
              try {
                code.run(self);
                thrown.put(new AssertionError("it threw nothing"));
              } catch (IllegalStateException e) {
                thrown.put(e);
              }
            });
    return thrown.next();
  }

  @Test
  void a_process_that_would_wait_for_its_own_exit_is_refused_at_once() {
    Consumer<ServerRef<Tape.Message>> stop =
        server -> server.stop(ExitReason.normal(), Duration.ofDays(1));
    for (int i = 0; i < 3; i++) {
      int way = i;
      assertThat(
              thrownIn(
                  self -> {
                    self.register(NAME);
                    stop.accept(refs(nodes.b(), self.pid()).toList().get(way));
                  }))
          .hasMessageStartingWith("expected another process to stop")
          .hasMessageContaining("calling itself");
      LocalNode.eventually("its name is free", () -> nodes.b().whereis(NAME).isEmpty());
    }
  }

  @Test
  void a_server_that_stops_itself_by_its_reference_is_refused_and_continues() {
    ServerRef<Tape.Message> server = nodes.b().start(new Tape());

    CallResult<Boolean> refused =
        server.call(
            replyTo ->
                new Tape.Do<>(
                    reply -> {
                      assertThatThrownBy(() -> server.stop(ExitReason.normal(), LONG))
                          .isInstanceOf(IllegalStateException.class);
                      reply.reply(true);
                      return Next.proceed(List.of());
                    },
                    replyTo),
            LONG);

    assertThat(refused).isEqualTo(new CallResult.Replied<>(true));
    assertThat(server.call(Tape.Read::new, LONG).orElseThrow()).isEmpty();
  }
}
