package io.roster.core.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.SendResult;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Local messages. The limit is so low that every heap counts as tight. */
class MailboxBudgetTest {
  private static final int SENDS_MAX = 90_000;

  @RegisterExtension final LocalNode node = new LocalNode();

  private final ByteBudget budget = ByteBudget.of(node.system());

  MailboxBudgetTest() {
    budget.setLimit(500_000);
  }

  @AfterEach
  void an_exit_releases_everything() {
    node.system().close();
    LocalNode.eventually("the budget is unused", () -> budget.usedBytes() == 0);
  }

  private Pid suspended() {
    Pid pid = node.forever();
    node.system().suspend(pid);
    return pid;
  }

  private int fill(Pid to, Supplier<Object> messages) {
    int sent = 0;
    while (sent < SENDS_MAX
        && node.system().send(to, messages.get()) instanceof SendResult.Delivered) {
      sent++;
    }
    return sent;
  }

  @Test
  void a_growing_backlog_is_refused_until_it_is_handled() {
    Pid slow = suspended();

    assertThat(fill(slow, () -> new byte[10_000])).isBetween(60, 90);
    assertThat(fill(suspended(), () -> new byte[10_000])).isGreaterThan(2);
    assertThat(budget.usage(1).largest().getFirst().name()).contains(slow.toString());

    node.system().resume(slow);
    LocalNode.eventually("it is handled", () -> budget.usedBytes() < 250_000);
    assertThat(node.system().send(slow, new byte[10_000])).isEqualTo(SendResult.delivered());
  }

  @Test
  void small_messages_add_up() {
    assertThat(fill(suspended(), () -> new byte[100])).isBetween(4_000, 6_000);
  }

  @Test
  void tiny_messages_add_up() {
    assertThat(fill(suspended(), () -> "tiny")).isBetween(10_000, 20_000);
  }

  @Test
  void tiny_messages_hide_no_large_one() {
    Pid slow = suspended();
    for (int i = 0; i < 3; i++) {
      var _ = node.system().send(slow, "tiny");
    }

    var _ = node.system().send(slow, "x".repeat(100_000));

    assertThat(budget.usedBytes()).isGreaterThan(50_000);
  }

  @Test
  void a_message_that_is_sent_again_and_again_counts_once() {
    var shared = new byte[100_000];

    assertThat(fill(suspended(), () -> shared)).isGreaterThan(5_000);
  }

  /** Repeated, because only warm code sends fast enough for messages to be skipped. */
  @RepeatedTest(20)
  void own_messages_are_never_refused_and_count_while_they_are_skipped() {
    node.inProcess(
        self -> {
          for (int i = 0; i < 200; i++) {
            assertThat(self.send(self.pid(), new byte[10_000])).isEqualTo(SendResult.delivered());
          }
          assertThat(self.receive(String.class, Duration.ZERO)).isEmpty();
          assertThat(budget.usedBytes()).isGreaterThan(budget.limitBytes());

          for (int i = 0; i < 200; i++) {
            var _ = self.receive();
          }
          assertThat(budget.usedBytes()).isZero();
        });
  }
}
