package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.internal.UsedHeap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class HarnessTest {

  private static final int BYTES = 32 << 20;
  private static final int PIECE_BYTES = 1 << 10;

  /** Keeps the compiler from removing the allocations. */
  private final AtomicReference<byte[]> latest = new AtomicReference<>();

  @Test
  void the_live_heap_includes_reachable_objects() {
    long before = Harness.liveHeapBytes();
    latest.set(new byte[BYTES]);

    assertThat(Harness.liveHeapBytes() - before).isGreaterThan(BYTES / 2);
  }

  @Test
  void garbage_from_after_the_collection_is_not_counted() {
    long before = Harness.liveHeapBytes();

    for (int allocated = 0; allocated < BYTES; allocated += PIECE_BYTES) {
      latest.set(new byte[PIECE_BYTES]);
      assertThat(UsedHeap.afterLastGc() - before).isLessThan(BYTES / 4);
    }
  }
}
