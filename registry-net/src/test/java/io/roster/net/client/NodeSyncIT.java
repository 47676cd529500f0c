package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.net.internal.entry.ClientRebalancer;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.internal.netty.NettyClientDialer;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.net.wire.WireException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When node a tells a moving client that nothing is under way between it and node b. */
@Timeout(300)
class NodeSyncIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @AutoClose private final ClientNode a = new ClientNode("a", 1, new ClientNode.SharedNames());
  @AutoClose private final ClientNode b = new ClientNode("b", 1, new ClientNode.SharedNames());
  @AutoClose private final ClientDialer dialer = new NettyClientDialer("test", ClientNode.OPTIONS);
  private final State ofA = new State();
  private final State ofB = new State();
  private final Client client = new Client();

  NodeSyncIT() throws BindException {}

  @BeforeEach
  void connect() {
    ClientRebalancer.start(a.acceptor, a.links, ofA);
    ClientRebalancer.start(b.acceptor, b.links, ofB);
    a.links.connect(b.system.node(), b.address());
    await().atMost(TIMEOUT).until(() -> a.links.peers().size() + b.links.peers().size() == 2);
    dialer.dial(a.address(), client);
    await().atMost(TIMEOUT).until(client::sync, Result.Synced.class::isInstance);
  }

  @Test
  void the_reply_has_for_each_node_the_last_publication_that_all_lanes_have_brought() {
    ofB.step = 1;

    Result reply = await().atMost(TIMEOUT).until(client::sync, Result.Synced.class::isInstance);

    long first = ofB.published.get() - b.links.laneCount() + 1;
    assertThat(reply)
        .isEqualTo(new Result.Synced(Map.of(a.system.node(), 0L, b.system.node(), first)));
  }

  @Test
  void it_fails_while_a_peer_has_not_sent_all() throws InterruptedException {
    ofB.isStuck = true;

    assertThat(client.sync()).isInstanceOf(Result.Failure.class);
  }

  @Test
  void it_fails_if_the_node_cannot_catch_up() throws InterruptedException {
    ofA.catchesUp = false;

    assertThat(client.sync()).isInstanceOf(Result.Failure.class);
  }

  @Test
  void it_fails_if_a_message_for_a_worker_has_waited() throws InterruptedException {
    ofA.hasHeld = true;

    assertThat(client.sync()).isInstanceOf(Result.Failure.class);
  }

  @Test
  void it_fails_on_a_node_that_is_leaving() throws InterruptedException {
    var _ = a.acceptor.leave();

    assertThat(client.sync()).isInstanceOf(Result.Failure.class);
  }

  private static final class State implements ClientRebalancer.Node {
    final AtomicLong published = new AtomicLong();
    volatile int step;
    volatile boolean isStuck;
    volatile boolean catchesUp = true;
    volatile boolean hasHeld;

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public Optional<InetSocketAddress> addressOf(NodeId peer) {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<Long> flush() {
      return isStuck
          ? new CompletableFuture<>()
          : CompletableFuture.completedFuture(published.addAndGet(step));
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
      return CompletableFuture.completedFuture(catchesUp);
    }

    @Override
    public BooleanSupplier watchHeldMessages() {
      return () -> hasHeld;
    }
  }

  private static final class Client implements ClientDialer.Listener {
    private final CompletableFuture<ClientDialer.NodeConnection> line = new CompletableFuture<>();
    private final BlockingQueue<Result> replies = new LinkedBlockingQueue<>();

    Result sync() throws InterruptedException {
      var _ = line.join().send(ClientWire.encode(new Request(1, new Operation.Sync(), 1, "")));
      return replies.take();
    }

    @Override
    public void onOpen(ClientDialer.NodeConnection connection) {
      line.complete(connection);
    }

    @Override
    public void onFrame(ByteString payload) {
      try {
        Response response = ClientWire.decodeResponse(payload);
        if (response.id() != 0) {
          replies.add(response.result());
        }
      } catch (WireException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void onClosed(String reason) {
      // The test has ended.
    }

    @Override
    public void onFailed(boolean refused, String reason) {
      line.completeExceptionally(new AssertionError(reason));
    }
  }
}
