package io.roster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class JvmClusterIT {

  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir Path folder;
  private JvmCluster cluster;

  @BeforeEach
  void open() {
    cluster = JvmCluster.open(folder, line -> line.startsWith("ready"));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void a_jvm_becomes_ready_and_communicates_over_pipes() throws Exception {
    var heard = new LinkedBlockingQueue<String>();
    var node = cluster.start(echo("a"), heard::add);

    assertThat(node.awaitReady(LONG)).isEqualTo("ready a");
    node.writeLine("hello");

    assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("ready a");
    assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("echo hello");
    assertThat(node.logTail()).contains("log of a");
  }

  @Test
  void an_early_exit_is_reported_with_the_log() throws Exception {
    var node = cluster.start(echo("broken"));
    node.awaitExit(LONG);

    assertThatThrownBy(() -> node.awaitReady(LONG))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("node broken: exited before it was ready, exit code 3")
        .hasMessageContaining("log of broken");
  }

  @Test
  void stop_kills_a_jvm_that_ignores_sigterm() throws Exception {
    var gentle = cluster.start(echo("gentle"));
    var stubborn = cluster.start(echo("stubborn"));
    gentle.awaitReady(LONG);
    stubborn.awaitReady(LONG);

    assertThat(gentle.stop(LONG)).isTrue();
    assertThat(stubborn.stop(Duration.ofMillis(200))).isFalse();

    assertThat(gentle.isAlive()).isFalse();
    assertThat(stubborn.isAlive()).isFalse();
  }

  @Test
  void a_paused_jvm_replies_after_it_resumes() throws Exception {
    var heard = new LinkedBlockingQueue<String>();
    var node = cluster.start(echo("a"), heard::add);
    node.awaitReady(LONG);
    node.pause();
    node.writeLine("are you there");

    await().atMost(LONG).until(() -> state(node.pid()).equals("T"));
    node.resume();

    assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("ready a");
    assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("echo are you there");
  }

  @Test
  void close_kills_all_jvms() throws Exception {
    var node = cluster.start(echo("stubborn"));
    node.awaitReady(LONG);

    cluster.close();

    assertThat(node.isAlive()).isFalse();
  }

  @Test
  void children_exit_when_their_parent_is_killed() throws Exception {
    var parent =
        cluster.start(JvmLaunch.of("parent", ParentMain.class.getName(), List.of("" + folder)));
    long child = Long.parseLong(parent.awaitReady(LONG).substring("ready ".length()));
    assertThat(ProcessHandle.of(child)).isPresent();

    parent.kill();

    await().atMost(LONG).until(() -> ProcessHandle.of(child).isEmpty());
  }

  private static JvmLaunch echo(String name) {
    return JvmLaunch.of(name, EchoMain.class.getName(), List.of(name))
        .withJvmOptions(List.of("-Xmx32m"));
  }

  private static String state(long pid) throws Exception {
    var fields = java.nio.file.Files.readString(Path.of("/proc/" + pid + "/stat"));
    return fields.substring(fields.lastIndexOf(')') + 2).split(" ", 2)[0];
  }
}
