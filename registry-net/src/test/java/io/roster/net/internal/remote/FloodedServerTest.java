package io.roster.net.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Report;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.server.ServerRef;
import io.roster.core.time.Timers;
import io.roster.net.internal.remote.TestMessages.EchoMessage;
import io.roster.net.internal.remote.TestMessages.EchoServer;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FloodedServerTest {

  private final NodeId client = new NodeId(new NodeName("client"), 1);
  private final NodeId flooded = new NodeId(new NodeName("flooded"), 1);

  @Test
  void a_full_mailbox_pauses_its_senders_and_never_breaks_the_link() throws Exception {
    BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
    var mayBreak = new AtomicInteger();
    var pauses = new LinkedBlockingQueue<Runnable>();
    Timers timers =
        (_, action) -> {
          pauses.add(action);
          return () -> false;
        };
    try (var inbox = Executors.newSingleThreadExecutor();
        var network = new LoopbackNetwork();
        var here = ProcessSystem.builder(client).reporter(reports::add).timers(timers).build();
        var there = ProcessSystem.builder(flooded).reporter(_ -> {}).build()) {
      RemoteSignals.connect(
          here, ByteBudget.of(here), network.join(client, inbox, _ -> false), TestMessages.TYPES);
      RemoteSignals.connect(
          there,
          ByteBudget.of(there),
          new Counting(network.join(flooded, inbox, _ -> false), mayBreak),
          TestMessages.TYPES);
      network.link(client.name(), flooded.name());
      var options = StartOptions.DEFAULT.withMailboxMax(1);
      var server = there.start(new EchoServer(), options).pid().orElseThrow();
      there.suspend(server);
      ServerRef<EchoMessage> ref = ServerRef.of(here, server);

      ref.cast(new EchoMessage.Note(1));
      ref.cast(new EchoMessage.Note(2));

      assertThat(reports.poll(20, TimeUnit.SECONDS))
          .isInstanceOf(RemoteReport.MessageRefused.class);
      assertThat(mayBreak).hasValue(0);
      assertThat(ref.cast(new EchoMessage.Note(3))).isEqualTo(new SendResult.Overloaded(server, 1));
      assertThat(here.send(there.spawn(ProcessContext::receive), "other"))
          .isEqualTo(SendResult.delivered());
      pauses.remove().run();
      assertThat(ref.cast(new EchoMessage.Note(4))).isEqualTo(SendResult.delivered());
    }
  }

  /** Counts the frames that break the link when its buffer is full. */
  private record Counting(Transport links, AtomicInteger mayBreak) implements Transport {

    @Override
    public NodeId self() {
      return links.self();
    }

    @Override
    public Set<NodeId> peers() {
      return links.peers();
    }

    @Override
    public Sent send(NodeName peer, Lane lane, Frame frame) {
      return links.send(peer, lane, frame);
    }

    @Override
    public Sent sendOrBreak(NodeName peer, Lane lane, Frame frame) {
      mayBreak.incrementAndGet();
      return links.sendOrBreak(peer, lane, frame);
    }

    @Override
    public void onFrames(Feature feature, FrameListener listener) {
      links.onFrames(feature, listener);
    }

    @Override
    public void onLinks(LinkListener listener) {
      links.onLinks(listener);
    }
  }
}
