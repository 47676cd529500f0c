package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.server.CallResult;
import io.roster.core.server.ServerRef;
import io.roster.net.client.ClientMessages.Echo;
import io.roster.net.client.ClientNode.SharedNames;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server replies while its node's budget is exhausted. */
@Timeout(120)
class DroppedReplyIT {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final SharedNames names = new SharedNames();
  private final ClientNode entry = new ClientNode("a", 1, names);
  private final ClientNode host = new ClientNode("b", 1, names);
  private final ByteBudget budget = ByteBudget.of(host.system);
  private final Pid server =
      host.system.spawn(
          self -> {
            Echo echo = self.receive(Echo.class);
            budget.open("test", () -> "others").add(3 * budget.limitBytes());
            echo.replyTo().reply("x".repeat(100_000));
            self.receive();
          });

  DroppedReplyIT() throws Exception {
    names.register(new ProcessName("server"), server);
    host.links.drawFrom(budget);
    entry.links.connect(host.system.node(), host.address());
    await().atMost(LONG).until(() -> entry.links.peers().size() + host.links.peers().size() == 2);
  }

  @AfterEach
  void stop() {
    entry.close();
    host.close();
  }

  @Test
  void a_caller_on_another_node_learns_that_the_call_ran() {
    ServerRef<ClientMessages> ref = ServerRef.of(entry.system, server);

    assertDropped(() -> ref.<String>call(to -> new Echo("", to), LONG));
  }

  @Test
  void a_client_of_the_node_learns_that_the_call_ran() {
    callThrough(host);
  }

  @Test
  void a_client_of_another_node_learns_that_the_call_ran() {
    callThrough(entry);
  }

  private void callThrough(ClientNode node) {
    try (var client =
        RosterClient.builder(ClientNode.OPTIONS)
            .address(node.address())
            .types(ClientMessages.TYPES)
            .connect()) {
      assertDropped(
          () -> client.<ClientMessages>ref("server").<String>call(to -> new Echo("", to), LONG));
    }
  }

  private void assertDropped(Supplier<CallResult<String>> call) {
    assertThat(call.get())
        .isInstanceOfSatisfying(
            CallResult.Failed.class,
            failed -> {
              assertThat(failed.failure().certainlyNotRun()).isFalse();
              assertThat(failed.failure().toString()).contains("the call ran", "dropped its reply");
            });
    assertThat(budget.disconnected()).isZero();
    assertThat(host.links.peers()).containsExactly(entry.system.node());
  }
}
