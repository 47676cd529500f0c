package io.roster.bench.hazelcast;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import io.roster.bench.ResultLines;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Three Hazelcast members, the last of which writes records and measures. */
public final class HazelcastPeer implements Peer {

  /** The median latency of {@code executeOnKey} for one writer, in microseconds. */
  public static final String WRITE = "write_p50";

  /** Writes per second of 1,000 writers, batched by partition. */
  public static final String BATCHES = "batches_1000";

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int MEMBERS = 3;

  @Override
  public String title() {
    return "Hazelcast";
  }

  @Override
  public Map<String, Double> measure(Set<String> keys, Effort effort)
      throws IOException, InterruptedException {
    var ports = freePorts(MEMBERS);
    var output = Collections.synchronizedList(new ArrayList<String>());
    try (var members =
        JvmCluster.open(Files.createTempDirectory("roster-bench"), RecordMember.READY::equals)) {
      for (int i = 1; i < MEMBERS; i++) {
        var _ = members.start(launch(ports, i, List.of())).awaitReady(TIMEOUT);
      }
      var divisor = List.of(String.valueOf(effort.divisor()));
      var _ = members.start(launch(ports, 0, divisor), output::add).awaitReady(TIMEOUT);
    }
    return ResultLines.parse(String.join("\n", output));
  }

  private static JvmLaunch launch(List<String> ports, int index, List<String> more) {
    var arguments = new ArrayList<>(List.of(ports.get(index), String.join(",", ports)));
    arguments.addAll(more);
    return JvmLaunch.of("member-" + index, RecordMember.class.getName(), arguments)
        .withJvmOptions(List.of("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch", JvmLaunch.NODE_LOGGING));
  }

  /** Different free ports on loopback. */
  public static List<String> freePorts(int count) throws IOException {
    var ports = new ArrayList<String>();
    var sockets = new ArrayList<ServerSocket>();
    for (int i = 0; i < count; i++) {
      var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      sockets.add(socket);
      ports.add(String.valueOf(socket.getLocalPort()));
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return ports;
  }
}
