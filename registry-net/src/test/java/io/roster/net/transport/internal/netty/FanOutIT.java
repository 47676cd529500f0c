package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.options.LinkOptions;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClusterFeature;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node a sends frames that node b passes on to many receivers, each when the test allows it. */
@Timeout(120)
class FanOutIT {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final LinkTimes TIMES = LinkProbe.OPTIONS.times();
  private static final int MISSED_MAX = 15;
  private static final LinkOptions OPTIONS =
      LinkProbe.OPTIONS.withTimes(
          new LinkTimes(
              TIMES.heartbeat(),
              MISSED_MAX,
              TIMES.handshake(),
              TIMES.redialMin(),
              TIMES.redialMax()));

  private final LinkProbe a = LinkProbe.start("a", 1, OPTIONS);
  private final LinkProbe b = LinkProbe.start("b", 1);
  private final Semaphore allowed = new Semaphore(0);

  FanOutIT() throws Exception {
    b.transport.onFrames(
        Feature.TOPICS,
        (_, _) -> {
          b.transport.fanOut(
              NettyTransport.FAN_OUT_MIN,
              () -> {
                allowed.acquireUninterruptibly();
                b.events.add("fanned out");
              });
          b.events.add("the I/O thread is free");
        });
    a.transport.drawFrom(ByteBudget.create("a"));
    a.connect(b);
    assertThat(a.next()).isEqualTo("up b#1");
    assertThat(b.next()).isEqualTo("up a#1");
  }

  @AfterEach
  void close() {
    allowed.release(100);
    a.close();
    b.close();
  }

  @Test
  void a_fan_out_delays_only_the_later_frames_of_its_lane() throws Exception {
    for (String text : new String[] {"1", "2"}) {
      publish();
      var _ = a.send(b, text);
    }

    for (String text : new String[] {"1", "2"}) {
      assertThat(b.next()).isEqualTo("the I/O thread is free");
      var _ = a.send(b, Lane.control(), "other");
      assertThat(b.next()).isEqualTo("a#1 says other");
      allowed.release();
      assertThat(b.next()).isEqualTo("fanned out");
      assertThat(b.next()).isEqualTo("a#1 says " + text);
    }
    var _ = a.send(b, "later");
    assertThat(b.next()).isEqualTo("a#1 says later");
  }

  @Test
  void a_link_goes_down_only_after_the_frames_that_it_has_read() throws Exception {
    // The first fan-out lets the next two frames gather in the socket.
    publish();
    assertThat(b.next()).isEqualTo("the I/O thread is free");
    publish();
    var _ = a.send(b, "last");
    await().atMost(LONG).until(() -> a.transport.fill(b.id().name(), Lane.data(1)) == 0);
    allowed.release();
    assertThat(List.of(b.next(), b.next())).containsExactly("fanned out", "the I/O thread is free");

    a.close();
    await().atMost(LONG).until(() -> !b.transport.isLinked(a.id()));
    assertThat(b.events).isEmpty();
    assertThat(b.transport.protocol(a.id().name())).isEqualTo(ClusterFeature.NEWEST);
    allowed.release();

    assertThat(b.next()).isEqualTo("fanned out");
    assertThat(b.next()).isEqualTo("a#1 says last");
    assertThat(b.next()).isEqualTo("down a#1");
  }

  @Test
  @Tag("slow")
  void a_full_connection_stays_open_during_a_long_fan_out() throws Exception {
    publish();
    assertThat(b.next()).isEqualTo("the I/O thread is free");
    var large = new Frame(Feature.GROUPS, ByteString.copyFrom(new byte[1 << 20]));

    await()
        .during(TIMES.heartbeat().multipliedBy(2 * MISSED_MAX))
        .atMost(LONG)
        .until(
            () -> {
              Sent sent;
              do {
                sent = a.transport.send(b.id().name(), Lane.data(1), large);
              } while (sent instanceof Sent.Queued);
              assertThat(sent).isInstanceOf(Sent.Overloaded.class);
              return true;
            });

    allowed.release();
    await().atMost(LONG).until(() -> a.send(b, "later") instanceof Sent.Queued);
    assertThat(List.of(b.next(), b.next())).containsExactly("fanned out", "a#1 says later");
  }

  private void publish() {
    var frame = new Frame(Feature.TOPICS, ByteString.EMPTY);
    var _ = a.transport.send(b.id().name(), Lane.data(1), frame);
  }
}
