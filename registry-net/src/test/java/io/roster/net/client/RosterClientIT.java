package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientNode.SharedNames;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.entry.NameResolver;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RosterClientIT {

  /** Longer than a test may take. */
  private static final Duration FOREVER = Duration.ofHours(1);

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final CallResult<SendResult.Delivered> DELIVERED =
      new CallResult.Replied<>(new SendResult.Delivered());
  private static final ClientTarget LOG = ClientTarget.global("log");

  private final SharedNames names = new SharedNames();
  private final List<AutoCloseable> opened = new ArrayList<>();

  private ClientNode node(String name, long incarnation) throws Exception {
    return node(name, incarnation, names);
  }

  private ClientNode node(String name, long incarnation, NameResolver resolver) throws Exception {
    var node = new ClientNode(name, incarnation, resolver);
    opened.add(node);
    return node;
  }

  private RosterClient client(ClientNode... nodes) {
    var builder = RosterClient.builder(ClientNode.OPTIONS).types(ClientMessages.TYPES);
    for (ClientNode node : nodes) {
      builder.address(node.address());
    }
    var client = builder.open();
    opened.add(client);
    return client;
  }

  /** A port that is bound, so that no other test takes it, but does not listen. */
  private InetSocketAddress refusingAddress() throws IOException {
    var socket = new Socket();
    opened.add(socket);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return (InetSocketAddress) socket.getLocalSocketAddress();
  }

  private void link(ClientNode one, ClientNode other) {
    one.links.connect(other.system.node(), other.address());
    await().until(() -> !one.links.peers().isEmpty() && !other.links.peers().isEmpty());
  }

  private Pid log(ClientNode node) {
    Pid pid = node.system.start(new ClientMessages.Log()).pid().orElseThrow();
    names.register(new ProcessName("log"), pid);
    return pid;
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  @Test
  void a_call_by_global_name_is_answered_by_the_entry_node_itself() throws Exception {
    var a = node("a", 1);
    log(a);

    var result = client(a).<String>call(LOG, to -> new ClientMessages.Echo("hi", to), TIMEOUT);

    assertThat(result).isEqualTo(new CallResult.Replied<>("hi"));
  }

  @Test
  void a_call_is_forwarded_to_the_node_of_the_process() throws Exception {
    var a = node("a", 1);
    var b = node("b", 1);
    link(a, b);
    Pid pid = log(b);
    var client = client(a);

    for (var target : List.of(LOG, ClientTarget.at(pid))) {
      assertThat(client.<String>call(target, to -> new ClientMessages.Echo("far", to), TIMEOUT))
          .isEqualTo(new CallResult.Replied<>("far"));
    }
    assertThat(client.whereis("log", TIMEOUT))
        .isEqualTo(new CallResult.Replied<>(Optional.of(pid)));
  }

  @Test
  void the_entry_node_forwards_a_call_without_decoding_it() throws Exception {
    var entry = new ClientNode("a", 1, names, MessageTypes.standard());
    opened.add(entry);
    var owner = node("b", 1);
    link(entry, owner);
    log(owner);

    assertThat(client(entry).<String>call(LOG, to -> new ClientMessages.Echo("far", to), TIMEOUT))
        .isEqualTo(new CallResult.Replied<>("far"));
  }

  @Test
  void a_client_cannot_send_the_messages_of_rpc() throws Exception {
    var types = MessageTypes.builder().register("roster.rpc", ClientMessages.class).build();
    var node = new ClientNode("a", 1, names, types);
    opened.add(node);
    log(node);

    try (var client =
        RosterClient.builder(ClientNode.OPTIONS).types(types).address(node.address()).open()) {
      assertThat(client.call(LOG, ClientMessages.Count::new, TIMEOUT).toString())
          .contains("NotEncodable", "only nodes");
    }
  }

  @Test
  void a_name_on_a_node_is_found_there() throws Exception {
    var a = node("a", 1);
    var b = node("b", 1);
    link(a, b);
    b.system.start(
        new ClientMessages.Log(), io.roster.core.process.StartOptions.named("only-there"));

    var found =
        client(a)
            .<String>call(
                ClientTarget.onNode("only-there", new NodeName("b")),
                to -> new ClientMessages.Echo("here", to),
                TIMEOUT);

    assertThat(found).isEqualTo(new CallResult.Replied<>("here"));
  }

  @Test
  void every_failure_has_its_type() throws Exception {
    var a = node("a", 1);
    var client = client(a);
    Pid pid = log(a);

    assertThat(
            client.<String>call(
                ClientTarget.global("nobody"), to -> new ClientMessages.Echo("", to), TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(new ProcessName("nobody"))));
    assertThat(client.send(ClientTarget.global("nobody"), new ClientMessages.Append(1), TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(new ProcessName("nobody"))));
    assertThat(client.<String>call(LOG, ClientMessages.Never::new, Duration.ofMillis(100)))
        .isEqualTo(CallResult.failed(new CallFailure.Unknown("no reply in time")));
    assertThat(client.send(LOG, Duration.ofDays(1), TIMEOUT)).isEqualTo(DELIVERED);
    assertThat(client.<String>call(LOG, ClientMessages.Crash::new, TIMEOUT).toString())
        .contains("ServerDown")
        .contains("as asked");
    assertThat(
            client.<String>call(
                ClientTarget.at(pid), to -> new ClientMessages.Echo("", to), TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.ServerDown(null, ExitReason.noProcess())));
    assertThat(client.send(LOG, new Object(), TIMEOUT).toString()).contains("NotEncodable");
    assertThat(
            client.send(
                ClientTarget.onNode("x", new NodeName("nowhere")),
                new ClientMessages.Append(1),
                TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.NotSent("no link to node nowhere")));
    assertThat(client.send(LOG, new byte[17 << 20], TIMEOUT).toString()).contains("TooLarge");
  }

  @Test
  void a_type_that_the_node_does_not_know_is_refused_and_the_connection_stays() throws Exception {
    record Foreign(int number) {}
    var a = node("a", 1);
    log(a);
    var client =
        RosterClient.builder(ClientNode.OPTIONS)
            .address(a.address())
            .types(
                MessageTypes.builder()
                    .register("log", ClientMessages.class)
                    .register("foreign", Foreign.class)
                    .build())
            .open();
    opened.add(client);

    assertThat(client.send(LOG, new Foreign(1), TIMEOUT).toString())
        .contains("NotEncodable")
        .contains("foreign");
    assertThat(client.<Integer>call(LOG, ClientMessages.Count::new, TIMEOUT))
        .isEqualTo(new CallResult.Replied<>(0));
    assertThat(a.acceptor).extracting("conversations", MAP).hasSize(1);
  }

  @Test
  void sends_to_one_process_keep_their_order() throws Exception {
    var a = node("a", 1);
    var b = node("b", 1);
    link(a, b);
    log(b);
    var client = client(a);
    client.awaitConnected(TIMEOUT);

    var outcomes =
        IntStream.range(0, 5000)
            .mapToObj(n -> client.sendAsync(LOG, new ClientMessages.Append(n), TIMEOUT))
            .toList();

    outcomes.forEach(outcome -> assertThat(outcome.join()).isEqualTo(DELIVERED));
    assertThat(client.<List<Integer>>call(LOG, ClientMessages.All::new, TIMEOUT).orElseThrow())
        .isEqualTo(IntStream.range(0, 5000).boxed().toList());
  }

  @Test
  void thousands_of_threads_share_one_client() throws Exception {
    var a = node("a", 1);
    log(a);
    var client = client(a);
    int threads = 3000;
    var answered = new AtomicInteger();
    var done = new CountDownLatch(threads);

    for (int n = 0; n < threads; n++) {
      String text = "t" + n;
      Thread.ofVirtual()
          .start(
              () -> {
                var result =
                    client.<String>call(
                        LOG, to -> new ClientMessages.Echo(text, to), Duration.ofSeconds(60));
                if (result.equals(new CallResult.Replied<>(text))) {
                  answered.incrementAndGet();
                }
                done.countDown();
              });
    }

    assertThat(done.await(90, TimeUnit.SECONDS)).isTrue();
    assertThat(answered).hasValue(threads);
  }

  @Test
  void a_client_learns_of_other_nodes_and_fails_over() throws Exception {
    var a = node("a", 1);
    var b = node("b", 1);
    log(b);
    a.acceptor.members(List.of(a.address(), b.address()));
    var client = client(a);
    client.awaitConnected(TIMEOUT);
    await().until(() -> client.addresses().size() == 2);

    a.close();
    // Until the client has noticed, a call may still be sent to a, and its outcome is unknown.
    await().until(() -> client.node().filter(b.system.node()::equals).isPresent());

    assertThat(client.<String>call(LOG, to -> new ClientMessages.Echo("still here", to), TIMEOUT))
        .isEqualTo(new CallResult.Replied<>("still here"));
  }

  @Test
  void a_client_without_discovery_ignores_announced_addresses() throws Exception {
    var a = node("a", 1);
    a.acceptor.members(List.of(a.address(), refusingAddress()));
    var witness = client(a);
    await().until(() -> witness.addresses().size() == 2);

    try (var client =
        RosterClient.builder(ClientNode.OPTIONS)
            .address(a.address())
            .withoutDiscovery()
            .connect()) {
      // The node announces its members before it replies.
      client.whereis("log", TIMEOUT).orElseThrow();

      assertThat(client.addresses()).hasSize(1);
    }
  }

  @Test
  void a_pending_request_fails_as_unknown_when_the_node_dies() throws Exception {
    var a = node("a", 1);
    Pid pid = log(a);
    var client = client(a);
    var result = client.<String>callAsync(LOG, ClientMessages.Never::new, TIMEOUT);
    await().until(() -> a.system.info(pid).orElseThrow().handled() > 0);

    a.links.close();

    assertThat(result.join().toString()).contains("Unknown").contains("connection lost");
  }

  @Test
  void a_client_outlives_all_nodes_and_finds_them_on_new_ports() throws Exception {
    var a = node("a", 1);
    var client = client(a);
    client.awaitConnected(TIMEOUT);
    var next = node("b", 1);
    log(next);
    a.acceptor.members(List.of(next.address()));
    await().until(() -> client.addresses().size() == 2);
    a.close();
    await().until(() -> client.node().equals(Optional.of(next.system.node())));

    assertThat(client.<Integer>call(LOG, ClientMessages.Count::new, TIMEOUT))
        .isEqualTo(new CallResult.Replied<>(0));
  }

  @Test
  void a_request_fails_as_not_sent_without_any_node() throws Exception {
    var address = refusingAddress();
    var client =
        RosterClient.builder(ClientNode.OPTIONS)
            .types(ClientMessages.TYPES)
            .address(address)
            .open();
    opened.add(client);

    // On a slow machine, a request can time out before the first dial has failed.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              var outcome = client.send(LOG, new ClientMessages.Append(1), Duration.ofMillis(300));
              assertThat(outcome.toString())
                  .contains("NotSent", "Connection refused")
                  .contains(
                      "no connection to any node in time ("
                          + address.getAddress().getHostAddress()
                          + ":");
            });
  }

  @Test
  void the_secret_and_the_addresses_may_come_from_a_file_with_a_byte_order_mark() throws Exception {
    var a = node("a", 1).address();
    String address = a.getHostString() + ":" + a.getPort();

    try (var client =
        RosterClient.builder("test", "\uFEFF" + ClientNode.SECRET)
            .addresses("\uFEFF" + address + " " + address + ",\r\n")
            .connect()) {
      assertThat(client.node()).isPresent();
    }
  }

  @Test
  void a_refusal_is_reported_immediately_even_if_another_node_is_down() throws Exception {
    var a = node("a", 1);
    var address = refusingAddress();
    var stranger =
        RosterClient.builder("test", "another")
            .types(ClientMessages.TYPES)
            .address(a.address())
            .address(address)
            .open();
    opened.add(stranger);

    assertThat(stranger.send(LOG, new ClientMessages.Append(1), FOREVER).toString())
        .contains("refuses this client: expected");
  }

  @Test
  void a_call_waits_for_a_name_whose_process_has_moved() throws Exception {
    var moved = new CompletableFuture<Optional<Pid>>();
    var retried = new CompletableFuture<Pid>();

    var a =
        node(
            "a",
            1,
            (name, type, gone, budget) -> {
              gone.ifPresent(retried::complete);
              return gone.isPresent() ? moved : names.resolve(name, type, gone, budget);
            });
    var b = node("b", 1);
    link(a, b);
    Pid old = log(b);
    b.system.stop(old, ExitReason.shutdown(), TIMEOUT);
    var client = client(a);

    var call = client.<Integer>callAsync(LOG, ClientMessages.Count::new, TIMEOUT);
    assertThat(retried.get(20, TimeUnit.SECONDS)).isEqualTo(old);
    moved.complete(Optional.of(b.system.start(new ClientMessages.Log()).pid().orElseThrow()));

    assertThat(call.join()).isEqualTo(new CallResult.Replied<>(0));
  }

  @Test
  void a_client_switches_from_a_leaving_node_without_an_error() throws Exception {
    var a = node("a", 1);
    var b = node("b", 1);
    link(a, b);
    // On b, a direct message could overtake one that a has confirmed and still forwards.
    log(a);
    var client = client(a);
    client.awaitConnected(TIMEOUT);
    a.acceptor.members(List.of(b.address()));
    await().until(() -> client.addresses().size() > 1);

    var _ = a.acceptor.leave();
    int count = 0;
    while (!client.node().equals(Optional.of(b.system.node()))) {
      assertThat(client.send(LOG, new ClientMessages.Append(count++), TIMEOUT))
          .isEqualTo(DELIVERED);
    }

    assertThat(client.<List<Integer>>call(LOG, ClientMessages.All::new, TIMEOUT).orElseThrow())
        .isEqualTo(IntStream.range(0, count).boxed().toList());
  }

  @Test
  void a_leaving_node_refuses_new_clients_before_they_send() throws Exception {
    var a = node("a", 1);
    log(a);
    assertThat(a.acceptor.leave()).isDone();

    var result = client(a).send(LOG, new ClientMessages.Append(1), Duration.ofMillis(500));

    assertThat(result)
        .isInstanceOfSatisfying(
            CallResult.Failed.class,
            failed -> assertThat(failed.failure()).isInstanceOf(CallFailure.NotSent.class));
  }

  @Test
  void a_client_with_a_wrong_cookie_or_cluster_is_refused_at_once_with_the_reason()
      throws Exception {
    var a = node("a", 1);
    log(a);
    var good = client(a);
    var strangers =
        List.of(
            LinkOptions.of("test", Cookie.of("another")),
            LinkOptions.of("elsewhere", Cookie.of(ClientNode.SECRET)));

    for (LinkOptions options : strangers) {
      var builder = RosterClient.builder(options).types(ClientMessages.TYPES);
      try (var stranger = builder.address(a.address()).open()) {
        var answer =
            stranger.<String>call(LOG, to -> new ClientMessages.Echo("let me in", to), FOREVER);

        assertThat(answer)
            .isInstanceOfSatisfying(
                CallResult.Failed.class,
                failed ->
                    assertThat(failed.failure().toString())
                        .contains("refuses this client: expected"));
        assertThat(stranger.awaitConnected(FOREVER)).isFalse();
        assertThat(stranger.refusal()).isPresent();
      }
    }

    assertThat(good.<String>call(LOG, to -> new ClientMessages.Echo("fine", to), TIMEOUT))
        .isEqualTo(new CallResult.Replied<>("fine"));
  }

  @Test
  void a_lost_link_is_unknown_for_a_forwarded_call_and_not_sent_for_the_next() throws Exception {
    var a = node("a", 1);
    var b = node("b", 1);
    link(a, b);
    Pid pid = log(b);
    var client = client(a);
    var forwarded = client.<String>callAsync(LOG, ClientMessages.Never::new, TIMEOUT);
    await().until(() -> b.system.info(pid).orElseThrow().handled() > 0);

    b.links.close();

    assertThat(forwarded.join())
        .isEqualTo(CallResult.failed(new CallFailure.Unknown("the link to node b was lost")));
    await().until(() -> a.links.peers().isEmpty());
    assertThat(client.call(LOG, ClientMessages.Count::new, TIMEOUT))
        .isEqualTo(CallResult.failed(new CallFailure.NotSent("no link to node b")));
  }
}
