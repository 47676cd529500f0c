package io.roster.node.common.internal.meters;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CachedScanTest {

  @Test
  void a_result_is_reused_for_a_multiple_of_the_time_that_its_scan_took() {
    var nanos = new AtomicLong();
    var scan = new CachedScan<>(() -> nanos.addAndGet(10), nanos::get, 20);

    assertThat(scan.get()).isEqualTo(10);
    nanos.set(209);
    assertThat(scan.get()).isEqualTo(10);
    nanos.set(210);
    assertThat(scan.get()).isEqualTo(220);
  }
}
