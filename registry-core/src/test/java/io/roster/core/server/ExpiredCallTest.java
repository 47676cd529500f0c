package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.DynamicSupervisorRef;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server does not handle a call that its caller has given up. */
@Timeout(60)
class ExpiredCallTest {

  private static final Duration LONG = LocalNode.DEADLINE;
  private static final Duration SHORT = Duration.ofMillis(5);

  @RegisterExtension final LocalNode node = new LocalNode();

  private final Tape tape = new Tape();
  private final ServerRef<Tape.Message> server = node.system().start(tape);
  private final Pid pid = server.pid().orElseThrow();

  /** A call that leaves a note in the server's state if it is handled. */
  private static Tape.Message note(ReplyTo<Object> replyTo) {
    return new Tape.Do<>(
        _ -> {
          replyTo.reply(true);
          return Next.proceed(List.of("handled"));
        },
        replyTo);
  }

  private List<Object> handledAfterResume() {
    node.system().resume(pid);
    return server.call(Tape.Read::new, LONG).orElseThrow();
  }

  @Test
  void a_call_that_timed_out_in_the_mailbox_is_dropped() {
    node.system().suspend(pid);

    CallResult<Object> result = server.call(ExpiredCallTest::note, SHORT);

    assertThat(result).isEqualTo(CallResult.failed(new CallFailure.TimedOut(SHORT)));
    assertThat(handledAfterResume()).isEmpty();
  }

  @Test
  void an_asynchronous_call_that_was_cancelled_is_dropped() {
    node.system().suspend(pid);

    server.ask(ExpiredCallTest::note).cancel();

    assertThat(handledAfterResume()).isEmpty();
  }

  @Test
  void an_asynchronous_call_expires_at_its_deadline_and_is_dropped() {
    node.system().suspend(pid);
    var answer = new Probe<CallResult<Object>>();

    server.ask(ExpiredCallTest::note, SHORT).whenDone(answer::put);

    assertThat(answer.next()).isEqualTo(CallResult.failed(new CallFailure.TimedOut(SHORT)));
    assertThat(handledAfterResume()).isEmpty();
  }

  @Test
  void a_multi_call_that_timed_out_is_dropped() {
    node.system().suspend(pid);

    MultiCall.call(List.of(server), ExpiredCallTest::note, SHORT);

    assertThat(handledAfterResume()).isEmpty();
  }

  @Test
  void dropped_calls_are_counted() {
    node.system().suspend(pid);
    MultiCall.call(Collections.nCopies(3, server), ExpiredCallTest::note, SHORT);

    handledAfterResume();

    assertThat(node.system().stats().expiredCalls()).isEqualTo(3);
  }

  @Test
  void a_server_sees_the_deadline_of_the_call_that_it_handles() {
    CallResult<Long> left =
        server.call(
            replyTo ->
                new Tape.Do<>(
                    _ -> {
                      var call = node.system().current().orElseThrow().envelope("");
                      replyTo.reply(call.deadlineNanos() - System.nanoTime());
                      return Next.proceed(List.of());
                    },
                    replyTo),
            LONG);

    assertThat(left.orElseThrow()).isBetween(1L, LONG.toNanos());
  }

  @Test
  void a_server_that_keeps_a_call_sees_whether_its_caller_still_waits() {
    var calls = new Probe<Signal.Message>();
    var answer =
        server.ask(
            replyTo ->
                new Tape.Do<>(
                    _ -> {
                      calls.put(node.system().current().orElseThrow().envelope("kept"));
                      return Next.proceed(List.of());
                    },
                    replyTo));
    Signal.Message call = calls.next();
    assertThat(node.system().dropIfExpired(call)).isFalse();

    answer.cancel();

    assertThat(node.system().dropIfExpired(call)).isTrue();
  }

  @Test
  void a_cast_has_no_deadline() {
    node.system().suspend(pid);
    server.cast(new Tape.Note(1));

    server.call(ExpiredCallTest::note, SHORT);

    assertThat(handledAfterResume()).containsExactly(1);
  }

  @Test
  void a_plain_process_does_not_receive_a_call_that_timed_out() {
    var received = new ArrayList<Object>();
    Pid plain =
        node.system()
            .spawn(
                self -> {
                  received.add(self.receive());
                  self.exit(ExitReason.normal());
                });
    node.system().suspend(plain);
    ServerRef.<Tape.Message>of(node.system(), plain).call(ExpiredCallTest::note, SHORT);
    node.system().send(plain, "cast");

    node.system().resume(plain);
    node.system().awaitExit(plain, LONG);

    assertThat(received).containsExactly("cast");
  }

  @Test
  void a_supervisor_does_not_start_a_child_that_nobody_waits_for() {
    DynamicSupervisorRef supervisor = node.system().start(DynamicSupervisor.create());
    Pid supervising = supervisor.pid().orElseThrow();
    node.system().suspend(supervising);

    supervisor.startChild(ChildSpec.worker("late", Tape::new), SHORT);

    node.system().resume(supervising);
    assertThat(supervisor.counts().specs()).isZero();
  }
}
