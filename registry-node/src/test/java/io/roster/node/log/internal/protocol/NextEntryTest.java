package io.roster.node.log.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage.Batch;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NextEntryTest {
  private static final ByteString MIB = ByteString.copyFrom(new byte[1 << 20]);

  private final NextEntry next = new NextEntry(0);

  @Test
  void batches_beyond_16_mib_are_dropped() {
    IntStream.rangeClosed(1, 20).forEach(node -> next.add(batch(node), 0));

    for (int node = 1; node <= 15; node++) {
      assertThat(next.take(0).batches()).containsExactly(batch(node));
    }
    assertThat(next.isReady(0)).isFalse();
  }

  @Test
  void a_repeated_batch_gets_another_entry_only_after_its_commit() {
    next.add(batch(1), 0);
    var _ = next.take(0);

    next.add(batch(1), 0);
    assertThat(next.isReady(0)).isFalse();
    next.committed(0);
    next.add(batch(1), 0);
    assertThat(next.isReady(0)).isTrue();
  }

  private static Batch batch(int node) {
    return new Batch(new NodeId(new NodeName("a"), node), 1, List.of(MIB));
  }
}
