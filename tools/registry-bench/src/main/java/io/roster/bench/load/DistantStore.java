package io.roster.bench.load;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * A relay on loopback that delays the replies of a PostgreSQL server, as the network of a cloud
 * does.
 */
public final class DistantStore implements AutoCloseable {
  public static final Duration ROUND_TRIP = Duration.ofMillis(2);
  private static final int BUFFER_BYTES = 256 << 10;
  private static final Pattern ONE_HOST = Pattern.compile("(?<=^jdbc:postgresql://)[^/,]+(?=/)");
  private static final int DEFAULT_PORT = 5432;

  private final HostAndPort server;
  private final ServerSocket listener;
  private final BenchStore store;

  public DistantStore(BenchStore near) throws IOException {
    var host = ONE_HOST.matcher(near.url());
    checkArgument(host.find(), "expected a PostgreSQL URL with one host");
    server = HostAndPort.fromString(host.group()).withDefaultPort(DEFAULT_PORT);
    listener = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    store = new BenchStore(host.replaceFirst("127.0.0.1:" + listener.getLocalPort()));
    Thread.ofPlatform().daemon().start(this::acceptAll);
  }

  public BenchStore store() {
    return store;
  }

  private void acceptAll() {
    try (listener) {
      while (true) {
        var client = listener.accept();
        var backend = new Socket(server.getHost(), server.getPort());
        Thread.ofPlatform().daemon().start(() -> copy(client, backend, Duration.ZERO));
        Thread.ofPlatform().daemon().start(() -> copy(backend, client, ROUND_TRIP));
      }
    } catch (IOException _) {
      // It was closed, or the server is away. Further connections are refused.
    }
  }

  /** Each read is delayed by itself, which is exact for the short reply to a write. */
  private static void copy(Socket from, Socket to, Duration delay) {
    try (to) {
      to.setTcpNoDelay(true);
      var buffer = new byte[BUFFER_BYTES];
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        LockSupport.parkNanos(delay.toNanos());
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException _) {
      // One end has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
