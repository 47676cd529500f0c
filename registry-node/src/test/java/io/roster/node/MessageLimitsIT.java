package io.roster.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.rpc.RemoteFunction;
import io.roster.net.rpc.RpcResult;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.RosterModule;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A call whose request or reply cannot be transmitted fails at once, and no other call does. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start sets the fields
class MessageLimitsIT {
  private static final int MIB = 1 << 20;

  /** Longer than a test may take, so a failure that arrives as a timeout fails the test. */
  private static final Duration NEVER = Duration.ofMinutes(10);

  private static final RemoteFunction<Integer, String> TEXT =
      new RemoteFunction<>("text", Integer.class, String.class);

  sealed interface Message {}

  record Echo(String request, int replyBytes, ReplyTo<String> replyTo) implements Message {}

  record Fail(int textBytes, ReplyTo<String> replyTo) implements Message {}

  record OnlyOnLarge(ReplyTo<String> replyTo) {}

  record PassOn(Pid to, ReplyTo<String> replyTo) implements Message {}

  static final class Server implements GenServer<ProcessContext, Message> {
    @Override
    public Init<ProcessContext> init(ProcessContext self) {
      return Init.ok(self);
    }

    @Override
    public Next<ProcessContext> handle(Message message, ProcessContext self) {
      switch (message) {
        case Echo echo -> echo.replyTo().reply("x".repeat(echo.replyBytes()));
        case Fail fail -> {
          return Next.stop(new ExitReason.Shutdown("x".repeat(fail.textBytes())), self);
        }
        case PassOn pass -> self.send(pass.to(), new OnlyOnLarge(pass.replyTo()));
      }
      return Next.proceed(self);
    }
  }

  private static final RosterModule MODULE =
      context -> context.message("m", Message.class).function(TEXT, "x"::repeat);

  private RosterNode usual;
  private RosterNode large;

  @BeforeAll
  void start() throws Exception {
    usual = RosterNode.start(NodeOptions.loopback("usual"), MODULE);
    var options = NodeOptions.loopback("large", HostPort.of(usual.gossipAddress()));
    large =
        RosterNode.start(
            options.withMessageBytesMax(24 * MIB),
            MODULE,
            context -> context.message("only", OnlyOnLarge.class));
    await()
        .atMost(60, SECONDS)
        .until(() -> usual.nodes().list().size() + large.nodes().list().size() == 2);
  }

  @AfterAll
  void stop() {
    large.crash();
    usual.crash();
  }

  private static Pid serverOn(RosterNode node) {
    return node.system().start(new Server()).pid().orElseThrow();
  }

  private static RosterClient clientOf(RosterNode node, int bytesMax) {
    return RosterClient.builder("roster")
        .address(node.linkAddress())
        .withoutDiscovery()
        .module(MODULE)
        .messageBytesMax(bytesMax)
        .connect();
  }

  private static Function<ReplyTo<String>, Message> echo(int requestBytes, int replyBytes) {
    return replyTo -> new Echo("x".repeat(requestBytes), replyBytes, replyTo);
  }

  private static CallFailure failure(CallResult<String> result) {
    assertThat(result.getClass()).isEqualTo(CallResult.Failed.class);
    return ((CallResult.Failed<String>) result).failure();
  }

  private static void assertReplyTooLarge(CallResult<String> result, int bytesMax) {
    assertThat(failure(result).certainlyNotRun()).isFalse();
    assertThat(failure(result).toString()).contains("reply", "TooLarge", String.valueOf(bytesMax));
  }

  @Test
  void a_client_learns_that_a_reply_is_too_large_for_any_hop() {
    try (var client = clientOf(usual, 32 * MIB)) {
      for (RosterNode owner : List.of(usual, large)) {
        assertReplyTooLarge(
            client.call(ClientTarget.at(serverOn(owner)), echo(0, 17 * MIB), NEVER), 16 * MIB);
      }
    }
  }

  @Test
  void a_reply_above_the_limit_of_a_client_leaves_its_other_calls_alone() {
    try (var client = clientOf(usual, 1024)) {
      Pid slow = serverOn(usual);
      usual.system().suspend(slow);
      var other = client.callAsync(ClientTarget.at(slow), echo(0, 1), NEVER);

      assertReplyTooLarge(
          client.call(ClientTarget.at(serverOn(large)), echo(0, 2000), NEVER), 1024);
      CallResult<String> failed =
          client.call(ClientTarget.at(serverOn(usual)), reply -> new Fail(5000, reply), NEVER);
      usual.system().resume(slow);

      assertThat(failure(failed).certainlyNotRun()).isFalse();
      assertThat(other.join().orElseThrow()).isEqualTo("x");
    }
  }

  @Test
  void a_request_that_is_too_large_for_any_hop_has_not_run() {
    for (RosterNode entry : List.of(usual, large)) {
      try (var client = clientOf(entry, 32 * MIB)) {
        var result = client.call(ClientTarget.at(serverOn(usual)), echo(17 * MIB, 1), NEVER);

        assertThat(failure(result))
            .isInstanceOfSatisfying(
                CallFailure.TooLarge.class, it -> assertThat(it.bytesMax()).isEqualTo(16 * MIB));
      }
    }
  }

  @Test
  void higher_limits_on_both_sides_admit_larger_messages() {
    try (var client = clientOf(large, 24 * MIB)) {
      var result = client.call(ClientTarget.at(serverOn(large)), echo(17 * MIB, 17 * MIB), NEVER);

      assertThat(result.orElseThrow().length()).isEqualTo(17 * MIB);
    }
  }

  @Test
  void the_lower_limit_of_two_nodes_applies_and_their_link_stays_up() {
    ServerRef<Message> onUsual = ServerRef.of(large.system(), serverOn(usual));
    ServerRef<Message> onLarge = ServerRef.of(usual.system(), serverOn(large));
    var watch = usual.system().watchExit(onLarge.pid().orElseThrow());

    assertThat(failure(onUsual.call(echo(17 * MIB, 1), NEVER)))
        .isInstanceOf(CallFailure.TooLarge.class);
    assertReplyTooLarge(onLarge.call(echo(0, 17 * MIB), NEVER), 16 * MIB);
    assertThat(usual.rpc().call(large.id().name(), TEXT, 17 * MIB, NEVER))
        .isInstanceOf(RpcResult.Exited.class)
        .asString()
        .contains("TooLarge");
    assertThat(watch.await(Duration.ZERO)).isEmpty();
  }

  @Test
  void a_call_has_run_if_a_later_message_with_its_reply_handle_is_refused() {
    ServerRef<Message> first = ServerRef.of(usual.system(), serverOn(large));
    Pid second = serverOn(usual);

    CallFailure failure = failure(first.<String>call(reply -> new PassOn(second, reply), NEVER));

    assertThat(failure.toString()).contains("NotEncodable");
    assertThat(failure.certainlyNotRun()).isFalse();
  }
}
