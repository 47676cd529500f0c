package io.roster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import java.io.IOException;
import java.net.HttpURLConnection;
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
    try (var body = open(admin, path).getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  /** The body of a reply with the status 404. */
  public static String notFound(RosterNode node, String path) throws IOException {
    HttpURLConnection request = open(HostPort.of(node.adminAddress()), path);
    assertThat(request.getResponseCode()).isEqualTo(404);
    try (var body = request.getErrorStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private static HttpURLConnection open(HostPort admin, String path) throws IOException {
    var request = (HttpURLConnection) URI.create("http://" + admin + path).toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer " + AdminClient.local(admin).token());
    return request;
  }
}
