package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.server.PendingReply;
import io.roster.core.server.ServerRef;
import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Message;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that keeps missing deadlines. Its handlers move the test's clock to take time. */
class EarlyRefusalTest {
  private static final Duration HANDLER = Duration.ofSeconds(50);
  private static final Duration TOO_SHORT = Duration.ofSeconds(45);
  private static final Duration AMPLE = Duration.ofDays(1);

  private final Scripted words = new Scripted();

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(2, it -> it.message("script", Message.class), words.perId);

  private final Gate start = new Gate();

  @ParameterizedTest(name = "from another node: {0}")
  @ValueSource(booleans = {false, true})
  void a_call_without_time_for_its_handler_is_refused_at_its_turn(boolean isRemote)
      throws Exception {
    var server = blockedServer(isRemote);
    miss(server, 3);
    var hurried = ask(server, "hurried", TOO_SHORT);
    var patient = ask(server, "patient", AMPLE);
    openWith(8);

    assertThat(Scripted.failureOf(hurried.await(Scripted.TIMEOUT)))
        .isInstanceOf(CallFailure.Overloaded.class);
    assertThat(replyOf(patient)).containsExactly("slow", "slow", "slow", "patient");
  }

  @ParameterizedTest(name = "from another node: {0}")
  @ValueSource(booleans = {false, true})
  void a_call_that_would_wait_too_long_is_refused_at_once(boolean isRemote) throws Exception {
    var server = blockedServer(isRemote);
    var busy = new Gate();
    miss(server, 3);
    server.cast(words.tell(_ -> busy.pass()));
    for (int i = 0; i < 20; i++) {
      server.cast(words.add("cast"));
    }
    openWith(27);
    busy.awaitEntered();

    var hurried = ask(server, "hurried", TOO_SHORT).await(Scripted.TIMEOUT);
    var patient = ask(server, "patient", AMPLE);
    busy.open();

    assertThat(Scripted.failureOf(hurried)).isInstanceOf(CallFailure.Overloaded.class);
    assertThat(replyOf(patient)).hasSize(24).doesNotContain("hurried");
  }

  @Test
  void calls_that_expire_in_one_pause_cause_no_refusal() throws Exception {
    var server = blockedServer(false);
    for (int i = 0; i < 10; i++) {
      ask(server, "missed", AMPLE).cancel();
    }
    var burst = new ArrayList<PendingReply<List<String>>>();
    for (int i = 0; i < 30; i++) {
      burst.add(ask(server, "burst", TOO_SHORT));
    }
    openWith(40);

    assertThat(replyOf(burst.getLast())).hasSize(30);
  }

  @Test
  void a_server_that_has_caught_up_takes_a_burst_again() throws Exception {
    miss(blockedServer(false), 3);
    openWith(6);
    cluster.settle();
    ServerRef<Message> server = ServerRef.of(home(), pid());
    var busy = new Gate();
    server.cast(words.tell(_ -> busy.pass()));
    var burst = new ArrayList<PendingReply<List<String>>>();
    for (int i = 0; i < 30; i++) {
      burst.add(ask(server, "burst", TOO_SHORT));
    }
    busy.open();

    assertThat(replyOf(burst.getLast())).hasSize(33);
  }

  private ServerRef<Message> blockedServer(boolean isRemote) throws InterruptedException {
    var _ = words.read(cluster.worker(words.perId, "busy"));
    cluster.settle();
    ProcessSystem caller =
        cluster.nodes().stream()
            .map(RosterNode::system)
            .filter(it -> it.equals(home()) != isRemote)
            .findFirst()
            .orElseThrow();
    ServerRef<Message> server = ServerRef.of(caller, pid());
    server.cast(words.tell(_ -> start.pass()));
    start.awaitEntered();
    return server;
  }

  private Pid pid() {
    return cluster.node().names().whereis(new ProcessName("words/busy")).orElseThrow();
  }

  private ProcessSystem home() {
    return cluster.node(pid().nodeName().value()).system();
  }

  private void miss(ServerRef<Message> server, int times) {
    for (int i = 0; i < times; i++) {
      ask(server, "missed", AMPLE).cancel();
      var _ = ask(server, "slow", AMPLE);
    }
  }

  private void openWith(int queued) {
    await()
        .atMost(Scripted.TIMEOUT)
        .until(() -> home().info(pid()).orElseThrow().mailboxLength() >= queued);
    start.open();
  }

  private PendingReply<List<String>> ask(ServerRef<Message> server, String word, Duration timeout) {
    var clock = (MovableTimers) home().ticker();
    Scripted.Script script =
        turn -> {
          clock.advance(HANDLER.toNanos());
          turn.words().add(word);
          Scripted.replyWords(turn);
        };
    return server.ask(reply -> words.ask(reply, script), timeout);
  }

  private static List<String> replyOf(PendingReply<List<String>> call) {
    return call.await(Scripted.TIMEOUT).orElseThrow();
  }
}
