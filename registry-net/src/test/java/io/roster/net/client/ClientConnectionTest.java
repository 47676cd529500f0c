package io.roster.net.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Timers;
import io.roster.net.internal.call.ClientPlatform;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import io.roster.worker.TopicSubscription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which nodes a client tries, and which connection a request takes. */
class ClientConnectionTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<ClientDialer.Listener> dials = new CopyOnWriteArrayList<>();
  private final List<InetSocketAddress> dialed = new CopyOnWriteArrayList<>();
  private final CompletableFuture<List<InetSocketAddress>> dns = new CompletableFuture<>();
  private final List<Runnable> timers = new CopyOnWriteArrayList<>();
  private final List<NodeId> closed = new ArrayList<>();
  private final ProcessSystem system =
      ProcessSystem.builder(node("test")).timers(this::later).build();

  @AfterEach
  void stop() {
    dns.complete(List.of());
    system.close();
  }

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
  void a_new_round_starts_when_all_dials_have_failed() {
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

  @Test
  void a_silent_address_does_not_keep_the_others_from_being_tried_again() {
    try (var _ = connection(2)) {
      runTimers();
      dials.get(1).onFailed(false, "refused");

      runTimers();

      assertThat(dialed).containsExactly(dialed.get(0), dialed.get(1), dialed.get(1));
    }
  }

  @Test
  void every_address_of_a_name_is_tried() {
    try (var connection = connection(List.of(address("nodes.test")))) {
      dns.complete(List.of(address("127.0.0.2"), address("127.0.0.3")));
      await().atMost(TIMEOUT).until(() -> dials.size() == 1);
      dials.get(0).onFailed(false, "refused");
      runTimers();
      dials.get(1).onOpen(new Line("b"));

      assertThat(dialed).containsExactly(address("127.0.0.2"), address("127.0.0.3"));
      assertThat(connection.node()).contains(node("b"));
    }
  }

  @Test
  void a_silent_dns_server_delays_no_other_address() {
    try (var connection = connection(List.of(address("a.test"), address("127.0.0.2")))) {
      timers.removeFirst().run();
      dials.get(0).onOpen(new Line("b"));

      assertThat(dialed).containsExactly(address("127.0.0.2"));
      assertThat(connection.node()).contains(node("b"));
    }
  }

  @Test
  void moving_on_fails_no_request_and_keeps_the_order_of_messages() {
    try (var connection = connection(2)) {
      var a = new Line("a");
      var b = new Line("b");
      dials.get(0).onOpen(a);
      connection.departure().run();
      var early = call(connection, "slow");
      dials.get(1).onOpen(b);
      var _ = call(connection, "slow");
      var _ = call(connection, "other");
      assertThat(b.requests).containsExactly(3L);

      respond(0, 1, new Result.Delivered());

      assertThat(early).isCompletedWithValue(new Result.Delivered());
      assertThat(a.requests).containsExactly(1L);
      assertThat(b.requests).containsExactly(3L, 2L);
      assertThat(closed).containsExactly(node("a"));
    }
  }

  @Test
  void a_client_that_finds_no_other_node_stays() {
    try (var connection = connection(2)) {
      var a = new Line("a");
      dials.get(0).onOpen(a);
      connection.departure().run();
      dials.get(1).onFailed(true, "wrong secret");
      runTimers();
      dials.get(2).onOpen(new Line("a"));
      runTimers();

      var _ = call(connection, "any");
      assertThat(a.requests).containsExactly(1L);
      assertThat(connection.refusal()).isEmpty();
      assertThat(dials).hasSize(3);
    }
  }

  @Test
  void a_client_moves_through_all_nodes_also_those_that_a_cut_off_node_no_longer_announces() {
    var all = List.of(address("127.0.0.1"), address("127.0.0.2"), address("127.0.0.3"));
    try (var connection = connection(all.subList(0, 1))) {
      dials.get(0).onOpen(new Line("a"));
      respond(0, 0, new Result.Members(all));
      respond(0, 0, new Result.Members(all.subList(0, 2)));
      Runnable fromFirst = connection.departure();
      fromFirst.run();
      dials.get(1).onOpen(new Line("b"));
      runTimers();
      fromFirst.run();
      assertThat(dials).hasSize(2);

      connection.departure().run();

      assertThat(dialed).isEqualTo(all);
    }
  }

  @Test
  void a_client_that_is_sent_away_prefers_the_announced_node_to_its_other_seeds() {
    var all = List.of(address("127.0.0.1"), address("127.0.0.2"), address("127.0.0.3"));
    try (var _ = connection(all)) {
      dials.get(0).onOpen(new Line("working"));
      dials.get(0).onClosed("restarted");
      dials.get(1).onOpen(new Line("cut-off"));
      respond(1, 0, new Result.Members(all));

      respond(1, 0, new Result.Members(List.of(dialed.getFirst())));
      respond(1, 0, new Result.Leaving());

      assertThat(dialed.get(2)).isEqualTo(dialed.getFirst());
    }
  }

  @Test
  void a_pending_call_through_a_leaving_node_delays_only_its_own_recipient() {
    try (var connection = connection(2)) {
      var a = new Line("a");
      var b = new Line("b");
      dials.get(0).onOpen(a);
      var slow = call(connection, "slow");
      var _ = call(connection, "other");
      respond(0, 0, new Result.Leaving());
      dials.get(1).onOpen(b);

      var _ = call(connection, "slow");
      var _ = call(connection, "other");
      var _ = call(connection, "new");
      assertThat(b.requests).containsExactly(5L);

      respond(0, 2, new Result.Delivered());
      assertThat(b.requests).containsExactly(5L, 4L);
      assertThat(closed).isEmpty();

      respond(0, 1, new Result.Delivered());
      assertThat(slow).isCompletedWithValue(new Result.Delivered());
      assertThat(b.requests).containsExactly(5L, 4L, 3L);
      assertThat(a.requests).containsExactly(1L, 2L);
      assertThat(closed).containsExactly(node("a"));
    }
  }

  @Test
  void a_deferred_reply_through_a_leaving_node_arrives_after_the_hold_has_ended() {
    try (var connection = connection(2)) {
      var b = new Line("b");
      dials.get(0).onOpen(new Line("a"));
      var deferred = call(connection, "slow");
      timers.clear();
      respond(0, 0, new Result.Leaving());
      dials.get(1).onOpen(b);
      var _ = call(connection, "slow");

      timers.removeFirst().run();
      assertThat(b.requests).containsExactly(2L);

      respond(0, 1, new Result.Delivered());
      assertThat(deferred).isCompletedWithValue(new Result.Delivered());
    }
  }

  @Test
  void a_leaving_node_that_stops_fails_only_its_own_requests() {
    try (var connection = connection(2)) {
      var b = new Line("b");
      dials.get(0).onOpen(new Line("a"));
      var lost = call(connection, "slow");
      respond(0, 0, new Result.Leaving());
      dials.get(1).onOpen(b);
      var held = call(connection, "slow");

      dials.get(0).onClosed("reset");

      assertThat(lost)
          .isCompletedWithValue(
              new Result.Failure(new CallFailure.Unknown("connection lost: reset")));
      assertThat(held).isNotDone();
      assertThat(b.requests).containsExactly(2L);
      assertThat(connection.node()).contains(node("b"));
    }
  }

  @Test
  void a_new_connection_subscribes_to_the_open_topics_before_it_sends_the_waiting_calls() {
    try (var connection = connection(1)) {
      var a = new Line("a");
      var _ = call(connection, "waiting");
      var _ = listen(connection, "open", new ArrayList<>());
      listen(connection, "closed", new ArrayList<>()).close();

      dials.get(0).onOpen(a);

      assertThat(a.operations).hasSize(2);
      assertThat(a.operations.getFirst())
          .isEqualTo(new Operation.Listen(new ProcessName("open"), true));
    }
  }

  @Test
  void a_subscription_that_met_a_full_buffer_on_a_new_connection_is_sent_again() {
    try (var connection = connection(1)) {
      var a = new Line("a");
      var _ = listen(connection, "news", new ArrayList<>());
      a.isFull = true;
      dials.get(0).onOpen(a);
      a.isFull = false;

      timers.removeLast().run();

      assertThat(a.operations).containsExactly(new Operation.Listen(new ProcessName("news"), true));
    }
  }

  @Test
  void messages_keep_their_order_across_names_and_only_other_requests_overtake_them() {
    try (var connection = connection(1)) {
      var a = new Line("a");
      dials.get(0).onOpen(a);

      var _ = call(connection, "name");
      var _ = call(connection, "other-name-of-the-process");
      var _ = connection.request(new Operation.Whereis(new ProcessName("name")), TIMEOUT, "");

      assertThat(a.keys.get(0)).isEqualTo(a.keys.get(1)).isNotEqualTo(a.keys.get(2));
    }
  }

  @Test
  void a_full_send_buffer_refuses_a_call_but_no_renewal() {
    try (var connection = connection(1)) {
      var a = new Line("a");
      dials.get(0).onOpen(a);
      a.isFull = true;
      var renew =
          new Operation.Registry(RegistryWire.REQUESTS.encode(new RegistryRequest.Renew("id")));

      assertThat(call(connection, "name")).isDone();
      assertThat(connection.request(renew, TIMEOUT, "")).isNotDone();
      assertThat(a.operations).containsExactly(renew);
    }
  }

  @Test
  void a_publication_that_two_entry_nodes_forward_arrives_once() {
    try (var connection = connection(2)) {
      var serials = new ArrayList<Long>();
      var _ = listen(connection, "news", serials);
      dials.get(0).onOpen(new Line("a"));
      var _ = call(connection, "slow");
      respond(0, 0, published("x", 2));
      respond(0, 0, published("x", 1));
      respond(0, 0, new Result.Leaving());
      dials.get(1).onOpen(new Line("b"));

      respond(1, 0, published("x", 2));
      respond(0, 0, published("x", 3));
      respond(1, 0, published("x", 3));
      respond(1, 0, published("y", 1));

      assertThat(serials).containsExactly(2L, 1L, 3L, 1L);
    }
  }

  @Test
  void a_topic_beyond_the_limit_is_refused_also_without_a_connection() {
    try (var connection = connection(1)) {
      for (int i = 0; i < TopicListeners.CLIENT_TOPICS_MAX; i++) {
        var _ = listen(connection, "topic " + i, new ArrayList<>());
      }
      var _ = listen(connection, "topic 0", new ArrayList<>());

      assertThatIllegalStateException()
          .isThrownBy(() -> listen(connection, "another", new ArrayList<>()))
          .withMessageContaining("at most 10000 topics");
      assertThat(TopicListeners.of(system).has("another")).isFalse();
    }
  }

  /** The client is on a, which offers b. */
  @Nested
  class OfferOfAnotherNode {
    private static final List<InetSocketAddress> SEEDS =
        List.of(address("127.0.0.1"), address("127.0.0.2"));

    private final Line a = new Line("a");
    private final Line b = new Line("b");
    private final List<Long> serials = new ArrayList<>();

    private ClientConnection subscribed() {
      var connection = connection(SEEDS);
      var _ = listen(connection, "news", serials);
      dials.get(0).onOpen(a);
      answer(0, a, new Result.Delivered());
      timers.clear();
      return connection;
    }

    private void offer() {
      respond(0, 0, new Result.Offer(node("b"), address("127.0.0.3")));
    }

    private void beginSync() {
      offer();
      dials.get(1).onOpen(b);
      answer(1, b, new Result.Delivered());
    }

    /** Replies to the node's latest request. */
    private void answer(int dial, Line line, Result result) {
      respond(dial, line.requests.getLast(), result);
    }

    private static Result synced(long serial) {
      return new Result.Synced(Map.of(node("x"), serial));
    }

    private static CompletableFuture<Result> ask(ClientConnection via, RegistryRequest request) {
      return via.request(
          new Operation.Registry(RegistryWire.REQUESTS.encode(request)), Duration.ofHours(1), "");
    }

    @Test
    void a_message_takes_the_next_node_only_after_all_replies_and_the_syncs_of_both() {
      try (var connection = subscribed()) {
        offer();
        dials.get(1).onOpen(b);
        var _ = call(connection, "early");
        answer(1, b, new Result.Delivered());
        var _ = call(connection, "late");
        assertThat(a.operations.getLast()).isInstanceOf(Operation.Deliver.class);

        answer(0, a, new Result.Delivered());
        answer(1, b, synced(0));
        assertThat(a.operations).hasSize(3).endsWith(new Operation.Sync());
        assertThat(b.operations).hasSize(2).endsWith(new Operation.Sync());
        answer(0, a, synced(0));

        assertThat(b.operations).hasSize(3).last().isInstanceOf(Operation.Deliver.class);
        assertThat(connection.node()).contains(node("b"));
        assertThat(closed).containsExactly(node("a"));
      }
    }

    @Test
    void each_publication_arrives_once_and_in_order_whichever_node_is_ahead() {
      try (var _ = subscribed()) {
        respond(0, 0, published("x", 1));
        beginSync();
        LongStream.of(3, 4).forEach(it -> respond(1, 0, published("x", it)));
        LongStream.of(2, 3, 4, 5).forEach(it -> respond(0, 0, published("x", it)));
        answer(0, a, synced(3));
        answer(1, b, synced(4));
        LongStream.of(5, 6).forEach(it -> respond(1, 0, published("x", it)));

        assertThat(serials).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
      }
    }

    @Test
    void a_publication_is_not_lost_behind_a_later_one_of_another_lane() {
      try (var _ = subscribed()) {
        beginSync();
        respond(0, 0, published("x", 2));
        answer(0, a, synced(0));
        answer(1, b, synced(0));
        LongStream.of(1, 2).forEach(it -> respond(1, 0, published("x", it)));

        assertThat(serials).containsExactly(1L, 2L);
      }
    }

    enum Obstacle {
      NOT_SYNCED,
      OTHER_PEERS,
      NEXT_CLOSES,
      NEXT_LEAVES,
      TIMEOUT,
      FLOOD,
      NEW_TOPIC
    }

    @ParameterizedTest
    @EnumSource
    void a_move_that_is_given_up_loses_nothing(Obstacle obstacle) {
      try (var connection = subscribed()) {
        beginSync();
        respond(0, 0, published("x", 1));
        respond(1, 0, published("x", 1));
        var held = call(connection, "any");
        answer(0, a, synced(0));

        switch (obstacle) {
          case NOT_SYNCED -> answer(1, b, new Result.Failure(new CallFailure.NotSent("no")));
          case OTHER_PEERS -> answer(1, b, new Result.Synced(Map.of()));
          case NEXT_CLOSES -> dials.get(1).onClosed("reset");
          case NEXT_LEAVES -> respond(1, 0, new Result.Leaving());
          case TIMEOUT -> timers.get(timers.size() - 2).run(); // the last is that of the call
          case FLOOD -> LongStream.range(2, 5_000).forEach(it -> respond(1, 0, published("x", it)));
          case NEW_TOPIC -> {
            var _ =
                connection.request(new Operation.Listen(new ProcessName("t"), true), TIMEOUT, "");
          }
        }

        respond(0, a.requests.get(2), new Result.Delivered());
        assertThat(held).isCompletedWithValue(new Result.Delivered());
        assertThat(serials).containsExactly(1L);
        assertThat(connection.node()).contains(node("a"));
        assertThat(closed).containsExactly(node("b"));
      }
    }

    @Test
    void a_held_message_waits_for_another_connection_if_the_old_node_leaves() {
      try (var connection = subscribed()) {
        beginSync();
        var _ = call(connection, "any");
        var c = new Line("c");

        respond(0, 0, new Result.Leaving());
        dials.get(2).onOpen(c);

        assertThat(a.operations).noneMatch(Operation.Deliver.class::isInstance);
        assertThat(c.operations.getLast()).isInstanceOf(Operation.Deliver.class);
      }
    }

    @Test
    void a_slow_call_keeps_the_client_on_its_node_and_delays_no_other() {
      try (var connection = subscribed()) {
        var _ = call(connection, "slow");
        beginSync();

        var _ = call(connection, "other");

        assertThat(a.operations).hasSize(3).noneMatch(Operation.Sync.class::isInstance);
      }
    }

    @Test
    void a_request_with_a_short_timeout_ends_the_pause() {
      try (var connection = subscribed()) {
        beginSync();
        var lookup = new Operation.Whereis(new ProcessName("n"));
        var _ = connection.request(lookup, Duration.ofSeconds(1), "");

        timers.getLast().run();

        assertThat(a.operations).endsWith(lookup);
      }
    }

    @Test
    void renewals_and_waits_for_locks_neither_pause_nor_fail() {
      try (var connection = subscribed()) {
        var wait = ask(connection, new RegistryRequest.Acquire("l", "n", true, Map.of(), 9, 0));
        beginSync();
        var renewal = ask(connection, new RegistryRequest.Renew("l"));

        respond(0, a.requests.get(2), synced(0));
        answer(1, b, synced(0));
        respond(0, a.requests.get(1), new Result.Delivered());
        answer(0, a, new Result.Delivered());

        assertThat(connection.node()).contains(node("b"));
        assertThat(wait).isCompletedWithValue(new Result.Delivered());
        assertThat(renewal).isCompletedWithValue(new Result.Delivered());
      }
    }

    @Test
    void a_watch_gets_no_change_that_the_next_node_may_lack() {
      try (var connection = subscribed()) {
        var poll = ask(connection, new RegistryRequest.PollAll(1));
        beginSync();

        respond(0, a.requests.get(1), new Result.Reply("", ByteString.EMPTY));
        answer(0, a, synced(0));
        answer(1, b, synced(0));

        assertThat(poll).isCompletedWithValue(new Result.Leaving());
        assertThat(closed).containsExactly(node("a"));
      }
    }

    @Test
    void an_address_that_leads_to_another_node_or_opens_too_late_is_not_used() {
      try (var connection = subscribed()) {
        offer();
        dials.get(1).onOpen(new Line("c"));
        offer();
        runTimers();
        dials.get(2).onOpen(b);

        assertThat(closed).containsExactly(node("c"), node("b"));
        assertThat(connection.node()).contains(node("a"));
      }
    }

    @ParameterizedTest
    @CsvSource({
      "2, true, true, 127.0.0.3, true",
      "2, true, false, 127.0.0.3, false",
      "2, false, true, 127.0.0.3, false",
      "2, false, true, 127.0.0.2, true",
      "1, true, true, 127.0.0.3, false"
    })
    void the_options_of_the_client_decide_whether_it_dials(
        int seeds, boolean discovers, boolean rebalances, String host, boolean isDialed) {
      try (var _ = connection(new NodeAddresses(SEEDS.subList(0, seeds), discovers, rebalances))) {
        dials.get(0).onOpen(a);

        respond(0, 0, new Result.Offer(node("b"), address(host)));

        assertThat(dials).hasSize(isDialed ? 2 : 1);
      }
    }

    @Test
    void a_client_with_one_address_takes_offers_once_it_has_lost_its_first_node() {
      try (var _ = connection(SEEDS.subList(0, 1))) {
        dials.get(0).onOpen(a);
        dials.get(0).onClosed("restarted");
        dials.get(1).onOpen(new Line("c"));

        respond(1, 0, new Result.Offer(node("b"), address("127.0.0.3")));

        assertThat(dialed).endsWith(address("127.0.0.3"));
      }
    }
  }

  private static Result published(String origin, long serial) {
    return new Result.Published("news", "text", ByteString.EMPTY, node(origin), serial);
  }

  private TopicSubscription listen(ClientConnection connection, String topic, List<Long> serials) {
    var listeners = TopicListeners.of(system);
    TopicListeners.Listener listener = publication -> serials.add(publication.serial());
    listeners.add(topic, listener);
    return connection.topics.subscribe(topic, () -> listeners.remove(topic, listener));
  }

  /** Requests are numbered from 1. */
  private static CompletableFuture<Result> call(ClientConnection connection, String name) {
    var to = new Recipient.Global(new ProcessName(name));
    return connection.request(
        new Operation.Deliver(to, "text", ByteString.EMPTY, true, ""), Duration.ofHours(1), "");
  }

  private void respond(int dial, long id, Result result) {
    dials.get(dial).onFrame(ClientWire.encode(new Response(id, result)));
  }

  private ClientConnection connection(int nodes) {
    var addresses =
        IntStream.rangeClosed(1, nodes)
            .mapToObj(i -> new InetSocketAddress(InetAddress.getLoopbackAddress(), i));
    return connection(addresses.toList());
  }

  private ClientConnection connection(List<InetSocketAddress> seeds) {
    return connection(new NodeAddresses(seeds, true, true));
  }

  private ClientConnection connection(NodeAddresses addresses) {
    return new ClientConnection(
        system,
        TopicListeners.of(system),
        addresses,
        _ -> dns.join(),
        new ClientPlatform(new Dialer(), system.ticker(), system.timers(), InstantSource.system()),
        LinkOptions.of("test", Cookie.of("0123456789abcdef")));
  }

  private static InetSocketAddress address(String host) {
    return InetSocketAddress.createUnresolved(host, 1);
  }

  private void runTimers() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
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
      dialed.add(address);
      dials.add(listener);
    }

    @Override
    public void close() {
      // Nothing was opened.
    }
  }

  private final class Line implements ClientDialer.NodeConnection {
    private final NodeId node;
    private final List<Long> requests = new ArrayList<>();
    private final List<Operation> operations = new ArrayList<>();
    private final List<Long> keys = new ArrayList<>();
    private boolean isFull;

    Line(String name) {
      this.node = ClientConnectionTest.node(name);
    }

    @Override
    public NodeId node() {
      return node;
    }

    @Override
    public Sent send(ByteString payload) {
      return isFull ? new Sent.Overloaded(1) : sendVital(payload);
    }

    @Override
    public Sent send(ByteString payload, long key) {
      keys.add(key);
      return send(payload);
    }

    @Override
    public Sent sendVital(ByteString payload) {
      try {
        var request = ClientWire.decodeRequest(payload);
        requests.add(request.id());
        operations.add(request.operation());
      } catch (WireException e) {
        throw new AssertionError(e);
      }
      return new Sent.Queued();
    }

    @Override
    public void close() {
      closed.add(node);
    }
  }
}
