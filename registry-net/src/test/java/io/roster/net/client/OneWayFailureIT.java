package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.net.client.ClientNode.SharedNames;
import io.roster.net.options.LinkOptions;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.Feature;
import io.roster.net.transport.internal.netty.NettyClientDialer;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkWire;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** After a short network failure, one direction may recover before the other. */
@Timeout(60)
class OneWayFailureIT {

  private static final LinkOptions SHORT_TIMEOUT =
      ClientNode.OPTIONS.withTimes(
          new LinkTimes(
              Duration.ofMillis(200),
              3,
              Duration.ofSeconds(10),
              Duration.ofMillis(20),
              Duration.ofMillis(200)));

  /** A client sends four heartbeats in 200 ms. */
  private static final int THREE_BEATS_MILLIS = 150;

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  @Test
  void the_client_disconnects_from_a_node_that_sends_but_ignores_heartbeats() throws Exception {
    try (var node = new ClientNode("a", 1, new SharedNames());
        var dialer = new NettyClientDialer("client", SHORT_TIMEOUT);
        var relay = new Relay(node.address())) {
      dialer.dial(relay.address(), new RecordingListener());
      assertThat(events.poll(20, TimeUnit.SECONDS)).isEqualTo("open");

      relay.dropTrafficToNode();

      var event = events.poll(THREE_BEATS_MILLIS, TimeUnit.MILLISECONDS);
      for (int i = 0; event == null && i < 50; i++) {
        relay.sendToClient();
        event = events.poll(THREE_BEATS_MILLIS, TimeUnit.MILLISECONDS);
      }
      assertThat(event).startsWith("closed: no reply to");
    }
  }

  @Test
  void a_client_that_has_connected_abandons_its_handshake_with_a_silent_node() throws Exception {
    var minute = Duration.ofMinutes(1);
    var patient = ClientNode.OPTIONS.withTimes(new LinkTimes(minute, 3, minute, minute, minute));
    try (var node = new ClientNode("a", 1, new SharedNames());
        var dialer = new NettyClientDialer("client", patient);
        var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      dialer.dial((InetSocketAddress) silent.getLocalSocketAddress(), new RecordingListener());
      try (var accepted = silent.accept()) {
        assertThat(accepted.getInputStream().read()).as("the hello").isNotNegative();

        dialer.dial(node.address(), new RecordingListener());

        assertThat(events.take()).isEqualTo("open");
        assertThat(events.poll(20, TimeUnit.SECONDS)).contains("closed during the handshake");
      }
    }
  }

  private final class RecordingListener implements ClientDialer.Listener {

    @Override
    public void onOpen(ClientDialer.NodeConnection line) {
      events.add("open");
    }

    @Override
    public void onFrame(ByteString payload) {}

    @Override
    public void onClosed(String reason) {
      events.add("closed: " + reason);
    }

    @Override
    public void onFailed(boolean refused, String reason) {
      events.add("failed: " + reason);
    }
  }

  /** A TCP proxy that can drop all traffic to the node. */
  private static final class Relay implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Socket node = new Socket();
    private final BlockingQueue<Socket> client = new LinkedBlockingQueue<>();
    private volatile boolean isDropping;

    Relay(InetSocketAddress address) throws IOException {
      node.connect(address);
      Thread.ofVirtual().start(this::run);
    }

    InetSocketAddress address() {
      return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
    }

    void dropTrafficToNode() {
      isDropping = true;
    }

    private void run() {
      try {
        var accepted = server.accept();
        client.add(accepted);
        Thread.ofVirtual().start(() -> pass(node, accepted, false));
        pass(accepted, node, true);
      } catch (IOException e) {
        // The test is over.
      }
    }

    private void pass(Socket from, Socket to, boolean toNode) {
      var buffer = new byte[8192];
      try {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
          if (!toNode || !isDropping) {
            out.write(buffer, 0, n);
          }
        }
      } catch (IOException e) {
        // One side has closed.
      }
    }

    /** Sends the client a response to no request. */
    void sendToClient() throws IOException {
      var payload = ClientWire.encode(new Response(999, new Result.Delivered()));
      var frame = LinkWire.encode(new LinkMessage.Data(Feature.CLIENT.number(), payload));
      try {
        var out =
            new DataOutputStream(new BufferedOutputStream(client.element().getOutputStream()));
        out.writeInt(frame.size());
        out.write(frame.toByteArray());
        out.flush();
      } catch (SocketException e) {
        // The client has closed the connection in the meantime.
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
      node.close();
      for (var socket : client) {
        socket.close();
      }
    }
  }
}
