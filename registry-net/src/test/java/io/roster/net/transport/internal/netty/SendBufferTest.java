package io.roster.net.transport.internal.netty;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.roster.net.transport.Sent;
import io.roster.net.transport.internal.netty.Outgoing.Urgency;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.WireException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SendBufferTest {
  private static final int LARGE = 300_000;

  private final SendBuffer buffer = new SendBuffer(() -> {});

  /** By the number of each frame. */
  private final List<Long> keys = new ArrayList<>();

  private final List<Integer> written = new ArrayList<>();

  /** Returns the number of the frame. */
  private int offer(long key, int bytes, Urgency urgency) {
    var payload = ByteString.copyFrom(ByteBuffer.allocate(bytes).putInt(0, keys.size()));
    assertThat(buffer.offer(new Outgoing(1, payload, key, urgency), Long.MAX_VALUE, false))
        .isEqualTo(new Sent.Queued());
    keys.add(key);
    return keys.size() - 1;
  }

  private void write(int chunksMax) throws WireException {
    ByteBuf chunk;
    for (int i = 0;
        i < chunksMax && (chunk = buffer.take(UnpooledByteBufAllocator.DEFAULT)) != null;
        i++) {
      buffer.written(chunk.readableBytes());
      while (chunk.isReadable()) {
        var frame = new byte[chunk.readInt()];
        chunk.readBytes(frame);
        var data = (LinkMessage.Data) LinkWire.decode(ByteString.copyFrom(frame));
        written.add(data.payload().asReadOnlyByteBuffer().getInt());
      }
      chunk.release();
    }
  }

  @Test
  void frames_with_one_key_stay_in_order_and_an_echo_overtakes_none() throws Exception {
    var random = new Random(1);
    for (int i = 0; i < 3_000; i++) {
      long key = random.nextInt(50) == 0 ? Outgoing.BEHIND_ALL : random.nextInt(8);
      int bytes = 4 + random.nextInt(random.nextInt(10) == 0 ? 100_000 : 200);
      offer(key, bytes, random.nextBoolean() ? Urgency.REPLY : Urgency.VITAL);
      write(random.nextInt(100) == 0 ? 15 : 0);
    }
    write(Integer.MAX_VALUE);

    assertThat(written).hasSameSizeAs(keys).doesNotHaveDuplicates();
    for (long key = 0; key < 8; key++) {
      long only = key;
      assertThat(written.stream().filter(it -> keys.get(it) == only).toList()).isSorted();
    }
    for (int at = 0; at < written.size(); at++) {
      int number = written.get(at);
      if (keys.get(number) == Outgoing.BEHIND_ALL) {
        assertThat(written.subList(at, written.size())).allMatch(it -> it >= number);
      }
    }
    assertThat(buffer.bytes()).isZero();
    assertThat(buffer.usedBytes()).isZero();
  }

  @Test
  void a_small_reply_overtakes_the_large_ones_of_many_senders() throws Exception {
    for (int key = 1; key <= 50; key++) {
      offer(key, LARGE, Urgency.REPLY);
    }
    int small = offer(0, 100, Urgency.REPLY);

    write(3);

    assertThat(written).contains(small);
  }

  @Test
  void a_small_reply_overtakes_the_many_small_ones_of_another_sender() throws Exception {
    for (int i = 0; i < 5_000; i++) {
      offer(1, 1_000, Urgency.REPLY);
    }
    int small = offer(0, 100, Urgency.REPLY);

    write(7);

    assertThat(written).contains(small);
  }

  @Test
  void a_large_frame_is_written_in_slices_and_no_other_frame_splits_it() {
    var direct = new DirectWrites(new EmbeddedChannel(), _ -> {}, () -> {});
    offer(1, LARGE, Urgency.REPLY);
    long frameBytes = buffer.bytes();

    ByteBuf first = requireNonNull(direct.take(buffer));
    offer(0, 100, Urgency.VITAL);
    ByteBuf second = requireNonNull(direct.take(buffer));
    ByteBuf rest = requireNonNull(direct.disable());

    assertThat(List.of(first, second))
        .allMatch(it -> it.readableBytes() == DirectWrites.SLICE_BYTES);
    assertThat((long) rest.readableBytes()).isEqualTo(frameBytes - 2 * DirectWrites.SLICE_BYTES);
    assertThat(Stream.of(first, second, rest).map(ByteBuf::release))
        .containsExactly(false, false, true);
  }

  @Test
  void a_stream_of_small_messages_does_not_starve_a_reply() throws Exception {
    offer(1, LARGE, Urgency.REPLY);
    int second = offer(1, LARGE, Urgency.REPLY);

    for (int i = 0; i < 200; i++) {
      offer(0, 10_000, Urgency.MESSAGE);
      write(1);
    }

    assertThat(written).contains(second);
  }
}
