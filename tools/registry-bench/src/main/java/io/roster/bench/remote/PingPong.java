package io.roster.bench.remote;

import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The network baseline: a round trip of 32 bytes to another JVM over a blocking socket. */
final class PingPong {

  private static final int BYTES = 32;
  private static final int ROUNDS = 50_000;

  private @Nullable Rounds micros;

  /** The median of each round; measured once. */
  Rounds micros(Effort effort) throws Exception {
    if (micros != null) {
      return micros;
    }
    try (var jvms =
        JvmCluster.open(
            Files.createTempDirectory("roster-bench"), line -> line.matches("[0-9]+"))) {
      String port =
          jvms.start(JvmLaunch.of("pong", PingPong.class.getName(), List.of()))
              .awaitReady(Harness.TIMEOUT);
      try (var socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
        socket.setTcpNoDelay(true);
        var _ = median(socket, effort.count(ROUNDS));
        micros = effort.repeatSlow(() -> median(socket, effort.count(ROUNDS)) / 1e3);
        return micros;
      }
    }
  }

  private static long median(Socket socket, int rounds) throws IOException {
    var times = new Histogram(3);
    var bytes = new byte[BYTES];
    for (int i = 0; i < rounds; i++) {
      long begun = System.nanoTime();
      socket.getOutputStream().write(bytes);
      if (socket.getInputStream().readNBytes(bytes, 0, BYTES) < BYTES) {
        throw new IOException("expected a reply, got: the end of the connection");
      }
      times.recordValue(System.nanoTime() - begun);
    }
    return times.getValueAtPercentile(50);
  }

  /** Prints its port and echoes one connection. */
  public static void main(String[] arguments) throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      System.out.println(server.getLocalPort());
      try (var socket = server.accept()) {
        socket.setTcpNoDelay(true);
        socket.getInputStream().transferTo(socket.getOutputStream());
      }
    }
  }
}
