package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.server.CallResult;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.ClientPort.ClientSession;
import io.roster.net.transport.internal.netty.OpenTransport;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.proto.client.ClientRequest;
import io.roster.worker.WorkerType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client of a node that knows neither subscriptions nor searches. */
@Timeout(120)
class OlderEntryNodeIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final AtomicInteger unknownKinds = new AtomicInteger();

  @Test
  void subscriptions_and_searches_fail_with_the_reason_and_keep_the_connection() throws Exception {
    var type =
        WorkerType.of(
            "log", ClientMessages.Log.class, String.class, (_, _) -> new ClientMessages.Log());
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var node =
        OpenTransport.start(new NodeId(new NodeName("a"), 1), loopback, ClientNode.OPTIONS)) {
      node.onClients(new ReleasedAcceptor());
      try (var client =
          RosterClient.builder(ClientNode.OPTIONS).address(node.localAddress()).open()) {
        assertThat(client.awaitConnected(TIMEOUT)).isTrue();

        assertThatIllegalStateException()
            .isThrownBy(() -> client.subscribe("news", String.class, _ -> {}))
            .withMessageContainingAll("cannot subscribe to news", "older version");
        assertThatIllegalStateException()
            .isThrownBy(() -> client.exists(type, "x"))
            .withMessageContainingAll("cannot find workers of type log", "older version");

        assertThat(client.whereis("x", TIMEOUT))
            .isEqualTo(new CallResult.Replied<>(Optional.empty()));
        assertThat(unknownKinds).hasValue(0);
      }
    }
  }

  /** Like the released version, it reads only the kind, and closes on one that it does not know. */
  private final class ReleasedAcceptor implements ClientPort.ClientListener {
    @Override
    public void onOpen(ClientSession session) {}

    @Override
    public void onFrame(ClientSession session, ByteString payload) {
      try {
        var request = ClientRequest.parseFrom(payload);
        if (request.hasWhereis()) {
          var nobody = new Response(request.getId(), new Result.Owner(Optional.empty()));
          var _ = session.send(ClientWire.encode(nobody));
        } else if (!request.hasCancel()) {
          unknownKinds.incrementAndGet();
          session.close("unknown kind of client request");
        }
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void onClose(ClientSession session) {}
  }
}
