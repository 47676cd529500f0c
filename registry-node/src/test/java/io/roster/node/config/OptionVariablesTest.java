package io.roster.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.internal.input.OptionNames;
import io.roster.net.internal.input.Quantities;
import io.roster.node.LogLines;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionVariablesTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "ROSTER_CLUSTER_SEED, Did you mean ROSTER_CLUSTER_SEEDS?",
    "roster_cluster_seeds, Did you mean ROSTER_CLUSTER_SEEDS?",
    "ROSTER_SECRET, Did you mean ROSTER_CLUSTER_SECRET?",
    "ROSTER_ADVERTISE, Did you mean ROSTER_LISTEN_ADVERTISE?",
    "ROSTER_DATADIR, Did you mean ROSTER_DATA_DIR?",
    "ROSTER_STORE_URL, Did you mean ROSTER_STORE?",
    "ROSTER_PORT, ROSTER_LISTEN_GOSSIP_PORT",
    "ROSTER_CONFIG, Use --config",
    "ROSTER_COLOUR, See reference.conf"
  })
  void an_unknown_variable_logs_the_right_name_and_not_its_value(String variable, String advice) {
    try (var log = new LogLines(OptionNames.class)) {
      var _ = read(Map.of(variable, "hunter2"));

      assertThat(log.all())
          .singleElement()
          .asString()
          .contains("WARN ignoring the variable " + variable, advice)
          .doesNotContain("hunter2");
    }
  }

  @Test
  void the_variables_of_kubernetes_services_and_of_the_launcher_are_harmless() {
    try (var log = new LogLines(OptionNames.class)) {
      var options =
          read(
              Map.of(
                  "ROSTER_PORT", "tcp://10.0.0.1:7101",
                  "ROSTER_ADMIN_PORT", "tcp://10.0.0.2:80",
                  "ROSTER_PORT_7001_UDP_ADDR", "10.0.0.1",
                  "ROSTER_SERVICE_HOST", "10.0.0.1",
                  "ROSTER_SERVICE_PORT_LINK", "7101",
                  "ROSTER_JAVA_OPTS", "-Xmx1g"));

      assertThat(List.of(options.gossipPort(), options.admin().getPort()))
          .containsExactly(7001, 7201);
      assertThat(log.all()).isEmpty();
    }
  }

  @Test
  void the_short_variable_gives_the_seeds_unless_another_source_does() {
    try (var log = new LogLines(OptionNames.class)) {
      assertThat(read(Map.of("ROSTER_SEEDS", "a:1,b:2")).seeds()).hasToString("[a:1, b:2]");
      assertThat(log.all()).isEmpty();

      assertThat(read(Map.of("ROSTER_SEEDS", "a:1", "ROSTER_CLUSTER_SEEDS", "c:3")).seeds())
          .hasToString("[c:3]");
      assertThat(log.all()).singleElement().asString().contains("ignoring the variable");
    }
  }

  @Test
  void a_variable_that_is_passed_on_to_its_option_logs_nothing() {
    try (var log = new LogLines(OptionNames.class)) {
      var _ = read(Map.of("ROSTER_SEEDS", "a:1,b:2", "ROSTER_CLUSTER_SEEDS", "a:1,b:2"));

      assertThat(log.all()).isEmpty();
    }
  }

  @Test
  void values_may_have_the_quotes_and_line_ends_of_an_env_file() {
    var options =
        read(
            Map.of(
                "ROSTER_CLUSTER_SEEDS", "\"a:1, b:2\"\r",
                "ROSTER_CLUSTER_NAME", "'shop'",
                "ROSTER_CLUSTER_UNENCRYPTED", "1\r",
                "ROSTER_STORE", "\"jdbc:sqlite:/var/shop.db\"",
                "ROSTER_WEIGHT", ""));

    assertThat(options.seeds()).hasToString("[a:1, b:2]");
    assertThat(options.cluster()).isEqualTo("shop");
    assertThat(options.security().unencrypted()).isTrue();
    assertThat(options.storeUrl()).contains("jdbc:sqlite:/var/shop.db");
    assertThat(options.weight()).isOne();
  }

  @Test
  void a_bare_number_stays_milliseconds_and_logs_a_warning() {
    try (var log = new LogLines(Quantities.class)) {
      assertThat(read(Map.of("ROSTER_STOP_DRAIN", "30")).drainTimeout()).hasMillis(30);
      assertThat(log.all()).singleElement().asString().contains("milliseconds", "30s");
    }
  }

  private static NodeOptions read(Map<String, String> environment) {
    return OptionsReader.layered(Path.of(""), environment, Map.of("roster.name", "a")).node();
  }
}
