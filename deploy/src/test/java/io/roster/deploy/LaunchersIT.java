package io.roster.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launchers of the checkout, the archive and the image, with a Java that runs $PROBE. */
class LaunchersIT {
  private static final String INSTALL =
      """
      cd ..
      mkdir -p "$0"/{bin,lib,conf,.mvn,deploy/src/image,target/launcher/build}
      cp roster "$0/checkout"
      cp .mvn/find-jdk.sh "$0/.mvn"
      cp deploy/registry-app/src/roster "$0/bin/archive"
      cp -r deploy/src/image/bin "$0/deploy/src/image"
      cd "$0"
      sed -i.old 's,/sys/fs/cgroup,.,' deploy/src/image/bin/start-java.sh
      for to in bin lib; do cp deploy/src/image/bin/* $to; done
      sed 's,/opt/roster,.,g' bin/roster >image
      echo 'JAVA_VERSION="25"' >release
      { echo '#!/bin/bash'; echo 'eval "$PROBE"'; } | tee bin/java >bin/javac
      { echo '#!/bin/bash'; echo 'echo "${OMP_NUM_THREADS:-${PROCESSORS:-2}}"'; } >bin/nproc
      chmod +x bin/*
      echo 'roster.name = a # no modules' >plain.conf
      echo 'roster.cluster.certs = a' >tls.conf
      echo 'roster.modules = [a.jar]' | iconv -t UTF-16 >code.conf
      { echo -XX:+UseParallelGC; echo '# -XX:+UseZGC'; } >'my options'
      touch .mvn/commit.sh
      for to in . conf target/launcher/build; do
        echo -XX:+UseG1GC >$to/node.args
        touch $to/{jvm.args,java.args,started}
      done
      ln -s build target/launcher/current
      """;

  private static final String PRINT_OPTIONS = "echo \"$JDK_JAVA_OPTIONS $*\"";
  private static final String QUICK_NODE = "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize";
  private static final String TLS_NODE = "GHASH";

  private final Path folder;

  LaunchersIT(@TempDir Path folder) throws IOException, InterruptedException {
    this.folder = folder;
    Program.run("bash", "-ec", INSTALL, folder.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"checkout", "bin/archive", "image"})
  void no_assignment_of_a_launcher_changes_a_variable_of_the_caller(String launcher)
      throws Exception {
    String scripts =
        Files.readString(folder.resolve(launcher))
            + Files.readString(folder.resolve("lib/start-java.sh"));
    var given = new HashMap<>(Map.of("PROBE", "env"));
    Pattern.compile("\\b([a-z]\\w*)=")
        .matcher(scripts)
        .results()
        .forEach(it -> given.put(it.group(1), "the \"caller's\"\n$(value) *"));

    String seen = "\n" + run(launcher, "lock", given);

    assertThat(given).containsKeys("java", "options");
    given.forEach((name, value) -> assertThat(seen).contains("\n" + name + "=" + value + "\n"));
    assertThat(seen).doesNotContain("JAVA_HOME", "_roster");
  }

  @Test
  void java_learns_the_callers_value_of_what_is_exported_for_it() throws Exception {
    String seen =
        run("image", "lock", Map.of("_JAVA_SR_SIGNUM", "12", "PROBE", "echo \"$@\"; env"));

    assertThat(seen)
        .contains(
            "-Droster.caller._JAVA_SR_SIGNUM==12 ",
            "\n_JAVA_SR_SIGNUM=26",
            "-Droster.caller.ROSTER_ADMIN= ",
            "\nROSTER_ADMIN=http");
  }

  @ParameterizedTest
  @CsvSource({
    "checkout, lock, JAVA_TOOL_OPTIONS, -XX:+UseG1GC, G1",
    "checkout, node, ROSTER_JAVA_OPTS, -XX:+UseSerialGC, Serial",
    "bin/archive, lock, JAVA_TOOL_OPTIONS, -Dtext=-XX:+UseG1GC, Serial",
    "bin/archive, cluster, JDK_JAVA_OPTIONS, \"@my options\", Parallel",
    "bin/archive, node, JAVA_TOOL_OPTIONS, -XX:+UseG1GC, G1",
    "bin/archive, node, _JAVA_OPTIONS, -XX:+UseParallelGC, Parallel",
    "bin/archive, node, ROSTER_JAVA_OPTS, -XX:-UseG1GC -XX:+UseSerialGC, Serial",
    "image, register, JDK_JAVA_OPTIONS, -XX:+UseG1GC, G1",
    "image, node, JDK_JAVA_OPTIONS, -XX:+UseSerialGC, Serial",
    "image, node, JAVA_TOOL_OPTIONS, -XX:+UseParallelGC, Parallel",
    "image, node, ROSTER_JAVA_OPTS, -XX:+UseParallelGC, G1"
  })
  void the_users_collector_replaces_that_of_the_launcher(
      String launcher, String command, String variable, String options, String collector)
      throws Exception {
    String probe = "\"$JDK/bin/java\" \"${@:1:$#-2}\" -Xlog:gc -version";

    assertThat(run(launcher, command, Map.of(variable, options, "PROBE", probe)))
        .contains("Using " + collector);
  }

  @ParameterizedTest
  @CsvSource({
    "checkout, node, PROCESSORS, 4, true",
    "checkout, node, PROCESSORS, 5, false",
    "checkout, node, OMP_NUM_THREADS, 16, true",
    "checkout, node, ROSTER_JAVA_OPTS, -XX:ActiveProcessorCount=16, false",
    "checkout, cluster, PROCESSORS, 2, true",
    "checkout, cluster --module a.jar, PROCESSORS, 2, false",
    "bin/archive, cluster, PROCESSORS, 2, true",
    "bin/archive, node --config plain.conf, PROCESSORS, 2, true",
    "bin/archive, node --config code.conf, PROCESSORS, 2, false",
    "bin/archive, node --config=/dev/stdin, PROCESSORS, 2, false",
    "bin/archive, node @flags, PROCESSORS, 2, false",
    "bin/archive, node, ROSTER_JAVA_OPTS, -XX:-TieredCompilation, false",
    "bin/archive, node, JAVA_TOOL_OPTIONS, -XX:TieredStopAtLevel=4, false",
    "image, cluster, PROCESSORS, 2, true",
    "image, node, JDK_JAVA_OPTIONS, -Xmx1g, true",
    "image, node, ROSTER_MODULES, a.jar, false"
  })
  void a_small_node_without_modules_has_only_the_quick_compiler(
      String launcher, String command, String variable, String value, boolean isQuick)
      throws Exception {
    String options = run(launcher, command, Map.of(variable, value, "PROBE", PRINT_OPTIONS));

    assertThat(options.contains(QUICK_NODE)).as(options).isEqualTo(isQuick);
  }

  @ParameterizedTest
  @CsvSource({
    "checkout, node --module a.jar, PROCESSORS, 4, true",
    "checkout, node --module a.jar, PROCESSORS, 5, false",
    "checkout, node --certs a, PROCESSORS, 2, false",
    "bin/archive, cluster --module a.jar, PROCESSORS, 2, true",
    "bin/archive, node, JAVA_TOOL_OPTIONS, -XX:TieredStopAtLevel=4, true",
    "bin/archive, node --module a.jar, JAVA_TOOL_OPTIONS, -XX:Tier4CompileThreshold=9, false",
    "bin/archive, node --module a.jar, ROSTER_JAVA_OPTS, -XX:-TieredCompilation, false",
    "image, node, ROSTER_MODULES, a.jar, true"
  })
  void a_small_node_with_the_optimizing_compiler_uses_it_only_for_hot_code(
      String launcher, String command, String variable, String value, boolean isLate)
      throws Exception {
    String options = run(launcher, command, Map.of(variable, value, "PROBE", PRINT_OPTIONS));

    assertThat(options.contains("Tier4InvocationThreshold=50000")).as(options).isEqualTo(isLate);
  }

  @ParameterizedTest
  @CsvSource({
    "checkout, node --certs a, PROCESSORS, 4, true",
    "checkout, node --certs a, PROCESSORS, 5, false",
    "checkout, node --certs a --module a.jar, PROCESSORS, 2, false",
    "bin/archive, node --config tls.conf, PROCESSORS, 2, true",
    "bin/archive, node --certs=a, ROSTER_JAVA_OPTS, -XX:TieredStopAtLevel=4, false",
    "bin/archive, node --certs=a, ROSTER_JAVA_OPTS, -XX:CICompilerCount=1, false",
    "bin/archive, node --certs=a, JAVA_TOOL_OPTIONS, -XX:CompileThresholdScaling=2, false",
    "image, node, ROSTER_CLUSTER_CERTS, a, true"
  })
  void a_small_node_with_certificates_optimizes_its_cryptography(
      String launcher, String command, String variable, String value, boolean isLimited)
      throws Exception {
    String options = run(launcher, command, Map.of(variable, value, "PROBE", PRINT_OPTIONS));

    assertThat(options.contains(TLS_NODE)).as(options).isEqualTo(isLimited);
  }

  @ParameterizedTest
  @CsvSource({
    "conf/node.args, -XX:TieredStopAtLevel=4",
    "conf/node.args, -XX:CompileThresholdScaling=2",
    "release, GRAALVM_VERSION=25"
  })
  void a_compiler_that_the_installation_chooses_is_not_limited(String file, String line)
      throws Exception {
    Files.writeString(folder.resolve(file), line);

    assertThat(run("bin/archive", "node --certs=a", Map.of("PROBE", PRINT_OPTIONS)))
        .contains(QUICK_NODE)
        .doesNotContain(TLS_NODE);
  }

  @Test
  void java_optimizes_the_cipher_and_compiles_other_code_without_profiling() throws Exception {
    // With -Xbatch, a thread waits for each compilation.
    String probe =
        "\"$JDK/bin/java\" \"${@:1:$#-3}\" -Xbatch -XX:+PrintCompilation -cp \"$TESTS\" \"$MAIN\"";
    var tests = Path.of(Encrypts.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    var variables =
        Map.of("PROBE", probe, "TESTS", tests.toString(), "MAIN", Encrypts.class.getName());

    assertThat(run("bin/archive", "node --certs=a", variables))
        .containsPattern(" 4 +\\S+GHASH::update ")
        .doesNotContainPattern("GHASH::update .*SKIPPED")
        .containsPattern(" 1 +javax.crypto.Cipher::update ")
        .doesNotContainPattern(" 3 +javax.crypto.Cipher::update ");
  }

  static final class Encrypts {
    static void main() throws GeneralSecurityException {
      var cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(new byte[32], "AES"));
      for (int i = 0; i < 1_000; i++) {
        var _ = cipher.update(new byte[64]);
      }
    }

    private Encrypts() {}
  }

  @ParameterizedTest
  @CsvSource({"400000, true", "400001, false", "max, false"})
  void the_cpu_limit_of_a_container_counts(String quota, boolean isQuick) throws Exception {
    Files.writeString(folder.resolve("cpu.max"), quota + " 100000\n");

    String options = run("bin/archive", "node", Map.of("PROCESSORS", "64", "PROBE", PRINT_OPTIONS));

    assertThat(options.contains(QUICK_NODE)).as(options).isEqualTo(isQuick);
  }

  @ParameterizedTest
  @CsvSource({
    "-XX:-UseTransparentHugePages, HugePages",
    "-XX:+UseLargePages, HugePages",
    "-XX:ReservedCodeCacheSize=64m, CodeCache"
  })
  void no_default_overrides_an_option_that_java_reads_earlier(String option, String overriding)
      throws Exception {
    var variables = Map.of("JAVA_TOOL_OPTIONS", option, "PROBE", PRINT_OPTIONS);

    assertThat(run("bin/archive", "node", variables))
        .contains("TieredStopAtLevel=1")
        .doesNotContain(overriding);
  }

  @Test
  void a_module_among_the_libraries_keeps_the_optimizing_compiler() throws Exception {
    try (var jar = new ZipOutputStream(Files.newOutputStream(folder.resolve("lib/shop.jar")))) {
      jar.putNextEntry(new ZipEntry("META-INF/services/io.roster.worker.RosterModule"));
    }

    assertThat(run("bin/archive", "node", Map.of("PROBE", PRINT_OPTIONS)))
        .contains("shop.jar")
        .doesNotContain(QUICK_NODE);
  }

  private String run(String launcher, String command, Map<String, String> variables)
      throws IOException, InterruptedException {
    var builder = new ProcessBuilder("bash", launcher).directory(folder.toFile());
    builder.command().addAll(List.of(command.split(" ")));
    builder.environment().clear();
    builder.environment().put("PATH", folder + "/bin:/usr/bin:/bin");
    builder.environment().put("JDK", System.getProperty("java.home"));
    builder.environment().put("ROSTER_AOT", "off");
    builder.environment().putAll(variables);
    var process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
