package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.TwoNodes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server drops remote calls that have timed out. */
@Timeout(60)
class ExpiredRemoteCallTest {

  private static final Duration LONG = LocalNode.DEADLINE;
  private static final Duration SHORT = Duration.ofMillis(5);

  /** Enough for the server to move meanwhile. */
  private static final Duration BUDGET = Duration.ofMillis(200);

  @RegisterExtension final TwoNodes nodes = new TwoNodes();

  private final Pid onB = nodes.b().start(new Tape()).pid().orElseThrow();

  private static Tape.Message note(ReplyTo<Object> replyTo) {
    return new Tape.Do<>(_ -> Next.proceed(List.of("handled")), replyTo);
  }

  /*
   * The remote deadline is later by the transit time. A new call there with the same timeout
   * expires after it.
   */
  private List<Object> handledOnB(Duration timeout) {
    ServerRef.<Tape.Message>of(nodes.b(), onB).call(ExpiredRemoteCallTest::note, timeout);
    nodes.b().resume(onB);
    return readOnB();
  }

  private List<Object> readOnB() {
    return ServerRef.<Tape.Message>of(nodes.b(), onB).call(Tape.Read::new, LONG).orElseThrow();
  }

  /** Makes the server exit as moved to {@link #onB}. */
  private Tape.Message moveToB(ProcessSystem from) {
    return new Tape.Do<>(
        _ -> Next.stop(new ExitReason.Moved(onB), List.of()), ReplyTo.of(from, Request.of(from)));
  }

  @Test
  void a_call_of_another_node_that_timed_out_is_dropped() {
    nodes.b().suspend(onB);

    ServerRef.<Tape.Message>of(nodes.a(), onB).call(ExpiredRemoteCallTest::note, SHORT);

    assertThat(handledOnB(SHORT)).isEmpty();
    assertThat(nodes.b().stats().expiredCalls()).isEqualTo(2);
  }

  @Test
  void a_call_without_a_deadline_is_dropped_once_its_caller_gave_up() {
    nodes.b().suspend(onB);
    ServerRef<Tape.Message> server = ServerRef.of(nodes.a(), onB);

    server.ask(ExpiredRemoteCallTest::note).await(SHORT);
    server.ask(ExpiredRemoteCallTest::note).cancel();

    nodes.b().resume(onB);
    assertThat(readOnB()).isEmpty();
    assertThat(nodes.b().stats().expiredCalls()).isEqualTo(2);
  }

  @Test
  void a_call_whose_caller_waits_is_handled_after_its_server_moved_within_the_node() {
    ServerRef<Tape.Message> moving = nodes.b().start(new Tape());
    Pid before = moving.pid().orElseThrow();
    nodes.b().suspend(before);
    moving.cast(moveToB(nodes.b()));
    PendingReply<Object> call =
        ServerRef.<Tape.Message>of(nodes.a(), before).ask(ExpiredRemoteCallTest::note);

    nodes.b().resume(before);
    nodes.b().awaitExit(before, LONG);

    assertThat(readOnB()).containsExactly("handled");
    call.cancel();
  }

  @Test
  void a_call_keeps_its_deadline_when_its_server_moves_to_another_node() {
    nodes.b().suspend(onB);
    ServerRef<Tape.Message> moving = nodes.a().start(new Tape());
    Pid onA = moving.pid().orElseThrow();
    nodes.a().suspend(onA);
    moving.cast(moveToB(nodes.a()));
    PendingReply<Object> call = moving.ask(ExpiredRemoteCallTest::note, BUDGET);

    nodes.a().resume(onA);
    call.await(LONG);

    assertThat(handledOnB(BUDGET)).isEmpty();
  }
}
