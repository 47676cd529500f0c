package io.roster.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.AdminServer;
import io.roster.node.admin.RouteTable;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.config.NodeOptions;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a command loads and keeps, in a JVM of its own. */
@Timeout(300)
class CommandStartIT {
  private final Path folder;

  CommandStartIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void a_query_loads_no_logging_no_netty_and_no_options_of_other_commands() throws Exception {
    Path classes = folder.resolve("classes");

    assertThat(names(1, "-Xlog:class+load:file=" + classes)).hasSize(2);

    assertThat(Files.readString(classes))
        .contains("ListOptions ")
        .doesNotContain("ch.qos.logback.", "io.netty.", "NodeFlags ", "ClientConsole ");
  }

  @Test
  void a_long_list_needs_little_more_heap_than_its_table() throws Exception {
    assertThat(names(50_000, "-Xmx32m")).hasSize(50_001);
  }

  private List<String> names(int count, String option) throws Exception {
    var routes = new RouteTable();
    routes.get("/names", _ -> IntStream.range(0, count).mapToObj(CommandStartIT::row).toList());
    var options = NodeOptions.loopback("a").withAdmin(InetAddress.getLoopbackAddress(), 0);
    try (var server = AdminServer.start(options.withAdminToken("a token for this test"), routes)) {
      var command =
          new ChildJvm()
              .options(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", option))
              .variables(Map.of("ROSTER_ADMIN_TOKEN", "a token for this test"))
              .builder(Main.class.getName(), List.of("names", "--admin=127.0.0.1:" + server.port()))
              .redirectErrorStream(true)
              .start();
      List<String> lines = command.inputReader().lines().toList();
      assertThat(command.waitFor()).as(lines.getFirst()).isZero();
      return lines;
    }
  }

  private static Map<String, Object> row(int number) {
    return Map.of(
        "name",
        "name/" + number,
        "node",
        "a",
        "pid",
        "<a#1." + number + ">",
        "epoch",
        number,
        "holder",
        "<a#1." + number + ">",
        "holderNode",
        "a",
        "holderAddress",
        "",
        "lease",
        "",
        "metadata",
        Map.of());
  }
}
