package io.roster.node.cli.internal.launch;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Sets up a JVM with this one's executable and class path. The nodes of {@code roster cluster}, the
 * drills, the demo, the benchmarks and the tests all start this way. Not thread-safe.
 */
public final class ChildJvm {
  private final List<String> options = new ArrayList<>();
  private final Map<String, String> variables = new HashMap<>();
  private String classPath = System.getProperty("java.class.path");
  private Predicate<String> isWithheld = _ -> false;

  /** Adds the options of this JVM that begin with one of the prefixes. */
  public ChildJvm inherit(String... prefixes) {
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> Stream.of(prefixes).anyMatch(option::startsWith))
        .forEach(options::add);
    return this;
  }

  /** A later option overrides an earlier one, and {@code -cp} overrides the class path. */
  public ChildJvm options(List<String> more) {
    options.addAll(more);
    return this;
  }

  /** Starts a JVM from an AOT cache, and keeps it silent if it has to ignore that. */
  public static List<String> cacheOptions(String file) {
    return List.of("-XX:AOTCache=" + file, "-Xlog:aot*=off,cds*=off");
  }

  public ChildJvm classPath(String path) {
    classPath = path;
    return this;
  }

  /**
   * If the launch scripts name the user's collector, it replaces that of the options so far,
   * because a JVM does not start with two. An argument file among them may choose only G1.
   */
  public ChildJvm usersCollector() {
    String collector = System.getProperty("roster.collector");
    if (collector != null) {
      options.removeIf(option -> option.matches("-XX:[+-]Use(Serial|G1)GC"));
      Collections.addAll(options, "-XX:-UseG1GC", "-XX:+Use" + collector + "GC");
    }
    return this;
  }

  /** Removes the variables with these names from the environment. */
  public ChildJvm withhold(Predicate<String> variables) {
    isWithheld = isWithheld.or(variables);
    return this;
  }

  public ChildJvm variables(Map<String, String> more) {
    variables.putAll(more);
    return this;
  }

  /** The caller chooses where the output goes, and ends the process. */
  public ProcessBuilder builder(String mainClass, List<String> arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var builder = new ProcessBuilder(java, "-cp", classPath);
    builder.command().addAll(options);
    builder.command().add(mainClass);
    builder.command().addAll(arguments);
    builder.environment().keySet().removeIf(isWithheld);
    builder.environment().putAll(variables);
    return builder;
  }
}
