package io.roster.node.cli.internal.registry;

import static io.roster.node.cli.internal.console.AdminConsole.option;
import static io.roster.node.cli.internal.console.AdminConsole.path;
import static io.roster.node.cli.internal.console.AdminConsole.println;
import static io.roster.node.cli.internal.console.AdminConsole.variable;

import com.google.common.base.CharMatcher;
import io.roster.net.client.RosterClient;
import io.roster.net.internal.input.Secrets;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.node.admin.Json;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.internal.console.DefaultCluster;
import io.roster.node.cli.internal.console.StopSignals;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The picocli mixin of commands that are clients of a cluster: connection options and output. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before use
final class ClientConsole {
  /** A longer wait is explained to the user. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
  private static final String DEFAULT = "ports 7101 to 7105 of this machine";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private JsonOption json;

  @Option(
      names = "--connect",
      paramLabel = "HOST:PORT",
      description =
          "Link ports of nodes, separated by commas. Default: ROSTER_CONNECT, or " + DEFAULT + ".")
  private @Nullable String addresses;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Cluster name. Default: ROSTER_CLUSTER_NAME, or roster.")
  private @Nullable String cluster;

  @Option(
      names = "--certs",
      paramLabel = "DIR",
      description = "Folder with tls.crt, tls.key and ca.crt. Default: ROSTER_CLUSTER_CERTS.")
  private @Nullable Path certificates;

  @Option(
      names = "--client-secret-file",
      paramLabel = "FILE",
      description =
          "File with the client secret, for a cluster without certificates. Default: ROSTER_CLUSTER_CLIENT_SECRET_FILE, ROSTER_CLUSTER_CLIENT_SECRET or ~/.roster/secret.")
  private @Nullable Path secretFile;

  private String nodes = "";

  /** The body of a command, which returns the exit code. */
  interface Body {
    int run(RosterClient client) throws InterruptedException;
  }

  /** Runs {@code body} with a client that may not be connected yet. Ctrl-C interrupts it. */
  int run(int interruptedCode, Body body) {
    var builder = builder().label("roster-" + spec.name());
    nodes = addresses != null ? addresses : DefaultCluster.find(this::note).links(hasCredentials());
    try (var client = option("--connect", () -> builder.addresses(nodes)).open()) {
      StopSignals.interruptOnStop();
      try {
        return body.run(client);
      } catch (InterruptedException e) {
        return interruptedCode;
      } catch (IllegalStateException e) {
        if (Thread.interrupted()) {
          return interruptedCode;
        }
        throw CommandFailure.failed(plain(String.valueOf(e.getMessage())));
      }
    }
  }

  private RosterClient.Builder builder() {
    if (certificates != null && secretFile != null) {
      throw CommandFailure.usage("expected --certs or --client-secret-file, got: both");
    }
    String name =
        Optional.ofNullable(cluster).or(() -> variable("ROSTER_CLUSTER_NAME")).orElse("roster");
    Optional<Path> folder = path(certificates, "ROSTER_CLUSTER_CERTS");
    if (folder.isPresent() && secretFile == null) {
      return option("--certs", () -> RosterClient.builder(name, folder.get()));
    }
    String flag = "--client-secret-file";
    String variable = "ROSTER_CLUSTER_CLIENT_SECRET";
    String secret =
        path(secretFile, "ROSTER_CLUSTER_CLIENT_SECRET_FILE")
            .map(file -> option(flag, () -> Secrets.in(flag, file)))
            .orElseGet(
                () ->
                    option(
                        variable,
                        () -> Secrets.of(variable, System.getenv().getOrDefault(variable, ""))));
    return secret.isEmpty()
        ? option(flag, () -> RosterClient.builder(name))
        : RosterClient.builder(LinkOptions.of(name, Cookie.of(secret)));
  }

  private Optional<String> givenAddresses() {
    return Optional.ofNullable(addresses).or(() -> variable("ROSTER_CONNECT"));
  }

  private boolean hasCredentials() {
    return cluster != null
        || certificates != null
        || secretFile != null
        || Stream.of("NAME", "CERTS", "CLIENT_SECRET", "CLIENT_SECRET_FILE")
            .anyMatch(it -> variable("ROSTER_CLUSTER_" + it).isPresent());
  }

  /** Fails unless a node accepts the client within 30 s. */
  void awaitNode(RosterClient client) {
    if (client.awaitConnected(SILENCE_MAX)) {
      return;
    }
    if (client.refusal().isEmpty() && !Thread.currentThread().isInterrupted()) {
      noteNoNode();
    }
    if (!client.awaitConnected(CONNECT_TIMEOUT.minus(SILENCE_MAX))) {
      throw new IllegalStateException(
          client.refusal().orElse("no connection within " + CONNECT_TIMEOUT.toSeconds() + " s"));
    }
  }

  void noteNoNode() {
    note(
        "waiting for a node at "
            + givenAddresses().orElse(nodes + ". Run 'roster cluster', or pass --connect."));
  }

  /** Prints progress or a warning to standard error. */
  void note(String text) {
    println(err(), "roster: " + plain(text));
  }

  /** Prints one line: the text, or with {@code --json} the event. */
  void print(PrintWriter to, String text, Object event) {
    println(to, json.isOn() ? Json.line(event) : plain(text));
  }

  /** Metadata must not control the terminal. */
  private static String plain(String text) {
    return CharMatcher.javaIsoControl().replaceFrom(text, '?');
  }

  boolean isJson() {
    return json.isOn();
  }

  PrintWriter out() {
    return spec.commandLine().getOut();
  }

  PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
