package io.roster.net.internal.entry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.transport.ClientPort.ClientSession;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.net.wire.FailureCode;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client's connection for which the budget has no room. */
class FullConnectionTest implements ClientSession {
  private static final ByteString REPLY = ByteString.copyFrom(new byte[2_000]);

  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build();
  private final List<ByteString> frames = new ArrayList<>();

  @Override
  public Sent send(ByteString payload) {
    frames.add(payload);
    return new Sent.Queued();
  }

  @Override
  public Sent sendReply(ByteString payload, long key) {
    return new Sent.Overloaded(1 << 20);
  }

  @Override
  public void close(String reason) {
    throw new AssertionError(reason);
  }

  @AfterEach
  void stop() {
    system.close();
  }

  private Result resultOf(RegistryRequest request) throws WireException {
    var acceptor =
        new ClientAcceptor(
            system,
            TopicListeners.of(system),
            MessageTypes.standard(),
            (_, _, _, _) -> new CompletableFuture<>(),
            _ -> (_, respond) -> respond.accept(REPLY));
    var operation = new Operation.Registry(RegistryWire.REQUESTS.encode(request));
    new ClientConversation(this, acceptor)
        .receive(ClientWire.encode(new Request(1, operation, 1_000, "")));
    return ClientWire.decodeResponse(frames.getLast()).result();
  }

  @Test
  void a_renewal_gets_its_reply() throws Exception {
    assertThat(resultOf(new RegistryRequest.RenewAll(List.of("one", "two"))))
        .isEqualTo(new Result.Reply("", REPLY));
  }

  @Test
  void another_reply_becomes_a_failure_that_may_be_repeated() throws Exception {
    var unknown = new CallFailure.Unknown(Result.Failure.DROPPED_REPLY);

    assertThat(resultOf(new RegistryRequest.FindCurrent("name")))
        .isEqualTo(new Result.Failure(unknown, FailureCode.OTHER));
  }
}
