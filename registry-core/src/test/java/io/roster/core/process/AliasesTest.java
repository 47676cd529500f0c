package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class AliasesTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  @Test
  void a_revoked_alias_drops_messages() {
    node.inProcess(
        self -> {
          var alias = self.alias();
          self.send(alias, "before");
          boolean active = self.unalias(alias);

          SendResult after = self.send(alias, "after");

          assertThat(active).isTrue();
          assertThat(after).isEqualTo(new SendResult.NoSuchProcess(alias));
          assertThat(self.receive()).isEqualTo("before");
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void a_reply_to_an_alias_arrives_before_the_down() {
    node.inProcess(
        self -> {
          var other = self.spawnMonitor(own -> own.send(own.receive(Alias.class), "answer"));

          self.send(other.pid(), self.aliasForOne());

          assertThat(self.receive()).isEqualTo("answer");
          assertThat(self.receive())
              .isEqualTo(new Signal.Down(other.monitor(), other.pid(), ExitReason.normal()));
        });
  }

  @Test
  void a_single_use_alias_accepts_one_message() {
    node.inProcess(
        self -> {
          var alias = self.aliasForOne();

          self.send(alias, 1);
          self.send(alias, 2);

          assertThat(self.receive()).isEqualTo(1);
          assertThat(self.receive(Duration.ZERO)).isEmpty();
          assertThat(node.system().audit()).isEmpty();
        });
  }

  @Test
  void an_alias_is_revoked_when_its_process_exits() {
    var probe = new Probe<Alias>();
    Pid pid =
        node.system()
            .spawn(
                self -> {
                  probe.put(self.alias());
                  self.receive();
                });
    var alias = probe.next();

    node.system().exit(pid, ExitReason.killed());

    assertThat(node.system().send(alias, 1)).isEqualTo(new SendResult.NoSuchProcess(alias));
  }

  @SuppressWarnings("NullAway") // simulates a caller without null checks
  private static Object nothing() {
    return null;
  }

  @Test
  void a_null_message_is_rejected() {
    node.inProcess(
        self -> {
          var alias = self.aliasForOne();

          for (Destination to : List.of(alias, self.pid())) {
            assertThat(self.send(to, nothing()))
                .isEqualTo(new SendResult.NotEncodable("expected a message, got: null"));
          }

          self.send(alias, 1);
          assertThat(self.receive()).isEqualTo(1);
        });
  }
}
