package io.roster.node.cli.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.node.NodeMode;
import io.roster.node.RosterNode;
import io.roster.node.admin.TokenFile;
import io.roster.node.cli.Main;
import io.roster.node.cli.internal.console.AdminAddress;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.names.internal.history.OwnerNote;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(240)
class HistoryCommandIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String NAME = "jobs/été & co";

  @Test
  void the_command_and_the_page_have_the_reason_that_only_another_node_knows() throws Exception {
    checkHistory(NodeMode.DEFAULT);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"VOTERS", "TURNED_ON"})
  void so_they_do_with_voters(NodeMode mode) throws Exception {
    checkHistory(mode);
  }

  private static void checkHistory(NodeMode mode) throws Exception {
    try (var a = mode.start(NodeOptions.loopback("a"));
        var b = mode.join(a, NodeOptions.loopback("b"))) {
      await().atMost(TIMEOUT).until(() -> a.membership().member(b.id().name()).isPresent());
      Pid owner = b.system().spawn(self -> self.receive(Void.class));
      await()
          .atMost(TIMEOUT)
          .until(() -> b.names().register(NAME, owner) instanceof Registration.Registered);
      assertThat(a.names().await(NAME, TIMEOUT)).isPresent();
      b.system().exit(owner, new ExitReason.Crashed("disk\033\ud800full"));
      var admin =
          new AdminClient(
              new AdminAddress(false, HostPort.of(a.adminAddress())),
              TokenFile.find(a.adminAddress()).orElse(""),
              Optional.empty());

      eventually(
          () -> run(a, NAME),
          owner.toString(),
          "Crashed: disk full",
          "that ended before",
          "exit 0");
      eventually(() -> run(a, NAME, "--json"), "\"cause\":\"crashed\"", "\"silentNodes\":[]");
      eventually(() -> admin.get("/history").toString(), NAME, "disk full");
      eventually(
          () -> admin.get("/picture/registry").toString(), "\"verb\":\"released\"", "disk full");
      for (int i = 0; i <= 20; i++) {
        var state = OwnerNote.ofState("s", a.id().name(), 1);
        NameHistory.of(b.system()).triedMerge(new ProcessName("cart/" + i), state, OwnerEnd.KEPT);
      }
      eventually(() -> admin.get("/picture/registry").toString(), "cart/20", "from a was kept");
      assertThat(admin.get("/picture/registry").toString()).doesNotContain("cart/0");
      assertThat(run(a, "x".repeat(255))).contains("remembers an owner", "exit 1");
      assertThat(run(a, "")).contains("expected a name", "exit 2");

      b.crash();
      eventually(() -> run(a, NAME), "has not reported why", "did not reply: b");
    }
  }

  private static void eventually(Supplier<String> text, String... parts) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(text.get()).contains(parts));
  }

  private static String run(RosterNode node, String... args) {
    var out = new StringWriter();
    var all = new ArrayList<>(List.of("history", "--admin=" + HostPort.of(node.adminAddress())));
    all.addAll(List.of(args));
    int code = Main.run(new PrintWriter(out), new PrintWriter(out), all.toArray(String[]::new));
    return out + "exit " + code;
  }
}
