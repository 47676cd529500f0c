package io.roster.bench.load;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import javax.net.SocketFactory;

/**
 * The sockets from a node to PostgreSQL. They can add a delay to each round trip, as the network of
 * a cloud does. Unlike a relay, they copy nothing, so the same warm JVMs can be measured with and
 * without it. The driver creates this class.
 */
public final class DistantSockets extends SocketFactory {

  private static volatile Duration delay = Duration.ZERO;
  private static final LongAdder DELAYED = new LongAdder();

  /** Lets the driver use these sockets, unless the URL chooses others. */
  static String addTo(String url) {
    return url.contains("socketFactory=")
        ? url
        : BenchStore.with(url, "socketFactory", DistantSockets.class.getName());
  }

  /** Sets the delay for this JVM, and returns the round trips delayed since the last call. */
  static long setDelay(Duration time) {
    delay = time;
    return DELAYED.sumThenReset();
  }

  /** Delays the first read after a write, so that a reply in several pieces is delayed once. */
  private static final class Distant extends Socket {
    private volatile boolean awaitsReply;

    @Override
    public OutputStream getOutputStream() throws IOException {
      return new FilterOutputStream(super.getOutputStream()) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          awaitsReply = true;
          out.write(bytes, offset, length);
        }
      };
    }

    @Override
    public InputStream getInputStream() throws IOException {
      return new FilterInputStream(super.getInputStream()) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          int count = in.read(bytes, offset, length);
          if (awaitsReply && delay.isPositive()) {
            awaitsReply = false;
            DELAYED.increment();
            Uninterruptibles.sleepUninterruptibly(delay);
          }
          return count;
        }
      };
    }
  }

  @Override
  public Socket createSocket() {
    return new Distant();
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw unused();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw unused();
  }

  private static UnsupportedOperationException unused() {
    return new UnsupportedOperationException("expected the driver to connect the socket");
  }
}
