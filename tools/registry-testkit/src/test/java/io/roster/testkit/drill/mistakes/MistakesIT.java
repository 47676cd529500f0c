package io.roster.testkit.drill.mistakes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drills each application of this package and its twin, without a check of their own. */
@Tag("slow")
@Timeout(1200)
class MistakesIT {
  /**
   * An application, and what the drill says of its mistake.
   *
   * @param keep the prefix of its names that always need an owner, or empty
   */
  record Mistake(Class<?> type, String keep, String words) {
    @Override
    public String toString() {
      return type.getSimpleName();
    }
  }

  /** Only a check of the user can find {@link WorkOutsideLock}. */
  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake(
              SwallowedInterrupt.class,
              "invoices",
              "the leader of invoices .* ran on.*Faulty.lead"),
          new Mistake(
              UncancelledSchedule.class, "reconciler", "work outlived .* reconciler.*schedule"),
          new Mistake(StaleLeaderFlag.class, "mailer", "work outlived .* mailer.*sendMails"),
          new Mistake(UncheckedLock.class, "", "importer .* kept the lock open.*importFile"),
          new Mistake(UnreleasedLock.class, "", "settlement .* exited without unlocking"),
          new Mistake(RegisteredOnce.class, "brokers/", "did not return: brokers/"),
          new Mistake(
              IgnoredExit.class, "prices", "prices .*IgnoringServer.* trapped the exit signal"),
          new Mistake(BlockedHandler.class, "exporter", "exporter .* ran on.*AllPages.handle"));

  private final Path folder;
  private final StringWriter out = new StringWriter();

  MistakesIT(@TempDir Path folder) {
    this.folder = folder;
  }

  static List<Mistake> mistakes() {
    return MISTAKES;
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void a_mistake_fails_a_strict_drill_that_points_at_it(Mistake mistake) throws Exception {
    int code = drill(List.of(mistake), "Faulty", "--faults=split");

    assertThat(findings()).containsPattern(mistake.words());
    assertThat(code).isOne();
  }

  /** Without voters, the side that is cut off keeps its names, and loses only in the heal. */
  @Test
  void code_that_outlives_its_right_is_also_found_without_voters() throws Exception {
    List<Mistake> zombies =
        MISTAKES.stream().filter(it -> it.words().matches(".*(ran on|kept).*")).toList();

    int code = drill(zombies, "Faulty", "--faults=split", "--no-quorum");

    zombies.forEach(it -> assertThat(findings()).containsPattern(it.words()));
    assertThat(code).isOne();
  }

  /** In one cluster, the drill could also blame the writes of one twin on another. */
  @ParameterizedTest
  @ValueSource(strings = {"--nodes=3", "--no-quorum"})
  void all_twins_pass_together(String mode) throws Exception {
    var all = new ArrayList<>(MISTAKES);
    all.add(new Mistake(WorkOutsideLock.class, "", ""));

    int code = drill(all, "Correct", mode, "--recover-within=3m");

    assertThat(code).as("%s", out).isZero();
  }

  /** Only the warnings and complaints, because every verdict has the names of --keep. */
  private String findings() {
    var verdict = JsonParser.parseString(out.toString()).getAsJsonObject();
    return verdict.get("warnings") + " " + verdict.get("complaints");
  }

  private int drill(List<Mistake> applications, String version, String... flags) throws Exception {
    var args = new ArrayList<>(List.of("drill", "app", "--strict", "--json", "--seed=1"));
    args.add("--logs=" + folder.resolve("logs"));
    Collections.addAll(args, flags);
    for (Mistake application : applications) {
      args.add("--module=" + jar(Class.forName(application.type().getName() + "$" + version)));
      if (!application.keep().isEmpty()) {
        args.add("--keep=" + application.keep());
      }
    }
    return Main.run(
        new PrintWriter(out),
        new PrintWriter(System.err, true, StandardCharsets.UTF_8),
        args.toArray(String[]::new));
  }

  /** The jar only selects the module. The nodes have this test's class path, and so the rest. */
  private Path jar(Class<?> module) throws IOException {
    Path jar = folder.resolve(module.getNestHost().getSimpleName() + ".jar");
    String entry = module.getName().replace('.', '/') + ".class";
    try (var file = new JarOutputStream(Files.newOutputStream(jar));
        InputStream bytes = requireNonNull(module.getResourceAsStream("/" + entry))) {
      file.putNextEntry(new JarEntry(entry));
      bytes.transferTo(file);
    }
    return jar;
  }
}
