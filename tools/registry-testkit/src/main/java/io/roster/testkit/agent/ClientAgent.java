package io.roster.testkit.agent;

import static com.google.common.base.Preconditions.checkState;

import io.roster.net.client.RosterClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The start of a drill's client program. Its arguments are its name, the cluster's name, the file
 * with the client secret, and the nodes' addresses separated by commas.
 */
public final class ClientAgent {
  private static final String READY = AgentLine.of("ready").toString();
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

  private ClientAgent() {}

  public static RosterClient.Builder builder(String[] arguments) throws IOException {
    return RosterClient.builder(arguments[1], Files.readString(Path.of(arguments[2])).strip())
        .label(arguments[0])
        .addresses(arguments[3]);
  }

  /** Waits for a connection, reports it, and passes on every command until the input ends. */
  public static void serve(RosterClient client, Consumer<AgentLine> commands) {
    checkState(
        client.awaitConnected(CONNECT_TIMEOUT), "expected a connection to a node, got: none");
    System.out.println(READY);
    AgentInput.readAll(commands);
  }

  public static boolean isReadyLine(String line) {
    return line.equals(READY);
  }
}
