package io.roster.net.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SendOrderTest {
  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);
  private static final Pid OLD = new Pid(NODE, 1);
  private static final Pid NEW = new Pid(NODE, 2);

  /** Timers add their tasks here, so they take effect only when the test runs them. */
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

  private final SendOrder<String> order = new SendOrder<>(tasks::add);
  private final StringBuilder sent = new StringBuilder();
  private final SendOrder<String>.Ticket first = order.add("worker");
  private final SendOrder<String>.Ticket second = order.add("worker");

  private void send(SendOrder<String>.Ticket ticket, Pid to, String message) {
    ticket.send(to, () -> sent.append(message), true);
  }

  private void awaitSent(String expected) throws InterruptedException {
    while (sent.length() < expected.length()) {
      tasks.take().run();
    }
    assertThat(sent).hasToString(expected);
  }

  @Test
  void a_message_waits_for_the_lookup_of_an_earlier_one() throws Exception {
    send(second, OLD, "2");
    send(first, OLD, "1");

    awaitSent("12");
  }

  @Test
  void a_message_that_is_given_up_does_not_hold_later_ones() throws Exception {
    send(second, OLD, "2");
    first.close();

    awaitSent("2");
  }

  @Test
  void a_message_for_a_new_process_does_not_overtake_one_that_the_old_process_returns()
      throws Exception {
    send(first, OLD, "1");
    send(second, NEW, "2");
    assertThat(first.requeue()).isTrue();
    send(first, NEW, "1");

    awaitSent("112");
  }

  @Test
  void the_wait_for_the_old_process_is_limited() throws Exception {
    send(first, OLD, "1");
    send(second, NEW, "2");
    assertThat(sent).hasToString("1");

    awaitSent("12");
  }

  @Test
  void a_message_that_returns_after_the_wait_is_not_sent_again() throws Exception {
    send(first, OLD, "1");
    send(second, NEW, "2");
    awaitSent("12");

    assertThat(first.requeue()).isFalse();
  }

  @Test
  void only_the_last_message_returns_if_the_processes_are_not_told_apart() throws Exception {
    send(first, OLD, "1");
    send(second, OLD, "2");
    awaitSent("12");

    assertThat(first.requeueIfLast()).isFalse();
    assertThat(second.requeueIfLast()).isTrue();
  }

  @Test
  void nothing_remains_of_closed_tickets() {
    send(first, OLD, "1");
    assertThat(order).extracting("queues", MAP).containsOnlyKeys("worker");

    List.of(first, second).forEach(ticket -> ticket.close());

    assertThat(order).extracting("queues", MAP).isEmpty();
  }
}
