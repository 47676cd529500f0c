package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessSystem;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.wire.LinkMessage.Dialler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The buffers of links and clients draw from the node's budget. */
@Timeout(120)
class ConnectionBudgetIT implements ClientPort.ClientListener {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final ByteString LARGE = ByteString.copyFrom(new byte[2 << 20]);

  private final LinkProbe node = LinkProbe.start("a", 1);
  private final ProcessSystem system = ProcessSystem.builder(node.id()).build();
  private final ByteBudget budget = ByteBudget.of(system);
  private final Connector clients =
      new Connector(
          new Dialler.Client("c"),
          "c",
          LinkOptions.of("test", LinkProbe.CLIENT_COOKIE).withTimes(LinkProbe.OPTIONS.times()),
          1);
  private final BlockingQueue<ClientPort.ClientSession> sessions = new LinkedBlockingQueue<>();
  private final BlockingQueue<Integer> frames = new LinkedBlockingQueue<>();

  ConnectionBudgetIT() throws Exception {
    budget.setLimit(4 << 20);
    node.transport.drawFrom(budget);
    node.transport.onClients(this);
  }

  @Override
  public void onOpen(ClientPort.ClientSession session) {
    sessions.add(session);
  }

  @Override
  public void onFrame(ClientPort.ClientSession session, ByteString payload) {
    frames.add(payload.size());
  }

  @Override
  public void onClose(ClientPort.ClientSession session) {}

  @AfterEach
  void stop() {
    clients.close();
    node.close();
    system.close();
  }

  /** A client that sends heartbeats, and reads nothing. */
  private LaneConnection connect() {
    var opened = new CompletableFuture<LaneConnection>();
    clients.dial(
        node.transport.localAddress(),
        new DialHandshake.Callbacks(
            () -> {},
            (lane, _) -> opened.complete(lane),
            (_, why) -> opened.completeExceptionally(new AssertionError(why))));
    LaneConnection lane = opened.join();
    lane.every(Duration.ofMillis(100), lane::sendHeartbeat);
    return lane;
  }

  @Test
  void a_client_that_stops_reading_is_disconnected() throws Exception {
    var _ = connect();
    var session = sessions.take();

    await()
        .atMost(LONG)
        .until(
            () -> {
              assertThat(budget.usedBytes()).isLessThan(budget.limitBytes());
              return session.sendLeavingRoom(LARGE) instanceof Sent.NotConnected;
            });

    assertThat(budget.disconnected()).isOne();
    await().atMost(LONG).until(() -> budget.usedBytes() == 0);
  }

  @Test
  void large_frames_of_many_clients_take_turns() throws Exception {
    var lanes = new ArrayList<LaneConnection>();
    for (int i = 0; i < 8; i++) {
      lanes.add(connect());
    }
    for (int i = 0; i < 24; i++) {
      assertThat(lanes.get(i % 8).send(Feature.CLIENT, LARGE, 0)).isEqualTo(new Sent.Queued());
    }

    for (int i = 0; i < 24; i++) {
      assertThat(frames.take()).isEqualTo(LARGE.size());
      assertThat(budget.usedBytes()).isLessThan(budget.limitBytes());
    }
    await().atMost(LONG).until(() -> budget.usedBytes() == 0);
  }

  @Test
  void replies_wait_while_the_budget_has_room_and_take_none_from_other_senders() throws Exception {
    budget.setLimit(200 << 20);
    try (var peer = LinkProbe.start("b", 1)) {
      var reading = peer.stall(Feature.GROUPS);
      node.connect(peer);
      assertThat(node.next()).isEqualTo("up " + peer.id());
      assertThat(peer.next()).isEqualTo("up " + node.id());
      var to = peer.id().name();
      var reply = new Frame(Feature.GROUPS, LARGE);
      try {
        while (node.transport.sendReply(to, Lane.data(1), reply) instanceof Sent.Queued) {
          assertThat(budget.usedBytes()).isLessThan(budget.limitBytes());
        }
        assertThat(budget.usedBytes()).isGreaterThan(budget.limitBytes() / 2);
        var exit = new Frame(Feature.SIGNALS, ByteString.copyFromUtf8("exit"));
        assertThat(node.transport.sendOrBreak(to, Lane.data(1), exit)).isEqualTo(new Sent.Queued());
        var other = new Frame(Feature.TOPICS, LARGE.substring(0, 100_000));
        for (int key = 2; key < 10; key++) {
          assertThat(node.transport.sendReply(to, Lane.data(key), other))
              .isEqualTo(new Sent.Queued());
          assertThat(node.send(peer, Lane.data(key), "exit")).isEqualTo(new Sent.Queued());
        }
      } finally {
        reading.countDown();
      }
      for (int i = 0; i < 9; i++) {
        assertThat(peer.next()).isEqualTo(node.id() + " says exit");
      }
      await().atMost(LONG).until(() -> budget.usedBytes() == 0);
      assertThat(node.events).isEmpty();
    }
  }

  @Test
  void a_flood_of_signals_that_would_exhaust_the_memory_closes_the_link() throws Exception {
    try (var peer = LinkProbe.start("b", 1)) {
      var reading = peer.stall(Feature.GROUPS);
      node.connect(peer);
      assertThat(node.next()).isEqualTo("up " + peer.id());
      var signal = new Frame(Feature.GROUPS, LARGE.substring(0, 1_000));
      try {
        while (node.transport.sendOrBreak(peer.id().name(), Lane.data(1), signal)
            instanceof Sent.Queued) {
          assertThat(budget.usedBytes()).isLessThan(16 << 20);
        }
      } finally {
        reading.countDown();
      }
      assertThat(node.next()).isEqualTo("down " + peer.id());
    }
  }

  @Test
  void a_stalled_link_refuses_large_messages_but_neither_small_ones_nor_signals() throws Exception {
    try (var peer = LinkProbe.start("b", 1)) {
      var reading = peer.stall(Feature.GROUPS);
      node.connect(peer);
      assertThat(node.next()).isEqualTo("up " + peer.id());
      var frame = new Frame(Feature.GROUPS, LARGE);
      try {
        while (node.transport.send(peer.id().name(), Lane.data(1), frame) instanceof Sent.Queued) {
          assertThat(budget.usedBytes()).isLessThanOrEqualTo(budget.limitBytes());
        }
        assertThat(node.send(peer, "small")).isEqualTo(new Sent.Queued());
        assertThat(node.transport.sendOrBreak(peer.id().name(), Lane.data(1), frame))
            .isEqualTo(new Sent.Queued());
      } finally {
        reading.countDown();
      }
      await().atMost(LONG).until(() -> budget.usedBytes() == 0);
    }
  }
}
