package io.roster.net.internal.entry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ClientAcceptorTest {
  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).reporter(_ -> {}).build();
  private final MessageTypes types = MessageTypes.standard();
  private final CompletableFuture<Optional<Pid>> lookup = new CompletableFuture<>();
  private final CompletableFuture<List<String>> stored = new CompletableFuture<>();
  private final CompletableFuture<ClientPort.ClientListener> listener = new CompletableFuture<>();
  private final ClientAcceptor acceptor =
      new ClientAcceptor(
          system, TopicListeners.of(system), types, new SlowResolver(), _ -> (_, _) -> {});
  private final FakeSession session = new FakeSession();

  @BeforeEach
  void connect() throws Exception {
    acceptor.serve(listener::complete);
    listener.join().onOpen(session);
    assertThat(session.next()).isEqualTo(new Result.Members(List.of()));
  }

  @AfterEach
  void stop() {
    system.close();
  }

  @Test
  void a_restart_repeats_an_announcement_that_failed() throws Exception {
    var addresses = List.of(InetSocketAddress.createUnresolved("b", 7001));
    session.failOnce.set(true);

    acceptor.members(addresses);

    assertThat(session.next()).isEqualTo(new Result.Members(addresses));
  }

  @Test
  void messages_that_waited_for_a_name_are_forwarded_in_order_by_the_part() throws Exception {
    var received = new CompletableFuture<List<Object>>();
    Pid owner = system.spawn(self -> received.complete(List.of(self.receive(), self.receive())));
    send(1);
    send(2);

    lookup.complete(Optional.of(owner));

    assertThat(received.get()).containsExactly(1, 2);
    assertThat(session.next()).isEqualTo(new Result.Delivered());
    assertThat(session.thread).isEqualTo("clients@a");
  }

  @Test
  void a_message_that_was_cancelled_in_the_queue_is_not_forwarded() throws Exception {
    var received = new CompletableFuture<List<Object>>();
    Pid owner = system.spawn(self -> received.complete(List.of(self.receive(), self.receive())));
    send(1);
    send(2);
    send(3);
    listener
        .join()
        .onFrame(session, ClientWire.encode(new Request(2, new Operation.Cancel(), 0, "")));

    lookup.complete(Optional.of(owner));

    assertThat(received.get()).containsExactly(1, 3);
  }

  @Test
  void the_topics_of_a_client_are_limited_and_are_freed_when_it_disconnects() throws Exception {
    for (int i = 0; i < TopicListeners.CLIENT_TOPICS_MAX; i++) {
      assertThat(subscribe("topic " + i)).isEqualTo(new Result.Delivered());
    }
    assertThat(subscribe("topic 0")).isEqualTo(new Result.Delivered());
    assertThat(subscribe("another"))
        .isEqualTo(new Result.Failure(new CallFailure.Overloaded(null, 10_000)));
    assertThat(TopicListeners.of(system).counts()).hasSize(10_000);

    listener.join().onClose(session);

    assertThat(TopicListeners.of(system).counts()).isEmpty();
  }

  private Result subscribe(String topic) throws Exception {
    request(1, new Operation.Listen(new ProcessName(topic), true));
    return session.next();
  }

  @Test
  void searches_wait_for_the_store_on_other_threads_up_to_a_limit() throws Exception {
    var search = new Operation.Find("cart", Operation.Find.By.PREFIX, "", "", 10);
    var found = new Result.Found(List.of("ada"));

    LongStream.rangeClosed(0, ClientSearches.WAITING_MAX).forEach(id -> request(id, search));

    assertThat(session.next().toString()).contains("1024 searches already wait for the store");
    stored.complete(found.ids());
    for (int i = 0; i < ClientSearches.WAITING_MAX; i++) {
      assertThat(session.next()).isEqualTo(found);
    }
    request(1, search);
    assertThat(session.next()).isEqualTo(found);
  }

  @Test
  void a_search_fails_with_the_reason_of_the_store() throws Exception {
    stored.completeExceptionally(new IllegalStateException("the store does not answer"));

    request(1, new Operation.Find("cart", Operation.Find.By.TAG, "open", "", 10));

    assertThat(session.next().toString()).contains("NotSent", "the store does not answer");
  }

  private void request(long id, Operation operation) {
    listener.join().onFrame(session, ClientWire.encode(new Request(id, operation, 30_000, "")));
  }

  private void send(int number) throws CodecException {
    var encoded = types.encode(number);
    var to = new Recipient.Global(new ProcessName("name"));
    var message = new Operation.Deliver(to, encoded.type(), encoded.value(), false, "");
    listener.join().onFrame(session, ClientWire.encode(new Request(number, message, 30_000, "")));
  }

  private final class SlowResolver implements NameResolver {
    @Override
    public CompletionStage<Optional<Pid>> resolve(
        ProcessName name, String workerType, Optional<Pid> gone, Duration budget) {
      assertThat(gone).as("a retry").isEmpty();
      return lookup;
    }

    @Override
    public List<String> find(Operation.Find search) {
      return stored.join();
    }
  }

  private static final class FakeSession implements ClientPort.ClientSession {
    final BlockingQueue<ByteString> frames = new LinkedBlockingQueue<>();
    final AtomicBoolean failOnce = new AtomicBoolean();
    volatile String thread = "";

    Result next() throws Exception {
      return ClientWire.decodeResponse(frames.take()).result();
    }

    @Override
    public Sent send(ByteString payload) {
      if (failOnce.getAndSet(false)) {
        throw new IllegalStateException("injected");
      }
      thread = Thread.currentThread().getName();
      frames.add(payload);
      return new Sent.Queued();
    }

    @Override
    public void close(String reason) {}
  }
}
