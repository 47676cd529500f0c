package io.roster.junit.stored;

import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** What the recorders share. They have only the jars of a release, and so no Awaitility. */
final class Recording {

  static final Duration DEADLINE = Duration.ofMinutes(2);

  private Recording() {}

  static NodeOptions options(String name) {
    var options = NodeOptions.loopback(name).port(0).withPreset(Preset.LAN);
    try {
      return options.withStore("memory");
    } catch (IllegalArgumentException _) {
      return options; // up to release 7, memory is the default and has no name
    }
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long begun = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - begun > DEADLINE.toNanos()) {
        throw new IllegalStateException("waited in vain for " + what);
      }
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }

  /** Repeats a command until it succeeds. */
  static void roster(RosterNode node, String command, String argument) throws Exception {
    String admin = "--admin=127.0.0.1:" + node.adminAddress().getPort();
    var out = new PrintWriter(new StringWriter());
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    await("roster " + command, () -> Main.run(out, err, command, argument, admin) == 0);
  }
}
