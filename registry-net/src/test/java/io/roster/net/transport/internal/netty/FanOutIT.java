package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node a sends frames that node b passes on to many receivers, each when the test allows it. */
@Timeout(120)
class FanOutIT {
  private final LinkProbe a = LinkProbe.start("a", 1);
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
  void a_link_goes_down_only_after_its_fan_out() throws Exception {
    publish();
    assertThat(b.next()).isEqualTo("the I/O thread is free");

    a.close();
    assertThat(b.events).isEmpty();
    allowed.release();

    assertThat(b.next()).isEqualTo("fanned out");
    assertThat(b.next()).isEqualTo("down a#1");
  }

  private void publish() {
    var frame = new Frame(Feature.TOPICS, ByteString.EMPTY);
    var _ = a.transport.send(b.id().name(), Lane.data(1), frame);
  }
}
