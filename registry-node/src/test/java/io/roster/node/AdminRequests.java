package io.roster.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import java.io.IOException;
import java.net.URI;

/** Plain requests to the admin port of a node of this user. */
public final class AdminRequests {

  private AdminRequests() {}

  public static String token(RosterNode node) {
    return AdminClient.local(HostPort.of(node.adminAddress())).token();
  }

  public static String get(RosterNode node, String path) throws IOException {
    return get(HostPort.of(node.adminAddress()), path);
  }

  /** Throws unless the request succeeds. */
  public static String get(HostPort admin, String path) throws IOException {
    var request = URI.create("http://" + admin + path).toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer " + AdminClient.local(admin).token());
    try (var body = request.getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
