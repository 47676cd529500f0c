package io.roster.net.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.process.Report;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.internal.remote.TestMessages.EchoMessage;
import io.roster.net.internal.remote.TestMessages.EchoServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The additional guarantees of signals between two nodes. */
interface RemoteSignalsContract extends SignalsContract {

  /** Closes the link between the two nodes until {@link #heal}. */
  void cut();

  void heal();

  BlockingQueue<Report> reportsHere();

  @Test
  default void a_broken_link_fires_links_and_monitors_once_with_no_connection() throws Exception {
    Pid pid =
        there()
            .spawn(
                self -> {
                  self.trapExits(true);
                  self.receive(String.class);
                });
    await().until(() -> there().info(pid).orElseThrow().trapsExits());
    var ready = new CompletableFuture<Void>();
    var received = new CompletableFuture<List<Object>>();
    here()
        .spawn(
            self -> {
              self.trapExits(true);
              self.link(pid);
              self.monitor(pid);
              // The reply shows that the link and the monitor have arrived.
              ServerRef.<EchoMessage>of(here(), echoPid())
                  .<String>call(to -> new EchoMessage.Say("", to), TIMEOUT);
              ready.complete(null);
              Object exit = self.receive(Signal.Exit.class, TIMEOUT).orElseThrow();
              Object down =
                  self.receive(Signal.Down.class, TIMEOUT).map(Signal.Down::reason).orElseThrow();
              self.send(self.pid(), "end");
              received.complete(List.of(exit, down, self.receive()));
            });
    ready.get(20, TimeUnit.SECONDS);

    cut();

    var lost = new ExitReason.NoConnection(there().node().name());
    assertThat(received.get(20, TimeUnit.SECONDS))
        .containsExactly(new Signal.Exit(pid, lost, true), lost, "end");
    assertThat(there().isAlive(pid)).isTrue();
  }

  private Pid echoPid() {
    return there().start(new EchoServer()).pid().orElseThrow();
  }

  @Test
  default void a_call_that_waits_when_the_link_breaks_ends_with_connection_lost() throws Exception {
    var result = new CompletableFuture<CallResult<String>>();
    ServerRef<EchoMessage> server = ServerRef.of(here(), echoPid());
    here().spawn(_ -> result.complete(server.call(EchoMessage.Keep::new, TIMEOUT)));
    await().until(() -> there().stats().remoteRelations() > 0);

    cut();

    assertThat(result.get(20, TimeUnit.SECONDS))
        .isEqualTo(CallResult.failed(new CallFailure.ConnectionLost(there().node().name())));
  }

  @Test
  default void after_a_cut_a_send_fails_at_once_and_after_a_heal_it_arrives() throws Exception {
    ServerRef<EchoMessage> server = ServerRef.of(here(), echoPid());
    cut();
    var lost = server.cast(new EchoMessage.Note(1));

    heal();
    var found = server.cast(new EchoMessage.Note(2));

    assertThat(lost).isEqualTo(new SendResult.ConnectionLost(there().node().name()));
    assertThat(found).isEqualTo(SendResult.delivered());
    assertThat(server.call(EchoMessage.Notes::new, TIMEOUT).orElseThrow()).containsExactly(2);
  }

  @Test
  default void a_message_of_an_unregistered_type_is_refused_here() {
    ServerRef<Object> server = ServerRef.of(here(), echoPid());

    assertThat(server.cast(new TestMessages.Unregistered(1)))
        .isInstanceOf(SendResult.NotEncodable.class);
  }

  @Test
  default void a_reply_that_cannot_be_encoded_fails_the_call() {
    ServerRef<EchoMessage> server = ServerRef.of(here(), echoPid());

    assertThat(server.call(EchoMessage.AnswerOddly::new, TIMEOUT).toString())
        .contains("NotEncodable")
        .contains("Unregistered");
  }

  @Test
  default void a_null_reply_fails_only_its_call() {
    ServerRef<EchoMessage> server = ServerRef.of(here(), echoPid());

    assertThat(server.call(EchoMessage.AnswerNull::new, TIMEOUT).toString())
        .contains("expected a message, got: null; use Optional instead");
    assertThat(server.call(EchoMessage.Notes::new, TIMEOUT).orElseThrow()).isEmpty();
  }

  @Test
  default void a_type_that_the_other_node_does_not_know_is_refused_and_the_link_stays()
      throws Exception {
    ServerRef<Object> server = ServerRef.of(here(), echoPid());

    var call = server.<String>call(OnlyHere.Question::new, TIMEOUT);
    server.cast(new OnlyHere.Remark());

    assertThat(call.toString()).contains("NotEncodable").contains("only-here");
    assertThat(reportsHere().poll(20, TimeUnit.SECONDS))
        .isInstanceOf(RemoteReport.MessageRefused.class);
    ServerRef<EchoMessage> known = ServerRef.of(here(), server.pid().orElseThrow());
    assertThat(
            known.<String>call(to -> new EchoMessage.Say("still here", to), TIMEOUT).orElseThrow())
        .isEqualTo("still here");
  }

  @Test
  default void a_full_remote_mailbox_fails_the_call() {
    Pid full = echoPid();
    there().suspend(full);
    ServerRef<EchoMessage> server = ServerRef.of(here(), full);
    for (int n = 0; n < 6500; n++) {
      server.cast(new EchoMessage.Note(n));
    }

    assertThat(server.<String>call(to -> new EchoMessage.Say("hello", to), TIMEOUT).toString())
        .contains("Overloaded");
  }

  @Test
  default void the_receiver_drops_a_call_that_timed_out() {
    Pid busy = echoPid();
    there().suspend(busy);
    ServerRef<EchoMessage> server = ServerRef.of(here(), busy);
    server.<String>call(to -> new EchoMessage.Say("late", to), Duration.ofMillis(20));
    await().until(() -> there().info(busy).orElseThrow().mailboxLength() == 1);

    // This call starts later and waits longer, so the first has expired when it returns.
    server.<String>call(to -> new EchoMessage.Say("later", to), Duration.ofMillis(50));
    there().resume(busy);

    await().until(() -> there().stats().expiredCalls() > 0);
  }

  @Test
  default void the_receiver_drops_an_abandoned_call_without_a_deadline() {
    Pid busy = echoPid();
    there().suspend(busy);
    ServerRef<EchoMessage> server = ServerRef.of(here(), busy);
    var call = server.<String>ask(to -> new EchoMessage.Say("late", to));
    await().until(() -> there().info(busy).orElseThrow().mailboxLength() == 1);

    call.await(Duration.ofMillis(1));
    await().until(() -> there().info(busy).orElseThrow().watchers() == 0);
    there().resume(busy);

    await().until(() -> there().stats().expiredCalls() == 1);
  }

  @Test
  default void a_cast_with_the_reply_handle_of_an_abandoned_call_is_handled() {
    Pid asked = echoPid();
    Pid other = echoPid();
    there().suspend(asked);
    there().suspend(other);
    var handle = new AtomicReference<ReplyTo<String>>();
    var call =
        ServerRef.<EchoMessage>of(here(), asked)
            .<String>ask(
                to -> {
                  handle.set(to);
                  return new EchoMessage.Say("call", to);
                });
    ServerRef.<EchoMessage>of(here(), other).cast(new EchoMessage.Say("cast", handle.get()));
    await().until(() -> there().info(other).orElseThrow().mailboxLength() == 1);

    call.cancel();
    await().until(() -> there().info(asked).orElseThrow().watchers() == 0);
    there().resume(other);

    await().until(() -> there().info(other).orElseThrow().handled() == 1);
    assertThat(there().stats().expiredCalls()).isZero();
  }

  @Test
  default void a_cast_that_a_full_mailbox_refused_is_an_event_on_both_nodes() throws Exception {
    Pid full =
        there().start(new EchoServer(), StartOptions.DEFAULT.withMailboxMax(1)).pid().orElseThrow();
    there().suspend(full);
    ServerRef<EchoMessage> server = ServerRef.of(here(), full);

    server.cast(new EchoMessage.Note(1));
    server.cast(new EchoMessage.Note(2));

    assertThat(reportsHere().poll(20, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            RemoteReport.MessageRefused.class,
            refused -> assertThat(refused.why()).isInstanceOf(SendResult.Overloaded.class));
    assertThat(there().stats().refusedMessages()).isOne();
  }
}
