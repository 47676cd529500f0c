package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.net.internal.detour.Detour;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedLaunchIT {
  private static final List<String> FLAGS = List.of("--name=b", "--port=7002", "--quorum=a,b");
  private final Path log;

  EmbeddedLaunchIT(@TempDir Path folder) {
    log = folder.resolve("b.log");
  }

  private ChildNode start(String command) {
    return EmbeddedLaunch.start(command, FLAGS, new Detour(1, 2, 7002, List.of()), log);
  }

  @Test
  void a_command_gets_its_options_and_must_not_exit() throws Exception {
    ChildNode node =
        start(
            "echo 'two  words' $ROSTER_NAME $ROSTER_QUORUM_VOTERS $ROSTER_ADMIN_PORT $SERVER_PORT \"[${ROSTER_STORE-unset}]\"");
    node.process().waitFor();
    node.kill();

    assertThat(node.cause())
        .contains("must stay in the foreground", "two  words b a,b 7202 7502 []");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void the_child_of_a_wrapper_is_paused_and_killed_even_outside_its_process_group()
      throws Exception {
    ChildNode node = start("setsid sh -c 'echo $$; exec sleep 600' & wait");
    var patiently = await().atMost(Duration.ofMinutes(1));
    patiently.until(() -> Files.size(log) > 0);
    var child = ProcessHandle.of(Long.parseLong(Files.readString(log).strip())).orElseThrow();
    Path stat = Path.of("/proc/" + child.pid() + "/stat");

    try (var _ = node.pause()) {
      patiently.until(() -> Files.readString(stat).contains(") T "));
    }
    patiently.until(() -> Files.readString(stat).contains(") S "));
    node.kill();
    patiently.until(() -> child.info().command().isEmpty());
  }

  @Test
  void a_boot_jar_as_a_module_points_to_the_flag() throws IOException {
    Path jar = log.resolveSibling("boot.jar");
    try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry("BOOT-INF/classes/App.class"));
    }

    assertThatThrownBy(() -> EmbeddedLaunch.check(null, List.of(jar)))
        .hasMessageContaining("--node-command 'java -jar " + jar);
  }
}
