package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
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
  private static final Path REGISTRY = Path.of("registry/systemd.conf");

  @TempDir Path root;

  @Test
  void a_voter_accepts_the_environment_and_has_time_to_leave() throws IOException {
    var files = new NodeEnvironment(root);
    files.writeSecret("/etc/roster/secret");
    files.writeCertificates("/etc/roster/certs");

    var options = files.read(variables(UNIT), Map.of("roster.listen.advertise", "192.0.2.7"));

    files.assertVoter(options);
    assertThat(options.security().certificates()).isPresent();
    assertThat(
            values(UNIT, "TimeoutStopSec")
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds))))
        .singleElement()
        .matches(timeout -> timeout.compareTo(NodeEnvironment.timeToLeave(options)) > 0);
  }

  @Test
  void the_drop_in_makes_the_node_a_registry() throws IOException {
    var variables = new HashMap<>(variables(UNIT));
    variables.putAll(variables(REGISTRY));

    new NodeEnvironment(root).assertRegistry(variables);
    assertThat(values(UNIT, "StateDirectory")).containsExactly("roster");
  }

  @Test
  @Requires(Requirement.SYSTEMD)
  void systemd_accepts_every_line_and_rates_the_exposure_below_two() throws Exception {
    installAndVerify(UNIT, "roster.service");
    installAndVerify(REGISTRY, "roster.service.d/registry.conf");
    Program.run("systemd-analyze", "security", "--offline=true", "--threshold=19", UNIT.toString());
  }

  @Test
  @Requires(Requirement.SYSTEMD)
  void the_boot_does_not_wait_for_a_voter() throws Exception {
    Path target = Files.writeString(root.resolve("boot.target"), "[Unit]\nWants=roster.service\n");
    String[] dump = {
      "env", "SYSTEMD_LOG_LEVEL=debug", "systemd-analyze", "verify", target.toString()
    };

    installAndVerify(UNIT, "roster.service");
    assertThat(Program.run(dump))
        .contains("Wants: roster.service")
        .doesNotContain("After: roster.service");
  }

  private void installAndVerify(Path file, String target) throws Exception {
    Files.createDirectories(root.resolve(target).getParent());
    // verify fails if the executable is not installed.
    Files.writeString(
        root.resolve(target),
        Files.readString(file).replace("/opt/roster/bin/roster", "/bin/true"));

    assertThat(Program.run("systemd-analyze", "verify", root.resolve("roster.service").toString()))
        .doesNotContain("roster.service");
  }

  private static Map<String, String> variables(Path file) throws IOException {
    return values(file, "Environment")
        .map(line -> line.replace("%l", "a").split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  private static Stream<String> values(Path file, String key) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1));
  }
}
