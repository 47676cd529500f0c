package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.RefusalLog;
import io.roster.net.wire.ClusterFeature;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class AcceptHandshakeTest {

  private final RefusalLog refusals = new RefusalLog();

  private EmbeddedChannel accept() {
    return new EmbeddedChannel(
        new AcceptHandshake(
            new NodeId(new NodeName("a"), 1),
            LinkProbe.OPTIONS,
            ClusterFeature.OLDEST,
            refusals,
            (_, _) -> {}));
  }

  @Test
  void the_log_names_the_reason_of_a_failed_tls_handshake() {
    // The first refusal is logged at once, the second is counted for the next line.
    for (int i = 0; i < 2; i++) {
      var channel = accept();
      var failure = new SSLHandshakeException("Received fatal alert: certificate_unknown");
      channel.pipeline().fireExceptionCaught(new DecoderException(failure));
      var _ = channel.close();
    }

    assertThat(refusals.due(System.nanoTime() + TimeUnit.MINUTES.toNanos(2)))
        .singleElement()
        .asString()
        .endsWith("of the cluster's authority, got: the alert certificate_unknown");
  }

  @Test
  void a_reset_is_no_refusal() {
    var channel = accept();

    channel.pipeline().fireExceptionCaught(new IOException("Connection reset"));

    assertThat(channel.outboundMessages()).isEmpty();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void a_closed_connection_leaves_no_timer() {
    var channel = accept();

    var _ = channel.close();

    assertThat(channel.runScheduledPendingTasks()).as("next timer").isEqualTo(-1);
  }
}
