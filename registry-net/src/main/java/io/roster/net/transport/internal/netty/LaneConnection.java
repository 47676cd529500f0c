package io.roster.net.transport.internal.netty;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.carrier.Carriers;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Sent;
import io.roster.net.transport.internal.link.Link;
import io.roster.net.transport.internal.netty.Outgoing.Urgency;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkMessage.Data;
import io.roster.net.wire.LinkMessage.Goodbye;
import io.roster.net.wire.LinkMessage.Heartbeat;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.RefusalCode;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated connection of a link or client. Any thread may call its package-private methods.
 *
 * <p>Senders append to a buffer. The event loop drains it and flushes once, so a busy connection
 * needs one system call for many frames. An idle one sends immediately, often by {@link
 * DirectWrites}.
 */
final class LaneConnection extends ChannelInboundHandlerAdapter implements Link.Connection {

  /** Limits one drain, so that the event loop also serves its other channels. */
  private static final int DRAIN_BYTES_MAX = 1 << 20;

  /** How long a closing connection may continue to write. */
  private static final long LINGER_MILLIS = 1000;

  /** Small messages may exceed the limit of the buffer by this part of it. */
  private static final int SMALL_RESERVE_DIVISOR = 32;

  private enum Reading {
    WAITING,
    OPEN,
    /** The frames that it has already read are still delivered. */
    STOPPED,
    ABORTED
  }

  final Channel channel;
  private final LinkOptions.Limits limits;
  private final int protocol;
  private final DirectWrites direct;
  private final HeldFrames held;
  private volatile SendBuffer buffer = new SendBuffer(this::drainSoon);

  /** False while another connection writes the frames of {@link #buffer}. */
  private volatile boolean isWriter = true;

  /** Completes when the peer's {@code Switch} has arrived. */
  private final CompletableFuture<Boolean> switched = new CompletableFuture<>();

  private final AtomicBoolean hasActivity = new AtomicBoolean(true);
  private volatile long readNanos = System.nanoTime();
  private final Queue<Data> early = new ArrayDeque<>();
  private Reading reading = Reading.WAITING;
  private Consumer<Data> onData = data -> {};
  private Runnable onHeartbeat = () -> {};
  private volatile @Nullable String closeReason;

  /** Whether a frame was refused since the peer last took some bytes. */
  private volatile boolean hasRefused;

  /** Only the event loop writes it. */
  private final AtomicLong readBytes = new AtomicLong();

  private final AtomicLong writtenBytes = new AtomicLong();

  /** Confined to the event loop. */
  private long polledBytes;

  private int stalledPolls;

  LaneConnection(Channel channel, LinkOptions.Limits limits, int protocol) {
    this.channel = channel;
    this.limits = limits;
    this.protocol = protocol;
    held = new HeldFrames(channel);
    Runnable drain = this::drain;
    direct = new DirectWrites(channel, this::onWritten, () -> execute(drain));
  }

  int protocol() {
    return protocol;
  }

  /** Sets the callbacks, which run on the event loop. Call it once, before {@link #open}. */
  void attach(Consumer<Data> onData, Runnable onHeartbeat, Consumer<String> onClosed) {
    this.onData = onData;
    this.onHeartbeat = onHeartbeat;
    var unused =
        channel.closeFuture().addListener(closed -> held.inOrder(() -> reportClose(onClosed)));
  }

  /** Makes the send buffer draw from a budget. Call it before {@link #attach}. */
  void drawFrom(ByteBudget budget, String kind, String name) {
    buffer.backlog = new SendBacklog(budget, kind, name, buffer);
  }

  private void reportClose(Consumer<String> onClosed) {
    boolean isReplaced = switched.isDone() && !isWriter;
    if (!isReplaced) {
      buffer.discard();
      onClosed.accept(Objects.requireNonNullElse(closeReason, "the connection was lost"));
    }
  }

  void accept() {
    endHandshake(handshake -> handshake.accept(this));
  }

  void refuse(RefusalCode code, String detail) {
    endHandshake(handshake -> handshake.onFailure(channel, code, detail));
  }

  private void endHandshake(Consumer<AcceptHandshake> action) {
    execute(
        () -> {
          if (channel.isActive()) {
            action.accept(channel.pipeline().get(AcceptHandshake.class));
          }
        });
  }

  /** Repeats {@code task} on the event loop until the channel closes. */
  void every(Duration interval, Runnable task) {
    long nanos = interval.toNanos();
    var timer =
        channel.eventLoop().scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
    var unused = channel.closeFuture().addListener(closed -> timer.cancel(false));
  }

  /** Starts to deliver frames, first those that arrived early. */
  void open() {
    execute(
        () -> {
          if (reading == Reading.WAITING) {
            reading = Reading.OPEN;
            if (isWriter) {
              direct.enable();
            }
            while (!early.isEmpty()) {
              deliver(early.remove());
            }
            channel.config().setAutoRead(!held.isHolding());
          }
        });
  }

  /** Stops delivering, writes the buffered frames and a {@code Goodbye}, and closes. */
  void close(String reason) {
    var unused = stop(reason, false);
  }

  /**
   * Closes the connection. The result completes when no more frames are delivered.
   *
   * @param isAbort discards unsent data, which after a network split could arrive behind newer
   *     messages
   */
  CompletableFuture<Boolean> stop(String reason, boolean isAbort) {
    var stopped = new CompletableFuture<Boolean>();
    execute(
        () -> {
          if (reading == Reading.WAITING || reading == Reading.OPEN) {
            reading = isAbort ? Reading.ABORTED : Reading.STOPPED;
            early.clear();
            closeReason = reason;
            if (isAbort) {
              abort();
            } else {
              closeGracefully(reason);
            }
          }
          held.inOrder(() -> stopped.complete(true));
        });
    return stopped;
  }

  /**
   * Moves this lane to {@code next}, which is attached but not open. Each end writes {@code Switch}
   * as its last frame here, and opens {@code next} after it has read the peer's. So no frame is
   * lost or reordered.
   */
  void switchTo(LaneConnection next) {
    next.isWriter = false;
    next.buffer = buffer;
    var unused = switched.thenRun(next::open);
    execute(
        () -> {
          isWriter = false;
          ByteBuf rest = direct.disable();
          if (rest != null) {
            var unusedBytes = write(rest);
          }
          var unusedFuture =
              Handshake.write(channel, LinkWire.encode(new LinkMessage.Switch()))
                  .addListener(
                      done -> {
                        var unusedClose = switched.thenRun(this::closeNow);
                      });
          next.isWriter = true;
          buffer.setWriter(next::drainSoon);
        });
  }

  /** Whether any bytes have arrived since the last call, or may be waiting unread. */
  boolean pollActivity() {
    return hasActivity.getAndSet(false) || held.isHolding();
  }

  /**
   * Runs {@code action} once a client has taken nothing for so many intervals of short room. Not
   * for links: a node may pause on purpose, and itself closes a link on which nothing arrives.
   */
  void whenStalled(Duration interval, int intervals, Runnable action) {
    every(
        interval,
        () -> {
          stalledPolls = pollStalled() ? stalledPolls + 1 : 0;
          if (stalledPolls == intervals) {
            action.run();
          }
        });
  }

  private boolean pollStalled() {
    buffer.trim();
    var writing = channel.unsafe().outboundBuffer();
    // With TLS, a frame is many writes, of which each leaves the pending bytes.
    long taken =
        writtenBytes.get()
            + (writing == null ? 0 : writing.currentProgress() - writing.totalPendingWriteBytes());
    if (taken != polledBytes || buffer.bytes() == 0) {
      polledBytes = taken;
      hasRefused = false;
      return false;
    }
    SendBacklog backlog = buffer.backlog;
    return hasRefused
        || buffer.bytes() > limits.bufferBytesMax()
        || (backlog != null && backlog.isShort());
  }

  /** The used share of the buffer, with its reserve for small messages. */
  double fill() {
    return (double) buffer.usedBytes() / bytesMaxOfSmall();
  }

  long movedBytes() {
    return readBytes.get() + writtenBytes.get();
  }

  boolean isSilentFor(Duration time) {
    return !held.isHolding() && System.nanoTime() - readNanos > time.toNanos();
  }

  void sendHeartbeat() {
    buffer.add(LinkWire.encode(new Heartbeat()));
  }

  /** Queues a message. Frames with equal keys stay in order. */
  Sent send(Feature feature, ByteString payload, long key) {
    return send(feature.number(), payload, key, Urgency.MESSAGE);
  }

  Sent send(int feature, ByteString payload, long key, Urgency urgency) {
    return send(new Outgoing(feature, payload, key, urgency), false);
  }

  private Sent send(Outgoing frame, boolean mayWait) {
    if (frame.payload().size() > limits.frameBytesMax()) {
      return new Sent.TooLarge(frame.payload().size(), limits.frameBytesMax());
    }
    if (frame.payload().size() > SendBuffer.PROMPT_BYTES) {
      // Otherwise a server would encode a whole burst before its carrier writes any of it.
      Carriers.countLongStep();
    }
    SendBacklog backlog = buffer.backlog;
    boolean hasRoom = backlog == null || backlog.admits(frame);
    Sent sent = buffer.offer(frame, hasRoom ? bytesMax(frame, backlog != null) : -1, mayWait);
    if (backlog != null && sent instanceof Sent.Overloaded) {
      hasRefused = true;
      backlog.onRefused();
    }
    return sent;
  }

  private long bytesMax(Outgoing frame, boolean hasBudget) {
    long limit = limits.bufferBytesMax();
    return switch (frame.urgency()) {
      case PUBLICATION -> limit - limit / 4;
      // A flood of large messages leaves room for the small ones of other senders.
      case MESSAGE -> frame.payload().size() <= ByteBudget.SMALL_BYTES ? bytesMaxOfSmall() : limit;
      case CONTROL -> limit;
      case REPLY -> hasBudget ? Long.MAX_VALUE : limit - (buffer.bytes() - buffer.usedBytes());
      case VITAL -> hasBudget ? Long.MAX_VALUE : 2 * limit;
    };
  }

  private long bytesMaxOfSmall() {
    return limits.bufferBytesMax() + limits.bufferBytesMax() / SMALL_RESERVE_DIVISOR;
  }

  /** Queues a frame that may wait for the next one, or for {@link #flush}. */
  Sent sendWithNext(Feature feature, ByteString payload) {
    return send(new Outgoing(feature.number(), payload, 0, Urgency.CONTROL), true);
  }

  /** Writes a small frame on this thread if it can, even in a burst. */
  Sent sendAtOnce(Feature feature, ByteString payload) {
    Sent sent = sendWithNext(feature, payload);
    flush();
    return sent;
  }

  void flush() {
    if (buffer.bytes() > 0 && !direct.tryWrite(buffer)) {
      buffer.flush();
    }
  }

  void execute(Runnable task) {
    if (!channel.eventLoop().isShutdown()) {
      channel.eventLoop().execute(task);
    }
  }

  private void drainSoon() {
    direct.writeSoon(buffer);
  }

  /** Returns whether the buffer is empty. */
  @CanIgnoreReturnValue
  private boolean drain() {
    if (!isWriter || !channel.isActive()) {
      return false;
    }
    boolean isEmpty = false;
    for (int bytes = 0; !isEmpty && channel.isWritable() && bytes < DRAIN_BYTES_MAX; ) {
      ByteBuf frames = direct.take(buffer);
      if (frames == null) {
        isEmpty = true;
      } else {
        bytes += write(frames);
      }
    }
    channel.flush();
    if (!isEmpty && channel.isWritable()) {
      drainSoon();
    }
    return isEmpty;
  }

  private int write(ByteBuf frames) {
    int bytes = frames.readableBytes();
    var unused =
        channel
            .write(frames)
            .addListener(
                done -> {
                  onWritten(bytes);
                  if (!done.isSuccess()) {
                    closeNow();
                  }
                });
    return bytes;
  }

  private void onWritten(int bytes) {
    writtenBytes.addAndGet(bytes);
    buffer.written(bytes);
  }

  private void abort() {
    buffer.close();
    if (channel.isOpen()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
      closeNow();
    }
  }

  private void closeGracefully(String reason) {
    if (!channel.isActive()) {
      closeNow();
      return;
    }
    channel.config().setAutoRead(true);
    ByteString goodbye = LinkWire.encode(new Goodbye(reason));
    var last = new Outgoing(Outgoing.ENCODED, goodbye, Outgoing.BEHIND_ALL, Urgency.VITAL);
    var unusedSent = buffer.offer(last, Long.MAX_VALUE, false);
    buffer.close();
    boolean isEmpty = drain();
    var unused = channel.eventLoop().schedule(this::closeNow, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    // The kernel still sends the contents of the socket buffer after the close.
    if (isEmpty && channel.isWritable()) {
      var unusedFuture =
          channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void closeNow() {
    var unused = channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws WireException {
    var frame = (ByteString) message;
    readBytes.lazySet(readBytes.getPlain() + frame.size());
    switch (LinkWire.decode(frame)) {
      case Data data -> {
        switch (reading) {
          case WAITING -> early.add(data);
          case OPEN -> deliver(data);
          case STOPPED, ABORTED -> {}
        }
      }
      case Heartbeat() -> {
        if (reading == Reading.OPEN) {
          onHeartbeat.run();
        }
      }
      case LinkMessage.Switch() -> held.inOrder(() -> switched.complete(true));
      case Goodbye(String reason) -> {
        closeReason = "the peer closed: " + reason;
        closeNow();
      }
      case LinkMessage linkMessage ->
          throw new WireException("expected data, got: a handshake message");
    }
  }

  private void deliver(Data data) {
    held.inOrder(
        () -> {
          if (reading != Reading.ABORTED) {
            onData.accept(data);
          }
        });
  }

  /** Called after each read from the socket, so part of a large frame counts as activity. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    // A shortcut that never opens must count as silent.
    if (reading == Reading.OPEN) {
      hasActivity.set(true);
      readNanos = System.nanoTime();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      drain();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (closeReason == null) {
      closeReason = Causes.text(cause);
    }
    closeNow();
  }
}
