package io.roster.testkit.network;

import io.roster.testkit.internal.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Checks whether the user can create network namespaces, and builds the commands for it. */
public final class NetnsSupport {

  private static final List<String> TOOLS = List.of("unshare", "nsenter", "ip", "nft");

  private NetnsSupport() {}

  /** Explains what is missing and how to get it; empty if namespaces work. */
  public static Optional<String> missing() {
    if (!System.getProperty("os.name").equals("Linux")) {
      return Optional.of("network namespaces need Linux, got: " + System.getProperty("os.name"));
    }
    var tools = TOOLS.stream().filter(tool -> find(tool).isEmpty()).toList();
    if (!tools.isEmpty()) {
      return Optional.of(
          "expected the tools %s, missing: %s (Debian: apt-get install iproute2 nftables util-linux)"
              .formatted(TOOLS, tools));
    }
    if (!allowed()) {
      return Optional.of(
          """
          expected root or a user namespace, and neither is allowed here: run as root, or allow user \
          namespaces (sysctl -w kernel.unprivileged_userns_clone=1; on Ubuntu also \
          sysctl -w kernel.apparmor_restrict_unprivileged_userns=0; in a container --privileged)""");
    }
    return Optional.empty();
  }

  /** The command prefix for the first namespace. Non-root users also need a user namespace. */
  static List<String> unshareFirst() {
    return isRoot()
        ? List.of(tool("unshare"), "--net", "--")
        : List.of(tool("unshare"), "--user", "--map-root-user", "--net", "--");
  }

  /** The command prefix that enters the namespaces of {@code pid}. */
  static List<String> enter(long pid) {
    var command = new ArrayList<>(List.of(tool("nsenter"), "--target", String.valueOf(pid)));
    if (!isRoot()) {
      command.addAll(List.of("--user", "--preserve-credentials"));
    }
    command.addAll(List.of("--net", "--"));
    return command;
  }

  static String tool(String name) {
    return find(name).map(Path::toString).orElse(name);
  }

  private static boolean allowed() {
    try {
      var command = new ArrayList<>(unshareFirst());
      command.add("true");
      var probe = new ProcessBuilder(command);
      probe.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
      var process = probe.start();
      return process.waitFor(10, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Root inside an existing user namespace is sufficient. */
  private static boolean isRoot() {
    try {
      return Files.getAttribute(Path.of("/proc/self"), "unix:uid") instanceof Integer uid
          && uid == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /*
   * Also searches the system folders, which are often not in a normal user's PATH.
   */
  private static Optional<Path> find(String tool) {
    return SearchPath.find(tool, "/usr/sbin", "/sbin", "/usr/bin", "/bin").findFirst();
  }
}
