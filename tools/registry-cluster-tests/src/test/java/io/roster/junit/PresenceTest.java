package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.ServerRef;
import io.roster.junit.UserSession.Message;
import io.roster.junit.UserSession.Push;
import io.roster.junit.UserSession.SetStatus;
import io.roster.node.RosterNode;
import io.roster.node.names.NameEvent;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;

class PresenceTest {
  private static final String ADA = "users/ada";
  private static final int ROUNDS = 1_000;
  private static final int PUSHES = 10;

  private final TestCluster cluster;
  private final Queue<String> received = new ConcurrentLinkedQueue<>();

  PresenceTest(Mode mode) {
    cluster = mode.start(2, context -> context.message("session", Message.class));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ModeTest
  void a_thousand_status_changes_and_takeovers_lose_no_push() {
    var _ = logIn(0, received::add);
    cluster.settle();
    var events = new ConcurrentLinkedQueue<NameEvent>();
    cluster.nodes().forEach(node -> node.names().watch(ADA, events::add));

    for (int round = 0; round < ROUNDS; round++) {
      String status = "status " + round;
      var pushes = CompletableFuture.runAsync(() -> push(status), Thread::startVirtualThread);
      // Every second takeover stays on its node.
      assertThat(setStatus(logIn(round / 2, received::add), status)).isTrue();
      pushes.join();
    }

    await().atMost(TIMEOUT).until(() -> Set.copyOf(received).size() == ROUNDS * PUSHES);
    cluster.settle();
    assertThat(received).hasSize(ROUNDS * PUSHES);
    assertThat(events).isNotEmpty().allMatch(NameEvent.Moved.class::isInstance);
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                cluster.nodes().stream().map(PresenceTest::status).allMatch("status 999"::equals));
  }

  @ModeTest
  void a_replaced_session_forwards_pushes_and_then_ends() {
    ServerRef<Message> old = logIn(0, _ -> {});
    var _ = logIn(0, received::add);

    old.cast(new Push("late"));

    await().atMost(TIMEOUT).until(() -> received.contains("late"));
    assertThat(setStatus(old, "away")).isFalse();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              cluster.advance(Duration.ofMinutes(1));
              return old.pid().filter(node(0).system()::isAlive).isEmpty();
            });
    assertThat(status(node(0))).isEqualTo("online");
  }

  private ServerRef<Message> logIn(int node, Consumer<String> socket) {
    return node(node).system().start(new UserSession(node(node).names(), ADA, socket));
  }

  private static boolean setStatus(ServerRef<Message> session, String status) {
    return session.<Boolean>call(replyTo -> new SetStatus(status, replyTo), TIMEOUT).orElseThrow();
  }

  private void push(String text) {
    for (int i = 0; i < PUSHES; i++) {
      assertThat(status(node(i))).isNotEmpty();
      node(i).names().ref(ADA).cast(new Push(text + "/" + i));
    }
  }

  private static String status(RosterNode node) {
    return node.names().claim(ADA).map(claim -> claim.metadata().get("status")).orElse("");
  }

  private RosterNode node(int index) {
    return cluster.nodes().get(index % cluster.nodes().size());
  }
}
