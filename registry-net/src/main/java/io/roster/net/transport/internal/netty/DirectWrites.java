package io.roster.net.transport.internal.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundHandler;
import io.netty.channel.IoEventLoop;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the sender of a few small frames write them to the socket itself, because waking the event
 * loop costs more than the write. It does so only if all earlier bytes are written. Thread-safe and
 * non-blocking.
 */
final class DirectWrites {
  static final int BYTES_MAX = 2_048;

  /**
   * Netty copies each write to direct memory. A large copy has no pool, and without {@code Unsafe}
   * its release waits for every thread of the JVM.
   */
  static final int SLICE_BYTES = 128 << 10;

  /** Frames that follow each other sooner gain more from the batches of the event loop. */
  private static final long BURST_GAP_NANOS = 300_000;

  /** How long a burst is expected to go on. */
  private static final long BURST_NANOS = 5_000_000;

  private static final ThreadLocal<ByteBuffer> BYTES =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BYTES_MAX));

  private final Channel channel;
  private final Object lock;
  private final IntConsumer onWritten;
  private final Runnable wakeLoop;

  /** Null while only the event loop may write. */
  private volatile @Nullable FileDescriptor socket;

  private volatile long burstNanos = System.nanoTime() - BURST_NANOS;
  private volatile long lastNanos = burstNanos;

  /** The end of a frame whose start is written or taken. Guarded by the lock. */
  private @Nullable ByteBuf rest;

  DirectWrites(Channel channel, IntConsumer onWritten, Runnable wakeLoop) {
    this.channel = channel;
    this.onWritten = onWritten;
    this.wakeLoop = wakeLoop;
    lock = CloseGuard.lockOf(channel);
  }

  /**
   * Call it on the event loop, after the handshake. It has no effect with TLS, or without epoll.
   */
  void enable() {
    var unwritten = channel.unsafe().outboundBuffer();
    if (channel instanceof UnixChannel unix
        && channel.eventLoop() instanceof IoEventLoop loop
        && loop.isIoType(CloseGuard.class)
        && channel.pipeline().get(ChannelOutboundHandler.class) == null
        && unwritten != null
        && unwritten.totalPendingWriteBytes() == 0) {
      socket = unix.fd();
    }
  }

  /** Returns the rest of a frame that the event loop must still write. */
  @Nullable ByteBuf disable() {
    synchronized (lock) {
      socket = null;
      return takeRest();
    }
  }

  /** The next bytes for the event loop. */
  @Nullable ByteBuf take(SendBuffer buffer) {
    synchronized (lock) {
      if (rest == null) {
        rest = buffer.take(channel.alloc());
      }
      return rest != null && rest.readableBytes() > SLICE_BYTES
          ? rest.readRetainedSlice(SLICE_BYTES)
          : takeRest();
    }
  }

  private @Nullable ByteBuf takeRest() {
    ByteBuf taken = rest;
    rest = null;
    return taken;
  }

  /** Has the buffer written: by this thread, unless more frames are likely to follow. */
  void writeSoon(SendBuffer buffer) {
    if (socket == null || channel.eventLoop().inEventLoop()) {
      wakeLoop.run();
      return;
    }
    long now = System.nanoTime();
    if (now - lastNanos < BURST_GAP_NANOS) {
      burstNanos = now;
    }
    if (now - burstNanos < BURST_NANOS || !tryWrite(buffer)) {
      wakeLoop.run();
    }
    lastNanos = System.nanoTime();
  }

  /** Returns false if the frames are still in the buffer. */
  boolean tryWrite(SendBuffer buffer) {
    // The event loop must not wait for a thread that needs a carrier.
    if (Thread.currentThread().isVirtual()) {
      return false;
    }
    ByteBuffer bytes = BYTES.get().clear();
    synchronized (lock) {
      FileDescriptor open = socket;
      if (open == null || !channel.isActive() || !buffer.takeAll(bytes)) {
        return false;
      }
      bytes.position(write(open, bytes.flip()));
      if (bytes.hasRemaining()) {
        rest = Unpooled.copiedBuffer(bytes);
        wakeLoop.run();
      }
    }
    onWritten.accept(bytes.position());
    return true;
  }

  private static int write(FileDescriptor socket, ByteBuffer bytes) {
    try {
      return socket.write(bytes, 0, bytes.limit());
    } catch (IOException broken) {
      return 0; // the event loop fails too, and closes the connection
    }
  }
}
