package io.roster.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the health check of the image and of the systemd unit against real nodes. */
@Timeout(180)
class HealthCheckIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String HEALTHY = "HTTP/1.1 200 OK";

  @TempDir Path root;

  @Test
  void the_check_finds_an_address_and_a_port_that_are_not_in_its_environment() throws Exception {
    var options =
        NodeOptions.loopback("a")
            .withAdmin(InetAddress.ofLiteral("127.0.0.1"), 0)
            .withDataDirectory(root);

    try (var node = RosterNode.start(options)) {
      await().atMost(TIMEOUT).until(() -> output(script("healthcheck")).equals(HEALTHY));
      assertThat(output(script("admin-address")))
          .isEqualTo("127.0.0.1:" + node.adminAddress().getPort());
    }

    assertThat(root.resolve("admin-a.address")).doesNotExist();
  }

  /** Linux connects to a second address of an interface from the first one. */
  @ParameterizedTest
  @CsvSource({"10.77.0.200, 10.77.0.200/24", "fd77::200, fd77::200/64 nodad"})
  @Requires(Requirement.NETNS)
  void with_certificates_the_check_passes_on_the_machine_of_the_node_only(
      String address, String added) throws Exception {
    try (var network = NetnsNetwork.open(2)) {
      var here = network.place(1);
      var other = network.place(2);
      Program.run(
          here.command(List.of("sh", "-c", "ip address add " + added + " dev e0"))
              .toArray(String[]::new));
      Program.run(
          other
              .command(List.of("sh", "-c", "ip address add fd77::2/64 nodad dev e0"))
              .toArray(String[]::new));
      var log = root.resolve("log");
      var node =
          new ProcessBuilder(here.command(node(address)))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        await()
            .atMost(TIMEOUT)
            .failFast(() -> assertThat(node.isAlive()).as(Files.readString(log)).isTrue())
            .until(() -> output(here.command(script("healthcheck"))).equals(HEALTHY));

        await()
            .atMost(TIMEOUT)
            .until(() -> output(other.command(script("healthcheck"))).contains(" 400 "));
      } finally {
        node.destroyForcibly().waitFor();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', 127.0.0.1:7201",
    "0.0.0.0, 7000, 127.0.0.1:7000",
    "192.0.2.7, '', 192.0.2.7:7201",
    "db-1, '', db-1:7201",
    "'', tcp://10.0.0.2:80, 127.0.0.1:7201",
    "::, '', [::1]:7201",
    "2001:db8::7, '', [2001:db8::7]:7201",
    "[2001:db8::7], '', [2001:db8::7]:7201",
  })
  void without_a_file_the_environment_gives_the_address(String bind, String port, String expected)
      throws Exception {
    var command = script("admin-address", "ROSTER_ADMIN_BIND=" + bind, "ROSTER_ADMIN_PORT=" + port);

    assertThat(output(command)).isEqualTo(expected);
  }

  @Test
  void the_file_of_the_named_node_counts_or_else_the_newest() throws Exception {
    for (var name : List.of("a", "b", "c")) {
      var file = Files.writeString(root.resolve("admin-" + name + ".address"), name + ":1\n");
      if (!name.equals("b")) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
      }
    }

    assertThat(output(script("admin-address", "ROSTER_NAME=c"))).isEqualTo("c:1");
    assertThat(output(script("admin-address", "ROSTER_NAME=host"))).isEqualTo("b:1");
    assertThat(output(script("admin-address"))).isEqualTo("b:1");

    Files.setLastModifiedTime(
        Files.writeString(root.resolve("admin-d.address"), "d:2\n"), FileTime.fromMillis(0));
    assertThat(output(script("admin-address", "ROSTER_ADMIN_PORT=2"))).isEqualTo("d:2");
    assertThat(output(script("admin-address", "ROSTER_ADMIN_PORT=3"))).isEqualTo("b:1");
  }

  private List<String> node(String adminBind) throws IOException {
    var files = new NodeEnvironment(root);
    files.writeSecret("/secret");
    files.writeCertificates("/certs");
    var arguments =
        List.of(
            "node",
            "--name=a",
            "--admin-bind=" + adminBind,
            "--admin-port=7777",
            "--data-dir=" + root,
            "--secret-file=" + files.resolve("/secret"),
            "--certs=" + files.resolve("/certs"));
    return new ChildJvm()
        .options(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-Duser.home=" + root))
        .builder(Main.class.getName(), arguments)
        .command();
  }

  private List<String> script(String name, String... variables) {
    var command = new ArrayList<>(List.of("env", "-i", "ROSTER_DATA_DIR=" + root));
    command.addAll(List.of(variables));
    command.addAll(List.of("bash", Path.of("src/image/bin", name).toAbsolutePath().toString()));
    return command;
  }

  /** The output, followed by the exit code unless that is zero. */
  private static String output(List<String> command) throws IOException, InterruptedException {
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    return process.waitFor() == 0 ? output : output + ", exit " + process.exitValue();
  }
}
