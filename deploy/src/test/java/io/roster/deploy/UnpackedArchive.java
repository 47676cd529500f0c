package io.roster.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The release archive in a read-only folder with spaces in its path. It is started through symbolic
 * links from another folder, with an environment that names only Java.
 */
record UnpackedArchive(Path folder, Path home) implements AutoCloseable {

  record Result(int exitCode, String out, String err) {}

  static UnpackedArchive in(Path folder) throws IOException, InterruptedException {
    String archive =
        requireNonNull(System.getProperty("roster.archive"), "set by ./mvnw -Pfull verify");
    Path home = Files.createDirectories(folder.resolve("my tools/roster (new)"));
    Program.run("tar", "-xzf", archive, "--strip-components=1", "-C", home.toString());
    Program.run("chmod", "-R", "a-w", home.toString());
    Files.createSymbolicLink(folder.resolve("current"), folder.relativize(home));
    Files.createSymbolicLink(folder.resolve("roster"), Path.of("current/bin/roster"));
    Files.createDirectory(folder.resolve("my work"));
    return new UnpackedArchive(folder, home);
  }

  /** The working directory of commands. */
  Path work() {
    return folder.resolve("my work");
  }

  /** The arguments are separated by spaces. */
  ProcessBuilder command(String arguments) {
    var builder = new ProcessBuilder(("../roster " + arguments).split(" ", -1));
    builder.directory(work().toFile()).environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder;
  }

  /** Fails if the command changes the archive's files, as root could. */
  Result run(Map<String, String> environment, String arguments)
      throws IOException, InterruptedException {
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    var builder = command(arguments).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().putAll(environment);
    List<String> before = files();
    var process = builder.start();
    try {
      int exitCode = process.waitFor();
      assertThat(files()).isEqualTo(before);
      return new Result(exitCode, Files.readString(out), Files.readString(err));
    } finally {
      process.destroyForcibly();
    }
  }

  private List<String> files() throws IOException {
    var found = new ArrayList<String>();
    try (var files = Files.walk(home)) {
      for (Path file : files.sorted().toList()) {
        found.add(file + " " + Files.getLastModifiedTime(file));
      }
    }
    return found;
  }

  /** Lets the test delete the folder. */
  @Override
  public void close() throws IOException {
    try (var files = Files.walk(home)) {
      files.forEach(file -> file.toFile().setWritable(true));
    }
  }
}
