package io.roster.testkit.network;

import static org.awaitility.Awaitility.await;

import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A client that connects to one node, and then to each address that it learns. It prints those that
 * accept it. Arguments: the file with the client secret, an address, the number of nodes.
 */
public final class DialAllMain {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private DialAllMain() {}

  public static void main(String[] arguments) throws IOException {
    var secret = Files.readString(Path.of(arguments[0])).strip();
    try (var first = RosterClient.builder("roster", secret).addresses(arguments[1]).open()) {
      await()
          .atMost(TIMEOUT)
          .until(() -> first.addresses().size() >= Integer.parseInt(arguments[2]));
      for (var address : first.addresses()) {
        try (var client = RosterClient.builder("roster", secret).address(address).open()) {
          if (client.awaitConnected(TIMEOUT)) {
            System.out.println(HostPort.of(HostPort.of(address).resolve()));
          }
        }
      }
    }
  }
}
