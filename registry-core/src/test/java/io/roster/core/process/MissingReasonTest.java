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

@Timeout(60)
class MissingReasonTest {

  private static final String REFUSED = "expected an exit reason, got: null";

  @RegisterExtension final LocalNode node = new LocalNode();

  @SuppressWarnings("NullAway") // simulates a caller without null checks
  private static ExitReason nothing() {
    return null;
  }

  @Test
  void exit_and_stop_reject_a_null_reason() {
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
  void a_process_that_exits_with_a_null_reason_crashes() {
    node.inProcess(
        self -> {
          self.spawnMonitor(own -> own.exit(nothing()));

          assertThat(self.receive(Signal.Down.class).reason().toString()).contains(REFUSED);
        });
  }
}
