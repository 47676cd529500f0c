package io.roster.node.admin.internal.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.reflect.Reflection;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParentTermsTest {
  private final NodeOptions given =
      NodeOptions.loopback("a").port(7001).withStore("jdbc:postgresql://db/test?password=hunter2");
  private final ParentTerms terms = ParentTerms.of(given, Path.of("a.log"));

  @TempDir Path folder;

  @Test
  void another_store_or_directory_than_the_command_has_given_is_refused() {
    var plain = NodeOptions.loopback("a").withStore("memory");
    var inMemory = ParentTerms.of(plain, Path.of("a.log"));
    DataSource pool = Reflection.newProxy(DataSource.class, (_, _, _) -> "unused");

    assertThat(inMemory.refusal(plain.withStore("jdbc:sqlite:real.db")).orElseThrow())
        .contains("real.db");
    assertThat(inMemory.refusal(plain.withStore(pool)).orElseThrow()).contains("a DataSource");
    assertThat(inMemory.refusal(plain.withDataDirectory(Path.of("real"))).orElseThrow())
        .contains("ROSTER_DATA_DIR");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          weight = 1 | a b | with voters; store: memory
          quorum.voters = [x, y, z] | a b | with voters; store: memory
          quorum.voters = [] | '' | without voters; store: memory
          store = "jdbc:sqlite:/own.db" | a b | with voters; store: jdbc:sqlite:/own.db
          store = "jdbc:postgresql://localhost:5/x?password=p" | a b | with voters; store: jdbc:postgresql://localhost:5/x
          """)
  void the_mode_and_local_store_of_an_application_win_over_the_defaults(
      String config, String voters, String line) throws IOException {
    assertThat(Joiner.on(' ').join(fit(config).quorumVoters())).isEqualTo(voters);
    assertThat(choices()).isEqualTo("mode: " + line);
  }

  @ParameterizedTest
  @ValueSource(strings = {"db/x", "localhost.example/x", "localhost,db/x", "localhost/x?host=db"})
  void a_database_on_another_machine_stays_untouched(String address) throws IOException {
    NodeOptions fitted = fit("store = \"jdbc:postgresql://%s\"".formatted(address));

    assertThat(fitted.storeUrl()).isEmpty();
    assertThat(choices()).contains("store: memory, because jdbc:postgresql://", "--store");
  }

  @Test
  void memory_in_place_of_a_database_drops_its_shards() throws IOException {
    var memory = NodeOptions.loopback("a").withStore("memory");
    var inMemory = ParentTerms.of(memory, folder.resolve("a.log"));

    assertThat(fit("store = \"jdbc:postgresql://db/x\", store-shards = 64").storeShards()).isZero();
    assertThat(inMemory.fit(memory.withStoreShards(64)).storeShards()).isZero();
    assertThat(fit("store = \"jdbc:sqlite:/x\", store-shards = 64").storeShards()).isEqualTo(64);
  }

  @Test
  void each_local_cluster_has_rows_of_its_own_in_the_database_of_an_application() {
    assertThat(nameInDatabase("a", 7001)).isEqualTo("local-7001");
    assertThat(nameInDatabase("b", 7001)).isEqualTo("local-7001");
    assertThat(nameInDatabase("a", 9001)).isEqualTo("local-9001");
  }

  @Test
  void a_test_database_that_the_command_has_given_keeps_the_cluster_name() {
    assertThat(terms.separate(given).cluster()).isEqualTo("roster");
  }

  private static String nameInDatabase(String node, int firstPort) {
    var local = NodeOptions.loopback(node).seeds("127.0.0.1:" + firstPort, "127.0.0.1:9999");
    var parent = ParentTerms.of(local, Path.of("a.log"));
    return parent.separate(local.withStore("jdbc:sqlite:/own.db")).cluster();
  }

  private NodeOptions fit(String config) throws IOException {
    var parent =
        ParentTerms.of(
            NodeOptions.loopback("a").port(7001).withQuorum("a", "b"), folder.resolve("a.log"));
    Path file =
        Files.writeString(folder.resolve("own.conf"), "roster { name = a, %s }".formatted(config));
    NodeOptions fitted = parent.fit(OptionsReader.layered(file, Map.of(), Map.of()).node());
    assertThat(parent.refusal(fitted)).isEmpty();
    return fitted;
  }

  private String choices() throws IOException {
    return NodeChoices.readBeside(folder.resolve("a.log")).describe();
  }

  @Test
  void an_application_may_add_options_of_its_own() {
    assertThat(terms.refusal(given.withWeight(3))).isEmpty();
  }

  @Test
  void a_refusal_names_the_ignored_variables_and_the_remedy_but_no_password() {
    assertThat(terms.refusal(NodeOptions.loopback("a").seeds("real:7001")).orElseThrow())
        .contains(
            "ROSTER_LISTEN_GOSSIP_PORT=7001", "real:7001", "ROSTER_STORE=", "OptionsReader.layered")
        .doesNotContain("ROSTER_NAME", "hunter2");
  }
}
