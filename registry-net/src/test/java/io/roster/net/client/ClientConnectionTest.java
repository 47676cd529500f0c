package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.time.Timers;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.Sent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which nodes a client tries, and when. */
class ClientConnectionTest {

  private final List<ClientDialer.Listener> dials = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<NodeId> closed = new ArrayList<>();

  @Test
  void an_unresponsive_node_does_not_delay_the_next_dial() {
    try (var connection = connection(3)) {
      assertThat(dials).hasSize(1);

      timers.removeFirst().run();
      assertThat(dials).hasSize(2);

      dials.get(1).onOpen(new Line("b"));
      assertThat(connection.node()).contains(node("b"));

      timers.removeFirst().run();
      assertThat(dials).hasSize(2);

      dials.get(0).onOpen(new Line("a"));
      assertThat(closed).containsExactly(node("a"));
      assertThat(connection.node()).contains(node("b"));
    }
  }

  @Test
  void a_new_round_starts_only_after_all_dials_have_failed() {
    try (var _ = connection(2)) {
      timers.removeFirst().run();
      timers.removeFirst().run();
      dials.get(1).onFailed(false, "refused");
      assertThat(dials).hasSize(2);

      dials.get(0).onFailed(false, "no answer");
      timers.removeLast().run();
      assertThat(dials).hasSize(3);
    }
  }

  private ClientConnection connection(int nodes) {
    var addresses =
        IntStream.rangeClosed(1, nodes)
            .mapToObj(i -> new InetSocketAddress(InetAddress.getLoopbackAddress(), i));
    return new ClientConnection(
        "test",
        addresses.toList(),
        new Dialer(),
        this::later,
        LinkOptions.of("test", Cookie.of("0123456789abcdef")));
  }

  private Timers.Scheduled later(Duration delay, Runnable action) {
    timers.add(action);
    return () -> timers.remove(action);
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }

  private final class Dialer implements ClientDialer {
    @Override
    public void dial(InetSocketAddress address, Listener listener) {
      dials.add(listener);
    }

    @Override
    public void close() {
      // Nothing was opened.
    }
  }

  private final class Line implements ClientDialer.NodeConnection {
    private final NodeId node;

    Line(String name) {
      this.node = ClientConnectionTest.node(name);
    }

    @Override
    public NodeId node() {
      return node;
    }

    @Override
    public Sent send(ByteString payload) {
      return new Sent.Queued();
    }

    @Override
    public void close() {
      closed.add(node);
    }
  }
}
