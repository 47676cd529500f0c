package io.roster.net.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.wire.ExitReasonWire;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CrashDetailsTest {
  private final AtomicLong nowNanos = new AtomicLong();
  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).ticker(nowNanos::get).build();
  private final CrashDetails details = new CrashDetails(system, TestMessages.TYPES);

  @AfterEach
  void stop() {
    system.close();
  }

  private byte[] encoded(ExitReason reason) {
    var exit = new Signal.Exit(Pid.outside(system.node()), reason, true);
    return ExitReasonWire.encode(((Signal.Exit) details.outbound(exit)).reason());
  }

  private ExitReason received(ExitReason reason) {
    var exit =
        new Signal.Exit(Pid.outside(system.node()), ExitReasonWire.decode(encoded(reason)), true);
    return ((Signal.Exit) details.inbound(exit)).reason();
  }

  @Test
  void a_long_text_is_cut_and_says_so() {
    var reason = (ExitReason.Shutdown) received(new ExitReason.Shutdown("x".repeat(1 << 20)));

    assertThat(reason.detail()).hasSizeBetween(4_000, 4_096).endsWith("characters cut)");
  }

  @Test
  void a_burst_of_long_reasons_is_shortened_and_short_or_later_ones_are_not() {
    var large = new ExitReason.Crashed("x".repeat(4_000), "y".repeat(60_000));
    var small = new ExitReason.Crashed("x".repeat(256), "y".repeat(200));
    assertThat(received(large)).isEqualTo(large);

    long bytes = IntStream.range(0, 10_000).mapToLong(_ -> encoded(large).length).sum();

    assertThat(bytes).isLessThan(7_000_000);
    assertThat(received(small)).isEqualTo(small);
    nowNanos.addAndGet(1_000_000_000);
    assertThat(received(large)).isEqualTo(large);
  }
}
