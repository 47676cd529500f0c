package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the unit file with systemd's tools and against a node's options. */
@Timeout(120)
class SystemdIT {

  private static final Path UNIT = Path.of("systemd/roster.service").toAbsolutePath();

  @TempDir Path root;

  @Test
  void a_node_accepts_the_environment_and_has_time_to_leave() throws IOException {
    var files = new NodeEnvironment(root);
    files.writeSecret("/etc/roster/secret");
    files.writeCertificates("/etc/roster/certs");
    var variables =
        values("Environment")
            .map(line -> line.replace("%l", "host").split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));

    var options = files.read(variables, Map.of("roster.listen.advertise", "192.0.2.7"));

    assertThat(options.security().certificates()).isPresent();
    assertThat(values("TimeoutStopSec").map(seconds -> Duration.ofSeconds(Long.parseLong(seconds))))
        .singleElement()
        .matches(timeout -> timeout.compareTo(NodeEnvironment.timeToLeave(options)) > 0);
  }

  @Test
  @Requires(Requirement.SYSTEMD)
  void systemd_accepts_every_line_and_rates_the_exposure_below_two() throws Exception {
    // verify fails if the executable is not installed.
    var unit = root.resolve(UNIT.getFileName());
    Files.writeString(unit, Files.readString(UNIT).replace("/opt/roster/bin/roster", "/bin/true"));

    assertThat(Program.run("systemd-analyze", "verify", unit.toString()))
        .doesNotContain("roster.service");
    Program.run("systemd-analyze", "security", "--offline=true", "--threshold=19", UNIT.toString());
  }

  private static Stream<String> values(String key) throws IOException {
    return Files.readAllLines(UNIT).stream()
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1));
  }
}
