package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.server.Agent;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.LocalNode;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Code that no compiler has checked for null cannot leave a process half dead. */
@Timeout(60)
class MissingReasonTest {

  private static final String REFUSED = "expected an exit reason, got: null";

  @RegisterExtension final LocalNode node = new LocalNode();

  @SuppressWarnings("NullAway") // what unchecked callers do
  private static ExitReason nothing() {
    return null;
  }

  @Test
  void an_exit_and_a_stop_without_a_reason_are_refused_and_end_nobody() {
    ProcessSystem system = node.system();
    Pid server = system.start(Agent.of(() -> 1)).ref().pid().orElseThrow();
    for (Pid pid : List.of(node.forever(), server)) {
      for (ThrowingCallable asked :
          List.<ThrowingCallable>of(
              () -> system.exit(pid, nothing()),
              () -> system.stop(pid, nothing(), LocalNode.DEADLINE))) {
        assertThatThrownBy(asked).hasMessage(REFUSED);
      }
      assertThat(system.processes()).contains(pid);
    }
  }

  @Test
  void a_process_that_ends_itself_without_a_reason_crashes_with_a_clear_one() {
    node.inProcess(
        self -> {
          self.spawnMonitor(own -> own.exit(nothing()));

          assertThat(self.receive(Signal.Down.class).reason().toString()).contains(REFUSED);
        });
  }
}
