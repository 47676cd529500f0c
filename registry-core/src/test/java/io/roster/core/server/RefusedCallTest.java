package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.process.Request.Outcome;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.TwoNodes;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server refuses a call and keeps running. */
@Timeout(60)
class RefusedCallTest {

  private static final ExitReason REASON =
      new ExitReason.StateUnreachable(new ProcessName("orders"));

  @RegisterExtension final TwoNodes nodes = new TwoNodes();

  private final Pid onA = nodes.a().start(new Tape()).pid().orElseThrow();

  private Tape.Message refusal(ReplyTo<Object> replyTo) {
    return new Tape.Do<>(
        _ -> {
          ProcessContext self = nodes.a().current().orElseThrow();
          self.refuse(self.envelope("call"), REASON);
          return Next.proceed(List.of("goes on"));
        },
        replyTo);
  }

  @ParameterizedTest(name = "of node {0}")
  @ValueSource(strings = {"a", "b"})
  void the_caller_gets_the_reason_and_the_server_continues(String caller) {
    ProcessSystem system = caller.equals("a") ? nodes.a() : nodes.b();
    ServerRef<Tape.Message> server = ServerRef.of(system, onA);

    CallResult<Object> result = server.call(this::refusal, LocalNode.DEADLINE);

    var failure = new CallFailure.ServerDown(onA, REASON);
    assertThat(result).isEqualTo(CallResult.failed(failure));
    assertThat(failure.certainlyNotRun()).isTrue();
    assertThat(server.call(Tape.Read::new, LocalNode.DEADLINE).orElseThrow())
        .containsExactly("goes on");
  }

  @ParameterizedTest(name = "handled: {0}")
  @ValueSource(booleans = {false, true})
  void a_refusal_says_not_run_only_if_no_earlier_handler_has_run(boolean wasHandled) {
    Request request = Request.of(nodes.a());
    if (wasHandled) {
      request.markHandled();
    }

    request.refuse(new Outcome.NotSent("no owner"));

    assertThat(CallResult.<Object>of(request.awaitDeadline(LocalNode.DEADLINE)))
        .isInstanceOfSatisfying(
            CallResult.Failed.class,
            failed -> assertThat(failed.failure().certainlyNotRun()).isEqualTo(!wasHandled));
  }

  @ParameterizedTest(name = "of node {0}")
  @ValueSource(strings = {"a", "b"})
  void a_cast_is_not_refused(String caller) {
    ProcessSystem system = caller.equals("a") ? nodes.a() : nodes.b();
    ServerRef<Tape.Message> server = ServerRef.of(system, onA);

    server.cast(refusal(ReplyTo.of(system, Request.of(system))));

    assertThat(server.call(Tape.Read::new, LocalNode.DEADLINE).orElseThrow())
        .containsExactly("goes on");
  }
}
