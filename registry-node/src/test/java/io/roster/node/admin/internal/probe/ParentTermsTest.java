package io.roster.node.admin.internal.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.roster.node.config.NodeOptions;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class ParentTermsTest {
  private final NodeOptions given =
      NodeOptions.loopback("a").port(7001).withStore("jdbc:postgresql://db/test?password=hunter2");
  private final ParentTerms terms = ParentTerms.of(given, Path.of("a.log"));

  @Test
  void a_database_or_directory_that_the_command_did_not_give_is_refused() {
    var plain = NodeOptions.loopback("a");
    var inMemory = ParentTerms.of(plain, Path.of("a.log"));
    DataSource pool = Reflection.newProxy(DataSource.class, (_, _, _) -> "unused");

    assertThat(inMemory.refusal(plain.withStore("jdbc:sqlite:real.db")).orElseThrow())
        .contains("real.db");
    assertThat(inMemory.refusal(plain.withStore(pool)).orElseThrow()).contains("a DataSource");
    assertThat(inMemory.refusal(plain.withDataDirectory(Path.of("real"))).orElseThrow())
        .contains("ROSTER_DATA_DIR");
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
