package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.roster.node.cli.Main;
import io.roster.node.config.OptionsReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class NodeFlagsTest {
  @Test
  void flags_set_their_keys_and_a_single_port_overrides_the_base_port() {
    var parsed =
        Main.commandLine()
            .parseArgs(
                "node",
                "--name=a",
                "--seeds=x:1,y:2",
                "--unencrypted",
                "--role=r",
                "--role=s",
                "--link-port=9");
    var values = NodeFlags.values(parsed.subcommand().commandSpec(), 8000);

    var options = OptionsReader.layered(Path.of(""), Map.of(), values).node();

    assertThat(options.seeds()).hasToString("[x:1, y:2]");
    assertThat(options.roles()).containsExactly("r", "s");
    assertThat(options.security().unencrypted()).isTrue();
    assertThat(
            List.of(
                options.gossipPort(),
                options.linkPort(),
                options.admin().getPort(),
                options.arbiterPort()))
        .containsExactly(8000, 9, 8200, 8300);
  }

  @Test
  void flags_accept_the_spellings_of_files() {
    var parsed =
        Main.commandLine()
            .parseArgs(
                "node",
                "--name=a",
                "--seeds=x:1, y:2 z:3",
                "--role=r,s",
                "--weight=2.0",
                "--data-dir=~/r");
    var values = NodeFlags.values(parsed.subcommand().commandSpec(), null);

    var options = OptionsReader.layered(Path.of(""), Map.of(), values).node();

    assertThat(options.seeds()).hasToString("[x:1, y:2, z:3]");
    assertThat(options.roles()).containsExactly("r", "s");
    assertThat(options.weight()).isEqualTo(2);
    assertThat(options.dataDirectory().orElseThrow()).isAbsolute();
  }

  @Test
  void every_flag_has_a_key_in_reference_conf() {
    var reference = ConfigFactory.defaultReference();
    assertThat(NodeFlags.addTo(CommandSpec.create()).options())
        .allMatch(flag -> reference.hasPath((String) flag.userObject()));
  }
}
