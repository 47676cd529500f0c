package io.roster.testkit.internal;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The command line and environment of a child JVM. */
public final class JvmCommand {
  /** Times, limits, and the login for a database that is given with {@code --store}. */
  private static final Pattern INHERITED =
      Pattern.compile(
          "ROSTER_(TRACE|CLUSTER_PRESET|STOP_.+|.+_(MAX|AFTER)|STORE_(SHARDS|USER|PASSWORD.*))");

  private JvmCommand() {}

  /** A killed node leaves its admin token behind, so {@code home} replaces the user's home. */
  public static ProcessBuilder builder(
      List<String> jvmOptions, String mainClass, List<String> arguments, Path home) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(JvmCommand::isModuleFlag)
        .forEach(command::add);
    // Before the options, so that a class path among them replaces it.
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.addAll(jvmOptions);
    command.add("-Duser.home=" + home);
    // The launch scripts name the user's collector, and a JVM does not start with two.
    String collector = System.getProperty("roster.collector");
    if (collector != null) {
      command.removeIf(option -> option.matches("-XX:[+-]Use(Serial|G1)GC"));
      command.add("-XX:+Use" + collector + "GC");
    }
    command.add(mainClass);
    command.addAll(arguments);
    var builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(JvmCommand::isSettingOfAnotherNode);
    return builder;
  }

  private static boolean isModuleFlag(String argument) {
    return argument.startsWith("--add-")
        || argument.startsWith("--enable-native-access")
        || argument.startsWith("--sun-misc-unsafe-memory-access");
  }

  /** An operator's shell can name the seeds, database and data directory of a real node. */
  static boolean isSettingOfAnotherNode(String variable) {
    return variable.startsWith("ROSTER_") && !INHERITED.matcher(variable).matches();
  }
}
