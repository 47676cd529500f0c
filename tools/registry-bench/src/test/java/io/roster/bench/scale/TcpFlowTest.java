package io.roster.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class TcpFlowTest {
  private static final String LISTING =
      """
      0  0  127.0.0.1:7100  127.0.0.1:40000 cubic bytes_sent:500 bytes_retrans:20 data_segs_out:5
      0  0  [::ffff:127.0.0.1]:40000  [::ffff:127.0.0.1]:7100 cubic bytes_sent:30 data_segs_out:2
      0  0  127.0.0.1:40001  127.0.0.1:7100 cubic bytes_received:9 data_segs_in:1
      0  0  127.0.0.1:17100  127.0.0.1:40002 cubic rto:7100 bytes_sent:9000 data_segs_out:90
      """;

  @Test
  void both_ends_of_a_port_count_without_retransmissions() {
    assertThat(TcpFlow.of(LISTING, Set.of(7100))).isEqualTo(new TcpFlow(3, 510, 7));
  }
}
