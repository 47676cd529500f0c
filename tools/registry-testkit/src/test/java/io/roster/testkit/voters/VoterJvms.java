package io.roster.testkit.voters;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.roster.net.client.RosterClient;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.cluster.internal.LocalNodes;
import io.roster.testkit.internal.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/** Three voters on loopback, with the default timeouts. */
final class VoterJvms implements AutoCloseable {
  static final List<String> NAMES = List.of("a", "b", "c");

  /** Longer than a test, so that a slow machine ends no lease. */
  static final Duration TTL = Duration.ofMinutes(20);

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final LocalNodes nodes;
  private final SecretFile adminToken;
  private final int heapMb;
  private final FreePorts ports = new FreePorts();
  private final List<RosterClient> clients = new ArrayList<>();

  VoterJvms(Path folder, int heapMb) {
    nodes = new LocalNodes("roster", folder);
    adminToken = SecretFile.create(folder, "admin-token");
    this.heapMb = heapMb;
  }

  static ConditionFactory eventually() {
    return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500));
  }

  void start(List<String> names) throws InterruptedException {
    String seeds =
        NAMES.stream().map(it -> "127.0.0.1:" + ports.of(it)).collect(Collectors.joining(","));
    for (String name : names) {
      var flags =
          List.of(
              "--port=0",
              "--gossip-port=" + ports.of(name),
              "--link-port=" + (ports.of(name) + 100),
              "--admin-port=" + (ports.of(name) + 200),
              "--seeds=" + seeds,
              "--token-file=" + adminToken.path(),
              "--quorum=" + String.join(",", NAMES),
              "--data-dir=" + nodes.jvms().dataDirectory(name),
              "--ready-within=" + TIMEOUT.toSeconds(),
              "--client-owns=*");
      nodes.start(nodes.launch(name, flags).withSmallJvm(heapMb), _ -> {});
    }
    nodes.awaitReady(names);
  }

  JvmNode node(String name) {
    return nodes.node(name);
  }

  /** A client that uses only these nodes. */
  RosterClient client(List<String> names) {
    var builder = nodes.client().withoutDiscovery();
    names.forEach(it -> builder.address("127.0.0.1", ports.of(it) + 100));
    clients.add(builder.connect());
    return clients.getLast();
  }

  /** The sum of the series that start with {@code prefix}, over these nodes. */
  double metric(List<String> names, String prefix) throws IOException {
    double sum = 0;
    for (String name : names) {
      var uri = URI.create("http://127.0.0.1:" + (ports.of(name) + 200) + "/metrics");
      var request = uri.toURL().openConnection();
      request.setRequestProperty("Authorization", "Bearer " + adminToken.text());
      try (var body = request.getInputStream()) {
        sum +=
            new String(body.readAllBytes(), UTF_8)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
      }
    }
    return sum;
  }

  @Override
  public void close() {
    try (nodes) {
      clients.forEach(RosterClient::close);
    }
  }
}
