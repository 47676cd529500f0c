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
  private static final List<String> FLAGS =
      List.of("--name=b", "--port=7002", "--quorum=a,b", "--store=memory");
  private final Path log;

  EmbeddedLaunchIT(@TempDir Path folder) {
    log = folder.resolve("b.log");
  }

  private ChildNode start(String command) {
    return EmbeddedLaunch.start(command, FLAGS, new Detour(1, 2, 7002, List.of()).variables(), log);
  }

  private String causeOf(String command) throws InterruptedException {
    ChildNode node = start(command);
    node.process().waitFor();
    node.kill();
    return node.cause();
  }

  @Test
  void a_command_gets_its_options_and_must_not_exit() throws Exception {
    String cause =
        causeOf("echo 'two  words' $ROSTER_NAME $ROSTER_ADMIN_PORT $SERVER_PORT $ROSTER_STORE");

    assertThat(cause).contains("must stay in the foreground", "two  words b 7202 7502 memory");
  }

  @Test
  void a_given_store_resets_the_login_and_the_data_source_of_an_application() throws Exception {
    assertThat(causeOf("env | grep -e STORE_PASSWORD -e SPRING_APPLICATION_JSON"))
        .contains("ROSTER_STORE_PASSWORD_FILE=", "\"roster.use-data-source\":false");
  }

  @Test
  void a_long_line_of_output_is_cut() throws Exception {
    assertThat(causeOf("printf '%09000d' 0")).endsWith("0...").hasSizeLessThan(3_000);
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
