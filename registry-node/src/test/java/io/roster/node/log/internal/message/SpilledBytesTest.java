package io.roster.node.log.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpilledBytesTest {
  private static final int BLOCK_BYTES = 1000;
  private static final int SIZE = 5 * BLOCK_BYTES + 7;

  @ParameterizedTest
  @ValueSource(ints = {1, 333, BLOCK_BYTES, 2 * BLOCK_BYTES + 1})
  void less_than_a_block_stays_in_the_heap(int partBytes, @TempDir Path folder) {
    assertThat(heapBytesAfterJoining(partBytes, folder)).isLessThan(BLOCK_BYTES);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void an_unusable_folder_loses_nothing(@TempDir Path folder) {
    assertThat(heapBytesAfterJoining(333, folder.resolve("missing"))).isEqualTo(SIZE);
  }

  private static int heapBytesAfterJoining(int partBytes, Path folder) {
    byte[] bytes = new byte[SIZE];
    new Random(1).nextBytes(bytes);
    SpilledBytes joined = SpilledBytes.EMPTY;
    for (int at = 0; at < SIZE; at += partBytes) {
      var part = ByteString.copyFrom(bytes, at, Math.min(partBytes, SIZE - at));
      joined = joined.concat(part, BLOCK_BYTES, folder);
    }
    for (int from = 0; from <= SIZE; from++) {
      int length = Math.min(from, SIZE - from);
      assertThat((Object) joined.substring(from, from + length))
          .isEqualTo(ByteString.copyFrom(bytes, from, length));
    }
    return joined.heapBytes();
  }
}
