package io.roster.net.internal.detour;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends what a node has for its peers on 127.0.0.1 through its parent, the JVM that started them.
 *
 * <p>Each connection and datagram begins with a header of two unsigned shorts: the sender's gossip
 * port, and the target's port. The parent answers a connection with one byte once it has tried the
 * target, so the node sees a success, a refusal or a timeout, as it would on a network.
 *
 * @param tcpPort the parent's
 * @param udpPort the parent's
 * @param self this node's gossip port
 * @param peerPorts all other traffic goes directly
 */
public record Detour(int tcpPort, int udpPort, int self, List<Integer> peerPorts) {

  public static final int HEADER_BYTES = 4;
  public static final int CONNECTED = 1;
  public static final int REFUSED = 2;

  /** Precedes the answer during a cut, and starts the node's timeout for connecting. */
  public static final int CUT = 3;

  /** Added to that timeout otherwise: a kernel connects at once, but a busy parent does not. */
  static final int GRACE_MILLIS = 5_000;

  private static final String PROPERTY = "io.roster.internal.detour";
  private static final String VARIABLE = "IO_ROSTER_INTERNAL_DETOUR";

  /** Fixed when the first node starts. A node without a detour has none of it in its pipelines. */
  public static final Optional<Detour> OF_THIS_JVM =
      Optional.ofNullable(System.getProperty(PROPERTY, System.getenv(VARIABLE))).map(Detour::parse);

  /** Reads the value of {@link #jvmOption}. */
  public static Detour parse(String text) {
    checkArgument(
        text.matches("\\d{1,5}(,\\d{1,5}){2,}+"), "%s: expected ports, got: %s", PROPERTY, text);
    var ports = Splitter.on(',').splitToStream(text).map(Integer::valueOf).toList();
    return new Detour(ports.get(0), ports.get(1), ports.get(2), ports.subList(3, ports.size()));
  }

  public String jvmOption() {
    return "-D" + PROPERTY + "=" + text();
  }

  /** Replaces {@link #jvmOption} for a JVM that a user's command starts. */
  public Map<String, String> variables() {
    return Map.of(VARIABLE, text());
  }

  private String text() {
    return tcpPort + "," + Joiner.on(',').join(udpPort, self, peerPorts.toArray());
  }

  /** That port of 127.0.0.1, the only loopback address that all systems have. */
  public static InetSocketAddress local(int port) {
    return new InetSocketAddress(NetUtil.LOCALHOST4, port);
  }

  /** Call it before the channel connects. */
  public void divertConnection(Channel channel) {
    channel.pipeline().addFirst(new DetourDial(this));
  }

  public void divertDatagrams(Channel channel) {
    channel.pipeline().addFirst(new DetourDatagrams(this));
  }

  /** The address that a channel was asked to connect to, with or without a detour. */
  public static SocketAddress targetOf(Channel channel) {
    return channel.hasAttr(DetourDial.TARGET)
        ? channel.attr(DetourDial.TARGET).get()
        : channel.remoteAddress();
  }

  /** Replaces {@link Socket#connect(SocketAddress, int)}. */
  public void connect(Socket socket, InetSocketAddress to, int timeoutMillis) throws IOException {
    if (!covers(to)) {
      socket.connect(to, timeoutMillis);
      return;
    }
    socket.connect(local(tcpPort), timeoutMillis);
    socket.getOutputStream().write(header(to));
    int readTimeout = socket.getSoTimeout();
    socket.setSoTimeout(timeoutMillis + GRACE_MILLIS);
    int answer = socket.getInputStream().read();
    if (answer == CUT) {
      socket.setSoTimeout(timeoutMillis);
      answer = socket.getInputStream().read();
    }
    socket.setSoTimeout(readTimeout);
    if (answer != CONNECTED) {
      throw failure(answer, to);
    }
  }

  boolean covers(InetSocketAddress to) {
    return NetUtil.LOCALHOST4.equals(to.getAddress()) && peerPorts.contains(to.getPort());
  }

  byte[] header(InetSocketAddress to) {
    var header = ByteBuffer.allocate(HEADER_BYTES);
    return header.putShort((short) self).putShort((short) to.getPort()).array();
  }

  static IOException failure(int answer, SocketAddress to) {
    return answer == REFUSED
        ? new ConnectException("Connection refused: " + to)
        : new SocketTimeoutException("connection timed out: " + to);
  }
}
