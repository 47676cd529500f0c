package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.Request;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.ClientNode.SharedNames;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.internal.netty.NettyClientDialer;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A malicious client tries to forge the reply to another caller's request. */
@Timeout(60)
class ForgedReplyIT {

  private final SharedNames names = new SharedNames();
  private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
  private final BlockingQueue<ClientDialer.NodeConnection> lines = new LinkedBlockingQueue<>();
  private final BlockingQueue<Request.Outcome> outcomes = new LinkedBlockingQueue<>();
  private final NettyClientDialer dialer = new NettyClientDialer("forger", ClientNode.OPTIONS);

  private ClientNode node;
  private Alias waiting;

  @BeforeEach
  void startPendingRequest() throws Exception {
    node = new ClientNode("a", 1, names);
    names.register(
        new ProcessName("log"), node.system.start(new ClientMessages.Log()).pid().orElseThrow());
    var request = Request.of(node.system);
    request.whenDone(outcomes::add);
    waiting = request.alias();
    dialer.dial(node.address(), new RecordingListener());
  }

  @AfterEach
  void stop() {
    assertThat(outcomes).as("answers to the other caller").isEmpty();
    dialer.close();
    node.close();
  }

  @Test
  void a_server_does_not_reply_to_an_address_that_a_client_forged() throws Exception {
    var to = new Recipient.Global(new ProcessName("log"));
    var forged = new ClientMessages.Echo("forged", ReplyTo.of(node.system, waiting));

    assertThat(ask(to, forged)).isEqualTo(new Result.Delivered());

    // The reply to a second call proves that the server has handled the forged message.
    var after = Request.of(node.system);
    var _ = after.send(names.whereis(to.name()).orElseThrow(), echo(after));
    assertThat(after.await(java.time.Duration.ofSeconds(20)))
        .isEqualTo(new Request.Outcome.Replied("after"));
  }

  private ClientMessages echo(Request request) {
    return new ClientMessages.Echo("after", ReplyTo.of(node.system, request.alias()));
  }

  private Result ask(Recipient to, ClientMessages message) throws Exception {
    var encoded = ClientMessages.TYPES.encode(message);
    var line = lines.poll(20, TimeUnit.SECONDS);
    assertThat(line).isNotNull();
    var operation = new Operation.Deliver(to, encoded.type(), encoded.value(), false, "");
    var _ =
        line.send(
            ClientWire.encode(
                new io.roster.net.wire.ClientMessage.Request(7, operation, 20_000, "")));
    while (true) {
      var response = responses.poll(20, TimeUnit.SECONDS);
      assertThat(response).isNotNull();
      if (response.id() == 7) {
        return response.result();
      }
    }
  }

  private final class RecordingListener implements ClientDialer.Listener {

    @Override
    public void onOpen(ClientDialer.NodeConnection line) {
      lines.add(line);
    }

    @Override
    public void onFrame(ByteString payload) {
      try {
        responses.add(ClientWire.decodeResponse(payload));
      } catch (io.roster.net.wire.WireException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void onClosed(String reason) {}

    @Override
    public void onFailed(boolean refused, String reason) {}
  }
}
