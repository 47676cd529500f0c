package io.roster.testkit.drill.internal.lease;

import io.roster.node.config.HostPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** Sends requests to the HTTP ports of the nodes at these gossip addresses. Thread-safe. */
record PortCaller(HttpClient client, List<HostPort> hosts, String token) {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Without a response in a second, the status is that of a gateway's timeout. */
  record Answer(int status, String body) {}

  static HostPort httpOf(HostPort gossip) {
    return new HostPort(gossip.host(), gossip.port() + 400);
  }

  Answer send(int node, String method, String path, String lease) throws InterruptedException {
    var address = httpOf(hosts.get(node % hosts.size()));
    var request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(TIMEOUT)
            .header("Authorization", "Bearer " + token)
            .header("Roster-Lease", lease)
            .method(method, HttpRequest.BodyPublishers.noBody());
    try {
      var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return new Answer(response.statusCode(), response.body());
    } catch (IOException e) {
      return new Answer(504, e.toString());
    }
  }
}
