package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.roster.fuzz.Fuzz;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Fuzzes the input of a link port before authentication. */
class FrameDecoderFuzzTest {

  @Test
  void frames_in_one_piece_or_two() {
    byte[] twoFrames = {0, 0, 0, 3, 'a', 'b', 'c', 0, 0, 0, 1, 'd'};

    Fuzz.codec(
        List.of(twoFrames),
        FrameDecoderFuzzTest::frames,
        FrameDecoderFuzzTest::encode,
        DecoderException.class);
  }

  private static List<ByteString> frames(byte[] bytes) {
    var channel = new EmbeddedChannel(new TlsDetector(Optional.empty()), new FrameDecoder());
    try {
      int half = bytes.length / 2;
      channel.writeInbound(Unpooled.wrappedBuffer(bytes, 0, half));
      channel.writeInbound(Unpooled.wrappedBuffer(bytes, half, bytes.length - half));
      var frames = new ArrayList<ByteString>();
      for (ByteString next = channel.readInbound(); next != null; next = channel.readInbound()) {
        frames.add(next);
      }
      return frames;
    } finally {
      channel.finishAndReleaseAll();
    }
  }

  private static byte[] encode(List<ByteString> frames) {
    int length = frames.stream().mapToInt(frame -> FrameDecoder.LENGTH_BYTES + frame.size()).sum();
    var bytes = ByteBuffer.allocate(length);
    frames.forEach(frame -> bytes.putInt(frame.size()).put(frame.toByteArray()));
    return bytes.array();
  }
}
