package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.roster.net.transport.Sent;
import io.roster.net.wire.LinkWire;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The encoded frames that wait to be written to one connection. Thread-safe. */
final class SendBuffer {

  /*
   * A spin lock: it is held for one short copy, by both virtual threads and carriers. A carrier
   * that parked for the lock could not run the virtual thread that gets it next.
   */

  /** Larger payloads are queued without a copy. */
  private static final int COPY_BYTES_MAX = 16 << 10;

  /** More would fill a packet anyway. */
  private static final int WAITING_BYTES_MAX = 1_400;

  private static final int CHUNK_BYTES_MIN = 256;
  private static final int CHUNK_BYTES_MAX = 64 << 10;
  private static final int HEADER_BYTES_MAX =
      FrameDecoder.LENGTH_BYTES + LinkWire.DATA_HEADER_BYTES_MAX;
  private static final int SPINS_MAX = 200;
  private static final VarHandle LENGTH =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private final AtomicBoolean locked = new AtomicBoolean();

  /** Older than {@link #tail}. Each holds whole frames, so a lane can switch between chunks. */
  private final Queue<ByteBuf> chunks = new ArrayDeque<>();

  private byte[] tail = new byte[CHUNK_BYTES_MIN];
  private int size;

  /** Includes bytes that were taken but are not yet written. */
  private final AtomicLong bufferedBytes = new AtomicLong();

  /** Null on a client. */
  volatile @Nullable SendBacklog backlog;

  /** Whether the next frame must wake the writer. */
  private boolean isIdle = true;

  private boolean closed;
  private volatile Runnable writer;

  /** {@code writer} runs when the buffer stops being empty. */
  SendBuffer(Runnable writer) {
    this.writer = writer;
  }

  /** Replaces the writer and runs the new one. */
  void setWriter(Runnable next) {
    writer = next;
    next.run();
  }

  /**
   * Queues a data frame unless the buffer would exceed {@code bytesMax}. One that {@code mayWait}
   * leaves the writer asleep until the next frame or {@link #flush}.
   */
  Sent offer(int feature, ByteString payload, long bytesMax, boolean mayWait) {
    boolean wakes;
    lock();
    try {
      if (closed) {
        return new Sent.NotConnected();
      }
      if (bytes() + payload.size() > bytesMax) {
        return new Sent.Overloaded(bytes());
      }
      makeRoom(payload);
      append(
          LinkWire.dataHeader(feature, payload.size(), tail, size + FrameDecoder.LENGTH_BYTES),
          payload);
      wakes = (!mayWait || bytes() > WAITING_BYTES_MAX) && endIdle();
    } finally {
      unlock();
    }
    if (wakes) {
      writer.run();
    }
    updateBacklog();
    return new Sent.Queued();
  }

  void flush() {
    lock();
    boolean wakes = size > 0 && endIdle();
    unlock();
    if (wakes) {
      writer.run();
    }
  }

  /** Queues an encoded frame regardless of the limit. */
  void add(ByteString frame) {
    lock();
    try {
      if (closed) {
        return;
      }
      makeRoom(frame);
      append(size + FrameDecoder.LENGTH_BYTES, frame);
      isIdle = false;
    } finally {
      unlock();
    }
    writer.run();
  }

  private void makeRoom(ByteString payload) {
    int needed = HEADER_BYTES_MAX + (payload.size() > COPY_BYTES_MAX ? 0 : payload.size());
    if (size + needed > CHUNK_BYTES_MAX) {
      chunks.add(Unpooled.wrappedBuffer(tail, 0, size));
      tail = new byte[CHUNK_BYTES_MAX];
      size = 0;
    } else if (size + needed > tail.length) {
      tail = Arrays.copyOf(tail, Math.min(CHUNK_BYTES_MAX, 2 * (size + needed)));
    }
  }

  /** Completes the frame whose header ends at {@code at}. */
  private void append(int at, ByteString payload) {
    int frameBytes = at - size + payload.size();
    LENGTH.set(tail, size, frameBytes - FrameDecoder.LENGTH_BYTES);
    if (payload.size() > COPY_BYTES_MAX) {
      chunks.add(
          Unpooled.wrappedBuffer(
              ByteBuffer.wrap(Arrays.copyOf(tail, at)), payload.asReadOnlyByteBuffer()));
      size = 0;
    } else {
      payload.copyTo(tail, at);
      size += frameBytes;
    }
    bufferedBytes.setRelease(bytes() + frameBytes);
  }

  /** Returns whether the caller must wake the writer. */
  private boolean endIdle() {
    boolean wasIdle = isIdle;
    isIdle = false;
    return wasIdle;
  }

  /** Removes the oldest frames. Returns null if there are none; the next frame wakes the writer. */
  @Nullable ByteBuf take(ByteBufAllocator allocator) {
    lock();
    try {
      ByteBuf frames = chunks.poll();
      if (frames == null && size > 0) {
        frames = allocator.ioBuffer(size).writeBytes(tail, 0, size);
        size = 0;
      }
      isIdle = frames == null;
      return frames;
    } finally {
      unlock();
    }
  }

  /** Moves all frames to {@code target}, if they fit and all earlier ones are written. */
  boolean takeAll(ByteBuffer target) {
    lock();
    try {
      if (size == 0 || size > target.remaining() || size != bytes()) {
        return false;
      }
      target.put(tail, 0, size);
      size = 0;
      isIdle = true;
      return true;
    } finally {
      unlock();
    }
  }

  void written(int bytes) {
    lock();
    bufferedBytes.setRelease(bytes() - bytes);
    unlock();
    updateBacklog();
  }

  long bytes() {
    return bufferedBytes.get();
  }

  private void updateBacklog() {
    SendBacklog known = backlog;
    if (known != null) {
      known.update();
    }
  }

  /** Frees the space of an earlier burst. */
  void trim() {
    lock();
    try {
      if (size == 0 && tail.length > CHUNK_BYTES_MIN) {
        tail = new byte[CHUNK_BYTES_MIN];
      }
    } finally {
      unlock();
    }
  }

  /** Closes it, and frees the frames that will never be written. */
  void discard() {
    lock();
    closed = true;
    chunks.clear();
    unlock();
    SendBacklog known = backlog;
    if (known != null) {
      known.close();
    }
  }

  /** Refuses new frames. Queued frames can still be taken. */
  void close() {
    lock();
    closed = true;
    unlock();
  }

  @SuppressWarnings("ThreadPriorityCheck") // the holder may have been preempted
  private void lock() {
    for (int spins = 1; !locked.compareAndSet(false, true); spins++) {
      if (spins % SPINS_MAX == 0) {
        Thread.yield();
      } else {
        Thread.onSpinWait();
      }
    }
  }

  private void unlock() {
    locked.setRelease(false);
  }
}
