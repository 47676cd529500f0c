package io.roster.testkit.drill.internal.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import io.roster.testkit.cluster.JvmLaunch;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Drills modules under a Java client. The example of the auctions covers Spring Boot. */
@Tag("slow")
@Timeout(900)
class DeployDrillIT {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** Its main() is the load, which calls each of the idle counters only once. */
  private static final String OLD =
      """
      import io.roster.core.server.*;
      import io.roster.net.client.RosterClient;
      import io.roster.worker.*;
      import java.time.Duration;

      public class Counters implements RosterModule {
        public record Count(long n) {}

        public record Total(long n) {}

        public record Add(ReplyTo<Total> reply) {}

        public static class Counter implements Worker<Count, Add> {
          public Count initialState() { return new Count(0); }

          public Next<Count> handle(Add add, Count count) {
            add.reply().reply(new Total(count.n()));
            return Next.proceed(new Count(count.n() + 1));
          }
        }

        static final WorkerType<Count, Add, String> TYPE =
            WorkerType.perId("counter", Counter.class, _ -> new Counter());

        public void install(ModuleContext context) { context.worker(TYPE); }

        void main() {
          var client = RosterClient.connect(System.getenv("ROSTER_CONNECT"), this);
          for (int i = 0; ; i++) {
            String id = i < 100 ? "idle" + i : "busy" + i % 20;
            client.worker(TYPE, id).call(Add::new, Duration.ofSeconds(60));
          }
        }
      }
      """;

  private final Path folder;
  private final StringWriter out = new StringWriter();

  DeployDrillIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void an_appended_component_and_a_renamed_reply_pass() throws IOException {
    String next =
        OLD.replace("Count(long n)", "Count(long n, String note)")
            .replace("Count(0)", "Count(0, \"\")")
            .replace("n() + 1)", "n() + 1, \"new\")")
            .replace("Total", "Sum");

    int code = drill(next, "--store=jdbc:sqlite:" + folder.resolve("counters.db"));

    assertThat(out.toString())
        .containsPattern("pass: 7 of 7 steps; calls: [1-9]\\d+, failed: 0; unreadable states: 0")
        .containsPattern("\\| roll back a +(\\| +\\d+ ){3}\\| +120 ");
    assertThat(code).isZero();
  }

  @Test
  void a_raised_version_fails_only_at_the_end_of_the_rollback() throws IOException {
    String next =
        OLD.replace(
            "new Counter());",
            "new Counter()).withVersion(2).withMigration(1, Count.class, it -> it);");

    int code = drill(next, "--no-quorum");

    assertThat(out.toString())
        .contains("only the killed node could read the state", "which only newer code can read")
        .containsPattern("\\| kill a +\\| +\\d+ \\| +0 \\| +[1-9]\\d* \\| +120 \\| +0 \\| +[1-9]")
        .containsPattern("\\| roll back b +\\| +\\d+ \\| +0 \\| +0 \\| +120 \\| +0 ")
        .contains("expected no failed call", "expected no unreadable state");
    assertThat(code).isOne();
  }

  private int drill(String next, String flag) throws IOException {
    Path old = jar("old", OLD);
    var words = new ArrayList<>(List.of("drill", "app", "--logs=" + folder.resolve("logs"), flag));
    words.addAll(List.of("--from=" + old, "--module=" + jar("new", next)));
    words.addAll(List.of("--hold=2s", "--warm-up=3s", "--recover-within=3m", "--"));
    words.addAll(List.of(System.getProperty("java.home") + "/bin/java", JvmLaunch.NODE_LOGGING));
    words.addAll(List.of("-Xmx256m", "-cp", old + File.pathSeparator + CLASS_PATH, "Counters"));
    int code =
        Main.run(
            new PrintWriter(out),
            new PrintWriter(System.err, true, StandardCharsets.UTF_8),
            words.toArray(String[]::new));
    System.err.println(out);
    return code;
  }

  private Path jar(String name, String source) throws IOException {
    Path classes = Files.createDirectories(folder.resolve(name));
    Path file = Files.writeString(classes.resolve("Counters.java"), source);
    run("javac", "-proc:none", "-cp", CLASS_PATH, file.toString());
    run("jar", "--create", "--file", classes + ".jar", "-C", classes.toString(), ".");
    return Path.of(classes + ".jar");
  }

  private static void run(String tool, String... args) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, args))
        .isZero();
  }
}
