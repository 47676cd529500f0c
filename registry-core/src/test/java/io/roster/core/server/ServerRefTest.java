package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.registry.UniqueRegistry;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How a server is found. */
@Timeout(60)
class ServerRefTest {

  private static final Duration LONG = LocalNode.DEADLINE;

  @RegisterExtension final LocalNode node = new LocalNode();

  @Test
  void a_server_is_reachable_by_its_local_name() {
    ServerRef<Tape.Message> started = node.system().start(new Tape(), StartOptions.named("tape"));

    ServerRef<Tape.Message> server = ServerRef.of(node.system(), "tape");

    assertThat(server.cast(new Tape.Note("by name"))).isEqualTo(SendResult.delivered());
    assertThat(server.call(Tape.Read::new, LONG).orElseThrow()).containsExactly("by name");
    assertThat(server.pid()).isEqualTo(started.pid());
  }

  @Test
  void a_server_is_started_and_called_by_a_name_in_a_registry() {
    var via = new Via(UniqueRegistry.ofNames(node.system()), new ProcessName("tape"));
    node.system().start(new Tape(), StartOptions.named(via));

    assertThat(ServerRef.<Tape.Message>of(node.system(), via).call(Tape.Read::new, LONG))
        .isEqualTo(new CallResult.Replied<>(List.of()));
    assertThat(node.system().tryStart(new Tape(), StartOptions.named(via)))
        .isEqualTo(
            new StartResult.AlreadyStarted<>(via.registry().whereis(via.name()).orElseThrow()));
  }

  @Test
  void a_server_has_a_link_and_a_name_only_if_its_start_asks_for_them() {
    node.inProcess(
        self -> {
          Pid alone = node.system().start(new Tape()).pid().orElseThrow();
          Pid linked =
              node.system().start(new Tape(), StartOptions.DEFAULT.withLink()).pid().orElseThrow();

          assertThat(node.system().info(self.pid()).orElseThrow().links()).containsExactly(linked);
          assertThat(node.system().info(alone).orElseThrow().names()).isEmpty();
          self.unlink(linked);
        });
  }

  @Test
  void a_message_to_an_unknown_name_returns_no_such_process() {
    var name = new ProcessName("nobody");
    var named = new Named(name, node.system().node().name());

    for (ServerRef<Tape.Message> nobody :
        List.<ServerRef<Tape.Message>>of(
            ServerRef.of(node.system(), "nobody"),
            ServerRef.of(node.system(), new Via(node.system().names(), name)))) {
      assertThat(nobody.cast(new Tape.Note(1))).isEqualTo(new SendResult.NoSuchProcess(named));
      assertThat(nobody.call(Tape.Read::new, LONG))
          .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(name)));
    }
  }

  @Test
  void a_self_call_fails_for_every_kind_of_address() {
    var name = new ProcessName("me");
    node.inProcess(
        self -> {
          self.register(name);
          var told = CallResult.failed(new CallFailure.CallingSelf(self.pid()));

          for (ServerRef<Tape.Message> me :
              List.<ServerRef<Tape.Message>>of(
                  ServerRef.of(node.system(), self.pid()),
                  ServerRef.of(node.system(), "me"),
                  ServerRef.of(node.system(), new Via(node.system().names(), name)))) {
            assertThat(me.call(Tape.Read::new, LONG)).isEqualTo(told);
          }
        });
  }

  @Test
  void a_reference_returns_the_pid_if_it_is_known_locally() {
    var name = new ProcessName("tape");
    var elsewhere = new Named(name, new NodeName("b"));
    Pid pid = node.system().start(new Tape(), StartOptions.named("tape")).pid().orElseThrow();

    assertThat(ServerRef.of(node.system(), pid).pid()).contains(pid);
    assertThat(ServerRef.of(node.system(), new Named(name, new NodeName("a"))).pid()).contains(pid);
    assertThat(ServerRef.of(node.system(), new Via(node.system().names(), name)).pid())
        .contains(pid);
    assertThat(ServerRef.of(node.system(), "nobody").pid()).isEmpty();
    assertThat(ServerRef.of(node.system(), elsewhere).pid()).isEmpty();
    assertThat(ServerRef.of(node.system(), elsewhere).destination()).contains(elsewhere);
  }
}
