package io.roster.node.log.internal.message;

import static io.roster.node.log.internal.message.SpilledBlock.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpilledBlockTest {
  private static final int SIZE = 3 * PAGE_BYTES + 7;

  @ParameterizedTest
  @ValueSource(ints = {0, PAGE_BYTES - 1, PAGE_BYTES, 3 * PAGE_BYTES, SIZE - 1})
  void no_read_returns_a_changed_bit(int at) {
    byte[] file = new byte[SIZE];
    new Random(1).nextBytes(file);
    var written =
        ByteString.copyFrom(file, 0, 999).concat(ByteString.copyFrom(file, 999, SIZE - 999));
    var block = new SpilledBlock(written, ByteBuffer.wrap(file));
    assertThat((Object) block.read(at, SIZE)).isEqualTo(written.substring(at));

    file[at] ^= 1;

    assertThatIllegalStateException().isThrownBy(() -> block.read(at, at + 1));
    assertThatIllegalStateException()
        .isThrownBy(() -> block.read(0, SIZE))
        .withMessageContaining("java.io.tmpdir");
  }
}
