package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Reads the environment of a deployment as a node does. {@code root} stands for its file system.
 */
record NodeEnvironment(Path root) {

  Path resolve(String absolute) {
    return root.resolve(absolute.substring(1));
  }

  void writeSecret(String file) throws IOException {
    Files.createDirectories(resolve(file).getParent());
    Files.writeString(resolve(file), "a long secret in " + file + "\n");
  }

  void writeCertificates(String folder) throws IOException {
    CertificateAuthority.in(root.resolve("authority")).issue("node", Role.NODE, resolve(folder));
  }

  /** Fails on an unknown variable, which a node would ignore. */
  NodeOptions read(Map<String, String> variables, Map<String, Object> flags) {
    var known =
        ConfigFactory.defaultReference().withOnlyPath("roster").entrySet().stream()
            .map(option -> option.getKey().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))
            .toList();
    assertThat(variables.keySet()).filteredOn(name -> name.startsWith("ROSTER")).isSubsetOf(known);
    var moved = new HashMap<>(variables);
    moved.replaceAll((_, value) -> value.startsWith("/") ? resolve(value).toString() : value);
    return OptionsReader.layered(Path.of(""), moved, flags).node();
  }

  /** Asserts that the node serves clients as one of {@code roster cluster} does, but with TLS. */
  void assertRegistry(Map<String, String> variables) throws IOException {
    for (var variable : variables.entrySet()) {
      if (variable.getKey().endsWith("_FILE")) {
        writeSecret(variable.getValue());
      } else if (variable.getKey().endsWith("_CERTS")) {
        writeCertificates(variable.getValue());
      }
    }
    var options = read(variables, Map.of("roster.listen.advertise", "192.0.2.7"));

    assertVoter(options);
    assertThat(options.seeds()).isNotEmpty();
    assertThat(options.clientOwns()).containsExactly("*");
    assertThat(options.security().certificates()).isPresent();
    assertThat(options.storeUrl()).isEmpty();
    assertThat(variables)
        .containsEntry("ROSTER_HTTP_BIND", "0.0.0.0")
        .containsEntry("ROSTER_HTTP_PORT", "7401");
  }

  void assertVoter(NodeOptions options) {
    assertThat(options.quorumVoters()).hasSize(3).contains(options.name());
    assertThat(options.dataDirectory()).contains(resolve("/var/lib/roster"));
  }

  /** How long a service manager must wait after SIGTERM. */
  static Duration timeToLeave(NodeOptions options) {
    return options.drainTimeout().plus(options.stopTimeout());
  }
}
