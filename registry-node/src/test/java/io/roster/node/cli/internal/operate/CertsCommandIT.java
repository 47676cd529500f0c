package io.roster.node.cli.internal.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.tls.Certificates;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertsCommandIT {

  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void each_name_gets_a_folder_that_a_node_or_client_can_use() {
    assertThat(run("certs", "a", "--client", "shop", "--dir", folder.toString())).isZero();

    assertThat(out.toString()).contains("a     node").contains("shop  client");
    Certificates.in(folder.resolve("a"));
    Certificates.in(folder.resolve("shop"));
  }

  @Test
  void without_a_name_nothing_is_created() {
    assertThat(run("certs", "--dir", folder.toString())).isEqualTo(RosterCommand.USAGE);

    assertThat(err.toString()).contains("expected a NODE or --client NAME, got: neither");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void the_certificate_of_a_node_is_not_replaced_by_that_of_a_client() {
    run("certs", "a", "--dir", folder.toString());

    assertThat(run("certs", "--client", "a", "--dir", folder.toString()))
        .isEqualTo(RosterCommand.USAGE);

    assertThat(err.toString()).contains("expected different names for nodes and clients");
    assertThat(Certificates.in(folder.resolve("a")).isNode()).isTrue();
  }

  private int run(String... args) {
    return Main.run(new PrintWriter(out), new PrintWriter(err), args);
  }
}
