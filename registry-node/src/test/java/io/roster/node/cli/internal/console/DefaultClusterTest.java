package io.roster.node.cli.internal.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.node.config.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultClusterTest {
  private static final RunningCluster FIRST = new RunningCluster(7001, 2, 1, 1);
  private static final RunningCluster SECOND = new RunningCluster(7003, 2, 2, 2);

  private final List<String> warnings = new ArrayList<>();

  /** The link ports that each running node knows, by the last digits of its ports. */
  private final Map<Integer, List<Integer>> nodes =
      new HashMap<>(
          Map.of(
              1,
              List.of(7101, 7102),
              2,
              List.of(7101, 7102),
              3,
              List.of(7103, 7104),
              4,
              List.of(7103, 7104)));

  @Test
  void clients_and_admin_commands_use_the_same_of_two_clusters_and_warn() {
    var cluster = with("", "", FIRST, SECOND);

    assertThat(cluster.adminFor(List.of("names"))).endsWith(":7201");
    assertThat(warnings).singleElement().asString().contains("--port 7003");
    assertThat(cluster.links(false)).isEqualTo("127.0.0.1:7101,127.0.0.1:7102");
    assertThat(cluster.launcher(null)).isEqualTo(FIRST);
  }

  @Test
  void a_client_leaves_out_a_neighbour_of_another_cluster_unless_credentials_may_select_it() {
    assertThat(with("", "").links(false)).contains("7101", "7102").doesNotContain("7103", "7104");
    assertThat(warnings).singleElement().asString().contains("7103", "--seeds");
    assertThat(with("", "").links(true)).contains("7103");
  }

  @Test
  void a_node_that_was_joined_by_hand_belongs_to_the_launched_cluster() {
    nodes.replaceAll((_, _) -> List.of(7101, 7102, 7103, 7104));

    assertThat(with("", "", FIRST).links(false)).contains("7101", "7102", "7103", "7104");
    nodes.keySet().removeAll(List.of(1, 2));
    assertThat(with("", "", FIRST).links(false)).contains("7103");
    assertThat(warnings).isEmpty();
  }

  @Test
  void a_lonely_neighbour_does_not_belong_to_the_launched_cluster() {
    assertThat(with("", "", FIRST).links(false)).isEqualTo("127.0.0.1:7101,127.0.0.1:7102");
    assertThat(warnings).singleElement().asString().contains("7103", "--seeds");
  }

  @Test
  void the_doctor_stays_with_a_node_that_the_variable_names() {
    nodes.remove(1);

    assertThat(with("127.0.0.1:7201", "", FIRST).adminFor(List.of("doctor"))).endsWith(":7201");
  }

  @Test
  void a_client_with_credentials_says_that_it_does_not_follow_the_admin_variable() {
    var cluster = with("127.0.0.1:9201", "", new RunningCluster(9001, 1, 1, 1));

    assertThat(cluster.links(true)).contains("7101");
    assertThat(warnings).singleElement().asString().contains("default ports", "ROSTER_CONNECT");
  }

  @Test
  void a_client_that_starts_before_any_node_tries_five_ports() {
    nodes.clear();

    assertThat(with("", "").links(false).split(",", -1)).hasSize(5);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"http://localhost:7203/,''", "'','127.0.0.1:7103,127.0.0.1:7104'"})
  void either_variable_chooses_a_cluster_for_all_commands_also_without_its_first_node(
      String admin, String connect) {
    nodes.remove(3);
    var cluster = with(admin, connect, FIRST, SECOND);

    assertThat(cluster.adminFor(List.of("members"))).endsWith(":7204");
    assertThat(cluster.links(false)).isEqualTo("127.0.0.1:7103,127.0.0.1:7104");
    assertThat(cluster.launcher(null)).isEqualTo(SECOND);
  }

  @Test
  void variables_that_may_name_different_clusters_are_reported() {
    assertThat(with("", "elsewhere:7101").adminFor(List.of("names"))).endsWith(":7201");
    assertThat(with("127.0.0.1:7201", "127.0.0.1:7103", FIRST, SECOND).links(false))
        .endsWith(":7103");

    assertThat(String.join("\n", warnings)).contains("only one of", "different clusters");
  }

  @ParameterizedTest
  @CsvSource({
    "names,7202,7202",
    "call,7202,7202",
    "import,7202,7201",
    "doctor,7202,7201",
    "drain,7201,7201"
  })
  void the_next_node_stands_in_where_that_is_safe(String command, String launched, String byHand) {
    nodes.remove(1);

    assertThat(with("", "", FIRST).adminFor(List.of(command))).endsWith(launched);
    assertThat(with("", "").adminFor(List.of(command))).endsWith(byHand);
  }

  @Test
  void a_node_of_another_launched_cluster_never_stands_in() {
    nodes.keySet().removeAll(List.of(1, 2));

    assertThat(with("", "", FIRST, SECOND).adminFor(List.of("names"))).endsWith(":7201");
  }

  @Test
  void a_fault_goes_to_the_only_cluster_unless_another_is_named() {
    assertThat(with("", "", SECOND).launcher(null)).isEqualTo(SECOND);
    assertThatThrownBy(() -> with("", "", SECOND).launcher(7001))
        .hasMessageContaining("only --port 7003");
    assertThatThrownBy(() -> with("elsewhere:7203", "", SECOND).launcher(null))
        .hasMessageContaining("ROSTER_ADMIN");
  }

  private DefaultCluster with(String admin, String connect, RunningCluster... running) {
    var ports =
        new LocalPorts() {
          @Override
          boolean isOpen(HostPort local) {
            return nodes.containsKey(local.port() % 100);
          }

          @Override
          List<Integer> linksKnownAt(HostPort local) {
            return nodes.getOrDefault(local.port() % 100, List.of());
          }
        };
    return new DefaultCluster(
        ports,
        Optional.of(admin).filter(it -> !it.isEmpty()),
        Optional.of(connect).filter(it -> !it.isEmpty()),
        List.of(running),
        warnings::add);
  }
}
