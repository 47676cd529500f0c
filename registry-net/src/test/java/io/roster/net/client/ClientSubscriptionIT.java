package io.roster.net.client;

import static com.google.common.util.concurrent.Uninterruptibles.awaitUninterruptibly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.net.client.ClientNode.SharedNames;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.wire.ClientMessage.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions of a client, over sockets. */
@Timeout(120)
class ClientSubscriptionIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
  private long serial;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private ClientNode node(String name) throws Exception {
    var node = new ClientNode(name, 1, new SharedNames());
    opened.add(node);
    return node;
  }

  /** Knows only the built-in types. */
  private RosterClient client(ClientNode... nodes) {
    var builder = RosterClient.builder(ClientNode.OPTIONS);
    List.of(nodes).forEach(node -> builder.address(node.address()));
    var client = builder.open();
    opened.add(client);
    assertThat(client.awaitConnected(TIMEOUT)).isTrue();
    return client;
  }

  private void publish(ClientNode node, Object... messages) throws CodecException {
    for (Object message : messages) {
      var it = ClientMessages.TYPES.encode(message);
      listeners(node)
          .publish(
              new Result.Published("news", it.type(), it.value(), node.system.node(), ++serial));
    }
  }

  private static TopicListeners listeners(ClientNode node) {
    return TopicListeners.of(node.system);
  }

  @Test
  void a_blocked_callback_delays_neither_other_callbacks_nor_requests() throws Exception {
    var a = node("a");
    var client = client(a);
    var mayReturn = new CountDownLatch(1);
    opened.add(mayReturn::countDown);
    var _ = client.subscribe("news", Integer.class, _ -> awaitUninterruptibly(mayReturn));
    var _ = client.subscribe("news", Integer.class, heard::add);

    publish(a, 1, "another type", new ClientMessages.Append(0), 2);

    assertThat(List.of(heard.take(), heard.take())).containsExactly(1, 2);
    assertThat(client.whereis("x", TIMEOUT)).isInstanceOf(CallResult.Replied.class);
  }

  @Test
  void the_node_forwards_a_topic_until_its_last_subscription_is_closed() throws Exception {
    var a = node("a");
    var client = client(a);
    var first = client.subscribe("news", Integer.class, _ -> {});
    var second = client.subscribe("news", Integer.class, heard::add);

    first.close();
    first.close();
    var _ = client.whereis("x", TIMEOUT).orElseThrow();
    publish(a, 1);
    assertThat(heard.take()).isEqualTo(1);
    second.close();

    await().atMost(TIMEOUT).until(() -> listeners(a).counts().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_client_subscribes_again_on_its_next_node(boolean leaves) throws Exception {
    var nodes = new ArrayList<>(List.of(node("a"), node("b")));
    var client = client(nodes.getFirst(), nodes.getLast());
    var _ = client.subscribe("news", Integer.class, heard::add);
    var entry = nodes.remove(listeners(nodes.getFirst()).has("news") ? 0 : 1);

    if (leaves) {
      var _ = entry.acceptor.leave().get();
    } else {
      entry.links.close();
    }

    await().atMost(TIMEOUT).until(() -> listeners(nodes.getFirst()).has("news"));
    publish(nodes.getFirst(), 1);
    assertThat(heard.take()).isEqualTo(1);
  }

  @Test
  void a_closed_client_has_no_subscriptions() throws Exception {
    var a = node("a");
    var client = client(a);
    var subscription = client.subscribe("news", Integer.class, heard::add);

    client.close();

    await().atMost(TIMEOUT).until(() -> listeners(a).counts().isEmpty());
    subscription.close();
    assertThatIllegalStateException()
        .isThrownBy(() -> client.subscribe("news", Integer.class, heard::add))
        .withMessageContaining("is closed");
  }
}
