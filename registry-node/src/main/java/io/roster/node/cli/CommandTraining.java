package io.roster.node.cli;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.node.RosterNode;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.config.HostPort;
import io.roster.node.config.OptionsReader;
import io.roster.node.config.internal.StoreUrl;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/**
 * Lists the classes that short commands load, from which the launchers create their cache. Unlike a
 * cache, the list suits any JVM, so the archive has it, and a user's first command needs no nodes.
 *
 * <p>The commands run in a second JVM, which keeps the classes of nodes out of the list.
 */
final class CommandTraining {
  private static final String NAME = "training";

  private CommandTraining() {}

  /** For the argument FILE, it writes the list FILE.classes, and picocli as FILE.jar. */
  public static void main(String[] args) {
    Training.runAndExit(
        () -> {
          Path folder = Files.createTempDirectory("roster-training");
          try {
            System.setProperty("user.home", folder.toString());
            CacheableJar.copy(CommandLine.class, folder.resolve("jar"));
            record(folder, folder.resolve("classes"));
            for (String file : List.of("jar", "classes")) {
              Files.copy(folder.resolve(file), Path.of(args[0] + "." + file), REPLACE_EXISTING);
            }
          } finally {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
          }
        });
  }

  private static void record(Path folder, Path list) throws Exception {
    Path certs = folder.resolve("certs");
    Commands.run("certs", "tls", "--client=client", "--dir=" + certs);
    Path secret = Files.writeString(folder.resolve("client-secret"), UUID.randomUUID().toString());
    var secrets =
        Map.of(
            "ROSTER_CLUSTER_SECRET", UUID.randomUUID().toString(),
            "ROSTER_CLUSTER_CLIENT_SECRET_FILE", secret.toString());
    try (var plain = start(folder, "plain", secrets);
        var tls = start(folder, "tls", Map.of("ROSTER_CLUSTER_CERTS", certs + "/tls"))) {
      var _ = plain.names().register(NAME, plain.system().spawn(it -> it.receive(String.class)));
      var commands =
          new ChildJvm()
              .classPath(folder.resolve("jar") + ":" + System.getProperty("java.class.path"))
              .inherit("--add-", "--enable-", "--sun-")
              .options(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"))
              .options(List.of("-XX:DumpLoadedClassList=" + list, "-Duser.home=" + folder))
              .withhold(name -> name.startsWith("ROSTER_"))
              .variables(
                  Map.of(
                      "ROSTER_ADMIN", HostPort.of(plain.adminAddress()).toString(),
                      "ROSTER_CONNECT", HostPort.of(plain.linkAddress()).toString(),
                      "ROSTER_CLUSTER_CLIENT_SECRET_FILE", secret.toString()))
              .builder(
                  Commands.class.getName(),
                  List.of(
                      "--certs=" + certs.resolve("client"),
                      "--connect=" + HostPort.of(tls.linkAddress())))
              .inheritIO()
              .start();
      try {
        if (!commands.waitFor(5, TimeUnit.MINUTES) || commands.exitValue() != RosterCommand.OK) {
          throw new IllegalStateException("expected commands that succeed, got: " + commands);
        }
      } finally {
        commands.destroyForcibly();
      }
    }
  }

  private static RosterNode start(Path folder, String name, Map<String, String> security)
      throws Exception {
    Path config = Files.writeString(folder.resolve(name + ".conf"), "roster.name = " + name);
    var options =
        OptionsReader.layered(config, security, Map.of()).node().port(0).withStore(StoreUrl.MEMORY);
    var node =
        RosterNode.builder(
                options
                    .withQuorum(name)
                    .withDataDirectory(folder.resolve(name))
                    .withClientOwns("*"))
            .start();
    Training.awaitReady(node);
    return node;
  }

  /** The second JVM. Its variables name one node, and its arguments another, with TLS. */
  static final class Commands {
    private Commands() {}

    public static void main(String[] args) {
      Main.configureLogging();
      for (String command : List.of("names", "members", "ps", "doctor", "locks", "leases")) {
        run(command);
        run(command, "--json");
      }
      run("whereis", NAME);
      run("lock", args[0], args[1], NAME, "--", "true");
      Main.main(new String[] {"lock", NAME, "--", "true"});
    }

    private static void run(String... command) {
      var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
      int code = Main.run(new PrintWriter(Writer.nullWriter()), err, command);
      // On a busy machine, the doctor may have a finding.
      if (code != RosterCommand.OK && !command[0].equals("doctor")) {
        throw new IllegalStateException("expected exit code 0 of " + command[0] + ", got: " + code);
      }
    }
  }
}
