package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.LocalNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class ExitWatchTest {

  private static final ExitReason BOOM = new ExitReason.Crashed("boom");

  @RegisterExtension final LocalNode node = new LocalNode(Limits.DEFAULT.withMailboxMax(1));

  @Test
  void notifies_a_process_whose_mailbox_is_full() {
    Pid watched = node.forever();
    node.inProcess(
        self -> {
          ExitWatch watch = self.system().watchExit(watched);
          watch.notifyOnExit(self.pid());
          self.send(self.pid(), "fills it");
          var tooMuch = new Signal.Message("too much");
          assertThat(SignalGateway.of(self.system()).deliver(watched, self.pid(), tooMuch))
              .isInstanceOf(SendResult.Overloaded.class);

          node.system().exit(watched, BOOM);

          assertThat(watch.reason()).contains(BOOM);
          assertThat(self.receive(Signal.Exit.class))
              .isEqualTo(new Signal.Exit(watched, BOOM, true));
        });
  }

  @Test
  void notifies_immediately_if_the_target_is_dead() {
    Pid watched = node.forever();
    node.system().exit(watched, BOOM);
    node.inProcess(
        self -> {
          ExitWatch watch = self.system().watchExit(watched);
          watch.notifyOnExit(self.pid());

          assertThat(watch.reason()).contains(ExitReason.noProcess());
          assertThat(self.receive(Signal.Exit.class).reason()).isEqualTo(ExitReason.noProcess());
        });
  }

  @Test
  void has_no_reason_while_the_target_is_alive() {
    ExitWatch watch = node.system().watchExit(node.forever());

    assertThat(watch.reason()).isEmpty();
    watch.cancel();
    assertThat(watch.reason()).isEmpty();
  }
}
