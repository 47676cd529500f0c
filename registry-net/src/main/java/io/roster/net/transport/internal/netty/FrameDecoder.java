package io.roster.net.transport.internal.netty;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits the stream into frames with a four-byte length. The size limit is low until the peer has
 * authenticated.
 */
final class FrameDecoder extends ByteToMessageDecoder {

  static final int LENGTH_BYTES = 4;

  static final int HANDSHAKE_BYTES_MAX = 4096;

  private int bytesMax = HANDSHAKE_BYTES_MAX;

  /** Null unless the peer is a client. */
  private @Nullable PartialFrames turns;

  /** The length of the frame that has or awaits a turn, or zero. */
  private int turnBytes;

  private boolean isPaused;

  FrameDecoder() {
    // By default the buffer grows for 16 reads and becomes too large for the allocator's pool.
    setDiscardAfterReads(1);
  }

  /** Sets the size limit, starting with the next frame. */
  void allow(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  void takeTurns(PartialFrames turns) {
    this.turns = turns;
  }

  /** Whether it reads nothing because a large frame awaits its turn. */
  boolean isPaused() {
    return isPaused;
  }

  boolean isInLargeFrame() {
    return turnBytes > 0;
  }

  private void beginTurn(ChannelHandlerContext context, int length) {
    if (turns != null && turnBytes == 0 && length > PartialFrames.LARGE_BYTES) {
      turnBytes = length;
      if (!turns.begin(length, () -> context.executor().execute(() -> resume(context)))) {
        isPaused = true;
        context.channel().config().setAutoRead(false);
      }
    }
  }

  private void resume(ChannelHandlerContext context) {
    isPaused = false;
    if (context.isRemoved() || actualReadableBytes() == 0) {
      endTurn();
    }
    context.channel().config().setAutoRead(true);
  }

  private void endTurn() {
    if (turns != null && turnBytes > 0 && !isPaused) {
      turns.end(turnBytes);
      turnBytes = 0;
    }
  }

  /** The superclass would ask for the rest of the frame. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (isPaused) {
      context.fireChannelReadComplete();
    } else {
      super.channelReadComplete(context);
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    endTurn();
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (in.readableBytes() < LENGTH_BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    if (length < 0 || length > bytesMax) {
      String start = ByteBufUtil.hexDump(in, in.readerIndex(), Math.min(16, in.readableBytes()));
      in.skipBytes(in.readableBytes());
      throw new CorruptedFrameException(
          "expected a frame of at most "
              + bytesMax
              + " bytes, got: length "
              + Integer.toUnsignedString(length)
              + " (bytes "
              + start
              + ")");
    }
    if (in.readableBytes() < LENGTH_BYTES + length) {
      beginTurn(context, length);
      return;
    }
    endTurn();
    in.skipBytes(LENGTH_BYTES);
    var frame = new byte[length];
    in.readBytes(frame);
    out.add(UnsafeByteOperations.unsafeWrap(frame));
  }
}
