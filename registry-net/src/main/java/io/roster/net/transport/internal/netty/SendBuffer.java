package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.roster.net.transport.Sent;
import io.roster.net.transport.internal.netty.Outgoing.Urgency;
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

/**
 * The frames that wait to be written to one connection. Thread-safe.
 *
 * <p>A frame is normally encoded at once, behind the others. While the connection is congested,
 * replies and large frames first wait in a {@link FairQueue}, and so do later frames with their
 * key.
 */
final class SendBuffer {

  /*
   * A spin lock: it is held for one short copy, by both virtual threads and carriers. A carrier
   * that parked for the lock could not run the virtual thread that gets it next.
   */

  /** More would fill a packet anyway. */
  private static final int WAITING_BYTES_MAX = 1_400;

  /** So much can wait for a peer that reads promptly. With more, the connection is congested. */
  static final int PROMPT_BYTES = 256 << 10;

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

  /** Null while it would be empty. */
  private @Nullable FairQueue deferred;

  /** How many bytes may leave {@link #deferred}. It gets half of all that is taken. */
  private long deferredShare;

  /** The replies in {@link #deferred}, which take no room from other frames. */
  private final AtomicLong replyBytes = new AtomicLong();

  /** How far the vital frames have outrun the connection. */
  private final AtomicLong vitalBytes = new AtomicLong();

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
   * Queues a data frame unless {@link #usedBytes} would exceed {@code bytesMax}. One that {@code
   * mayWait} leaves the writer asleep until the next frame or {@link #flush}.
   */
  Sent offer(Outgoing frame, long bytesMax, boolean mayWait) {
    boolean wakes;
    lock();
    try {
      if (closed) {
        return new Sent.NotConnected();
      }
      int payloadBytes = frame.payload().size();
      if (usedBytes() + payloadBytes > bytesMax) {
        return new Sent.Overloaded(bytes());
      }
      if (frame.urgency() == Urgency.VITAL) {
        vitalBytes.setRelease(vitalBytes() + payloadBytes);
      }
      if (mustDefer(frame)) {
        defer(frame);
      } else {
        append(frame.feature(), frame.payload());
      }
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

  private boolean mustDefer(Outgoing frame) {
    return (deferred != null && deferred.holds(frame.key()))
        || (bytes() > PROMPT_BYTES && (frame.isLarge() || frame.urgency() == Urgency.REPLY));
  }

  private void defer(Outgoing frame) {
    deferred = deferred == null ? new FairQueue() : deferred;
    deferred.add(frame);
    countDeferred(frame, frame.heapBytes());
  }

  private void countDeferred(Outgoing frame, long bytes) {
    bufferedBytes.setRelease(bytes() + bytes);
    if (frame.urgency() == Urgency.REPLY) {
      replyBytes.setRelease(replyBytes.get() + bytes);
    }
  }

  void flush() {
    lock();
    boolean wakes = size > 0 && endIdle();
    unlock();
    if (wakes) {
      writer.run();
    }
  }

  /** Queues an encoded frame regardless of the limit, ahead of the deferred ones. */
  void add(ByteString frame) {
    lock();
    try {
      if (closed) {
        return;
      }
      append(Outgoing.ENCODED, frame);
      isIdle = false;
    } finally {
      unlock();
    }
    writer.run();
  }

  private void makeRoom(ByteString payload) {
    int needed = HEADER_BYTES_MAX + (payload.size() > Outgoing.LARGE_BYTES ? 0 : payload.size());
    if (size + needed > CHUNK_BYTES_MAX) {
      chunks.add(Unpooled.wrappedBuffer(tail, 0, size));
      tail = new byte[CHUNK_BYTES_MAX];
      size = 0;
    } else if (size + needed > tail.length) {
      tail = Arrays.copyOf(tail, Math.min(CHUNK_BYTES_MAX, 2 * (size + needed)));
    }
  }

  private void append(int feature, ByteString payload) {
    makeRoom(payload);
    int at = size + FrameDecoder.LENGTH_BYTES;
    if (feature != Outgoing.ENCODED) {
      at = LinkWire.dataHeader(feature, payload.size(), tail, at);
    }
    int frameBytes = at - size + payload.size();
    LENGTH.set(tail, size, frameBytes - FrameDecoder.LENGTH_BYTES);
    if (payload.size() > Outgoing.LARGE_BYTES) {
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
      appendDeferred();
      ByteBuf frames = chunks.poll();
      if (frames == null && size > 0) {
        frames = allocator.ioBuffer(size).writeBytes(tail, 0, size);
        size = 0;
      }
      isIdle = frames == null;
      deferredShare += frames == null || deferred == null ? 0 : frames.readableBytes() / 2;
      return frames;
    } finally {
      unlock();
    }
  }

  private void appendDeferred() {
    if (deferred != null && chunks.isEmpty() && size == 0) {
      deferredShare = CHUNK_BYTES_MAX;
    }
    while (deferred != null && deferredShare > 0) {
      Outgoing frame = deferred.remove();
      deferred = deferred.isEmpty() ? null : deferred;
      deferredShare -= frame.heapBytes();
      append(frame.feature(), frame.payload());
      countDeferred(frame, -frame.heapBytes());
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
    vitalBytes.setRelease(Math.max(0, vitalBytes() - bytes));
    unlock();
    updateBacklog();
  }

  long bytes() {
    return bufferedBytes.get();
  }

  /** What counts against the limit of the buffer. */
  long usedBytes() {
    return bytes() - replyBytes.get();
  }

  long vitalBytes() {
    return vitalBytes.get();
  }

  /** The deferred bytes with this key. */
  long bytesOf(long key) {
    lock();
    try {
      return deferred == null ? 0 : deferred.bytesOf(key);
    } finally {
      unlock();
    }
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
    deferred = null;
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
