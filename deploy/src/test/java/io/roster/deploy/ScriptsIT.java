package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ScriptsIT {
  /**
   * Stands in for each platform. A restarted voter fails one check, and the voter "down" all. While
   * "late" starts, "b" fails for good.
   */
  private static final String PLATFORM =
      """
      platform() {
        for word; do case $word in a | b | down | late) name=$word ;; esac; done
        if [[ $* == *daemon-reload ]]; then
          : >$name.reloaded
        elif [[ $* == *'systemctl restart'* ]] && ! rm $name.reloaded; then
          echo "old unit on $name" >>log
        elif [[ $* != *'healthcheck --voting' ]]; then
          echo "restart $name" >>log; : >$name
        elif [ -e $name ]; then
          rm $name; false
        elif [ $name = late ] && [ ! -e b.lost ]; then
          : >b.lost; false
        else
          [ $name != down ] && [ ! -e $name.lost ] && echo "ready $name" >>log
        fi
      }
      docker() { platform "$@"; }; kubectl() { platform "$@"; }; ssh() { platform "$@"; }; sleep() { :; }
      export -f platform docker kubectl ssh sleep
      script=$PWD/registry/update-voters
      cd "$0" && : >log && "$script" "$@" &>/dev/null
      echo "exit $?" | cat log -
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"compose", "kubernetes", "systemd"})
  void a_voter_is_restarted_only_while_the_others_are_ready(String platform) throws Exception {
    assertThat(update(platform, "a", "b"))
        .containsExactly(
            "ready b", "restart a", "ready a", "ready a", "restart b", "ready b", "exit 0");
    assertThat(update(platform, "a", "down")).containsExactly("exit 1");
  }

  @Test
  void a_voter_that_fails_during_the_wait_for_another_stops_the_update() throws Exception {
    assertThat(update("compose", "a", "b", "late")).containsExactly("ready b", "exit 1");
  }

  @Test
  void a_checkout_with_autocrlf_keeps_the_line_ends() throws Exception {
    String checkout =
        """
        cp ../.gitattributes ../roster "$0" && cd "$0" && git init -q && git add . &&
        rm roster && git -c core.autocrlf=true checkout -- roster
        """;
    Program.run("bash", "-c", checkout, folder.toString());

    assertThat(folder.resolve("roster")).content().doesNotContain("\r");
  }

  private Stream<String> update(String... arguments) throws Exception {
    String[] shell = {"bash", "-c", PLATFORM, folder.toString()};
    return Program.run(ObjectArrays.concat(shell, arguments, String.class)).lines();
  }
}
