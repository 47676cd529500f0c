package io.roster.net.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.signal.Signal;
import io.roster.net.codec.MessageTypes;
import io.roster.net.transport.LoopbackNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A short message stays behind one that is decoded on another thread. */
@Timeout(120)
class DecodingOrderTest {
  private static final MessageTypes TYPES =
      MessageTypes.builder().register("test.dots", Dots.class).build();

  /** Holds up the decoding of the last record of a long list. */
  private static volatile CountDownLatch gate = new CountDownLatch(0);

  record Dot(boolean isLast) {
    Dot {
      if (isLast) {
        Uninterruptibles.awaitUninterruptibly(gate);
      }
    }
  }

  record Dots(List<Dot> all) {}

  private final ProcessSystem here = ProcessSystem.builder(node("here")).build();
  private final ProcessSystem there = ProcessSystem.builder(node("there")).build();
  private final LoopbackNetwork network = new LoopbackNetwork();
  private final BlockingQueue<Class<?>> seen = new LinkedBlockingQueue<>();
  private final RemoteSignals signals = connect(here);

  DecodingOrderTest() {
    var _ = connect(there);
    network.link(here.node().name(), there.node().name());
  }

  @AfterEach
  void close() {
    gate.countDown();
    network.close();
    here.close();
    there.close();
  }

  @Test
  void the_wait_for_a_decoding_counts_against_the_deadline() throws Exception {
    var sender = new Pid(here.node(), 7);
    Pid receiver = receiver();
    sendHeavy(sender, receiver);
    var _ = signals.route(sender, receiver, Signal.Message.withBudget(1, 200));
    await().until(Signal.Message.withBudget("later than the other", 202)::isExpired);

    assertStaysBehind(sender, receiver);
  }

  @Test
  void a_link_goes_down_without_the_signals_whose_decoding_takes_too_long() {
    var sender = new Pid(here.node(), 7);
    Pid receiver = receiver();
    sendHeavy(sender, receiver);
    send(sender, receiver, "later");

    network.cut(here.node().name(), there.node().name());

    assertThat(ByteBudget.of(there).usage(0).dropped()).isEqualTo(2);
  }

  @Test
  void messages_of_a_plain_thread_keep_their_order_when_a_name_gets_a_new_owner() throws Exception {
    var name = new ProcessName("server");
    var named = new Named(name, there.node().name());
    Pid first = receiver();
    there.names().register(name, first);
    sendHeavy(Pid.outside(here.node()), named);

    there.names().unregister(name, first);
    there.names().register(name, receiver());

    assertStaysBehind(Pid.outside(here.node()), named);
  }

  private void sendHeavy(Pid from, Destination to) {
    var dots = new ArrayList<>(Collections.nCopies(50_000, new Dot(false)));
    dots.add(new Dot(true));
    gate = new CountDownLatch(1);
    send(from, to, new Dots(dots));
  }

  private void assertStaysBehind(Pid from, Destination to) throws InterruptedException {
    send(from, to, "later");
    gate.countDown();
    assertThat(List.<Class<?>>of(seen.take(), seen.take()))
        .containsExactly(Dots.class, String.class);
  }

  /** Returns when the other node has read the frame. */
  private void send(Pid from, Destination to, Object message) {
    assertThat(signals.route(from, to, new Signal.Message(message)))
        .isEqualTo(SendResult.delivered());
  }

  private Pid receiver() {
    return there.spawn(
        self -> {
          seen.add(self.receive().getClass());
          seen.add(self.receive().getClass());
        });
  }

  private RemoteSignals connect(ProcessSystem system) {
    var links = network.join(system.node(), Runnable::run, _ -> false);
    return RemoteSignals.connect(system, ByteBudget.of(system), links, TYPES);
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }
}
