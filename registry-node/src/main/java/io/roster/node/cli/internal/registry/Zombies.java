package io.roster.node.cli.internal.registry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** In a container without an init process, orphans that have exited stay in their group. */
final class Zombies {
  // The fields of /proc/PID/stat, counted after the program's name.
  private static final int STATE = 0;
  private static final int GROUP = 2;
  private static final int THREADS = 17;

  private Zombies() {}

  /** False on a system without {@code /proc}. */
  static boolean areAllOf(long group) {
    var members =
        ProcessHandle.allProcesses()
            .map(Zombies::fields)
            .filter(it -> it.size() > THREADS && it.get(GROUP).equals(Long.toString(group)))
            .toList();
    return !members.isEmpty()
        && members.stream()
            .allMatch(it -> it.get(STATE).equals("Z") && it.get(THREADS).equals("1"));
  }

  private static List<String> fields(ProcessHandle process) {
    try {
      String line = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
      return Splitter.on(' ').splitToList(line.substring(line.lastIndexOf(')') + 1).strip());
    } catch (IOException e) {
      return List.of();
    }
  }
}
