package io.roster.net.transport.netty;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundInvoker;

/** Writes single frames, such as those of a handshake. */
final class FrameWriter {

  private FrameWriter() {}

  /** The future fails if the connection does, which closes it anyway. */
  @CanIgnoreReturnValue
  static ChannelFuture write(ChannelOutboundInvoker to, ByteString frame) {
    var buffer = Unpooled.copyInt(frame.size());
    return to.writeAndFlush(
        Unpooled.wrappedBuffer(buffer, Unpooled.wrappedBuffer(frame.asReadOnlyByteBuffer())));
  }
}
