package io.roster.node.config.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import io.roster.net.internal.input.UserValues;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * One value of {@code --module}: a jar, or jars and folders that are joined like a class path and
 * share a class loader.
 */
public record ModulePath(List<Path> entries) {

  public static final String HELP =
      "Jar with a RosterModule. Join it with its libraries like a class path:"
          + " app.jar:api.jar:FOLDER. Repeatable.";

  public static final String REMEDY =
      "Each --module has its own class loader. Join a jar with its libraries, as in --module "
          + String.join(File.pathSeparator, "server.jar", "api.jar", "FOLDER");

  /** An existing file is one entry, even if its path has the separator. */
  public static ModulePath of(Path value) {
    if (Files.exists(value)) {
      return new ModulePath(List.of(value));
    }
    return new ModulePath(
        Splitter.on(File.pathSeparatorChar)
            .omitEmptyStrings()
            .splitToStream(value.toString())
            .map(entry -> UserValues.path(CharMatcher.is('*').trimTrailingFrom(entry)))
            .toList());
  }

  /**
   * Checks a value before nodes are started with it.
   *
   * @throws IllegalArgumentException unless it names a jar, and otherwise only jars and folders
   */
  public static void requireJars(Path value) {
    String problem = "option --module: expected a readable jar, got: %s (%s)";
    List<Path> jars = of(value).namedJars();
    checkArgument(!jars.isEmpty(), problem, value, "not a file");
    for (Path jar : jars) {
      checkArgument(Files.isRegularFile(jar), problem, jar, "not a file");
      try (var file = new JarFile(jar.toFile())) {
        checkArgument(
            file.stream().noneMatch(it -> it.getName().startsWith("BOOT-INF/")),
            "option --module: expected a jar with a module, got: the Spring Boot application %s. Use --node-command 'java -jar %s'",
            jar,
            jar);
      } catch (IOException e) {
        throw new IllegalArgumentException(problem.formatted(jar, e.getMessage()), e);
      }
    }
  }

  /** Sentences to append to the message of a failure that a missing class caused, or nothing. */
  public static String adviceFor(Throwable failure) {
    return Throwables.getRootCause(failure) instanceof ClassNotFoundException missing
        ? ". The class %s is missing. %s".formatted(missing.getMessage(), REMEDY)
        : "";
  }

  /** The entries that are not folders. */
  public List<Path> namedJars() {
    return entries.stream().filter(entry -> !Files.isDirectory(entry)).distinct().toList();
  }

  /** The entries, with the jars of each folder after it, sorted by name. */
  public List<Path> classPath() {
    return entries.stream()
        .flatMap(entry -> Stream.concat(Stream.of(entry), jarsIn(entry).stream()))
        .toList();
  }

  private List<Path> jarsIn(Path entry) {
    // A folder that stands alone holds the classes of a module.
    if (entries.size() == 1 || !Files.isDirectory(entry)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(entry)) {
      return files
          .filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".jar"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new IllegalArgumentException("expected a readable folder of jars, got: " + entry, e);
    }
  }
}
