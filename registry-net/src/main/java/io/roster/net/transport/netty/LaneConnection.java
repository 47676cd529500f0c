package io.roster.net.transport.netty;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.roster.net.transport.Sent;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkMessage.Data;
import io.roster.net.wire.LinkMessage.Goodbye;
import io.roster.net.wire.LinkMessage.Heartbeat;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/*
 * Writing: any thread puts a frame into the buffer and, if it was empty, asks the channel's thread
 * to drain it. The drain writes whatever has gathered and flushes once, so a busy
 * lane costs one system call for many frames and an idle one sends at once. It stops while the
 * socket is full and goes on when it is not.
 *
 * Reading: frames that arrive before the link is up wait; after shut() none is handed on.
 *
 * Handing over: each end writes Switch as its last frame on the old connection, and hands on frames of the
 * new one only after it has read the peer's Switch. So nothing is lost or reordered.
 */
/**
 * One connection that has proved itself. {@link #offer} is thread-safe; the rest runs on the
 * channel's thread.
 */
final class LaneConnection extends ChannelInboundHandlerAdapter {

  /** One drain packs no more, so that the other channels of its thread get their turn. */
  private static final int DRAIN_BYTES_MAX = 1 << 20;

  /** How long a closing lane may go on writing. */
  private static final long FAREWELL_MILLIS = 1000;

  private final Channel channel;
  private final LinkOptions.Limits limits;
  private final int protocol;
  private volatile SendBuffer buffer = new SendBuffer(this::drainSoon);

  /** False while another connection writes the frames of {@link #buffer}. */
  private volatile boolean isWriter = true;

  /** Completes when the peer has sent its last frame here. */
  private final CompletableFuture<Boolean> switched = new CompletableFuture<>();

  /** Whether bytes have arrived since the last {@link #takeHeard}. */
  private final AtomicBoolean heard = new AtomicBoolean(true);

  private final Queue<Data> early = new ArrayDeque<>();
  private Reading reading = Reading.WAITING;
  private @Nullable Owner owner;
  private volatile @Nullable String farewell;

  LaneConnection(Channel channel, LinkOptions.Limits limits, int protocol) {
    this.channel = channel;
    this.limits = limits;
    this.protocol = protocol;
  }

  /** The version that both ends speak. */
  int protocol() {
    return protocol;
  }

  /** Who takes what arrives and hears of the end. Set once, before {@link #open}. */
  void ownedBy(Owner owner) {
    this.owner = owner;
    var _ =
        channel
            .closeFuture()
            .addListener(
                _ -> {
                  if (switched.isDone() && !isWriter) {
                    return;
                  }
                  buffer.close();
                  String why = farewell;
                  owner.onClosed(this, why == null ? "the connection was lost" : why);
                });
  }

  /** Where the peer is, for people. */
  String remoteAddress() {
    return String.valueOf(channel.remoteAddress());
  }

  /** Runs {@code task} at intervals on the channel's thread for as long as the channel is open. */
  void every(Duration interval, Runnable task) {
    var ticks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    var _ = channel.closeFuture().addListener(_ -> ticks.cancel(false));
  }

  /** Hands on what has waited and whatever comes. */
  void open() {
    onChannelThread(
        () -> {
          if (reading != Reading.WAITING) {
            return;
          }
          reading = Reading.OPEN;
          for (Data data = early.poll(); data != null; data = early.poll()) {
            handOn(data);
          }
          channel.config().setAutoRead(true);
        });
  }

  /**
   * Hands nothing on any more, writes what waits and a farewell, and closes.
   *
   * @param ended called once nothing more is handed on; the connection may close a little later
   */
  void shut(String reason, Runnable ended) {
    onChannelThread(
        () -> {
          if (reading != Reading.SHUT) {
            reading = Reading.SHUT;
            early.clear();
            farewell(reason);
          }
          ended.run();
        });
  }

  /**
   * Closes without a farewell, for a peer that does not answer. What it has not received by now, it
   * never will: after a split it would arrive late, behind what was sent on another way.
   *
   * @param ended as for {@link #shut}
   */
  void drop(String reason, Runnable ended) {
    onChannelThread(
        () -> {
          if (reading != Reading.SHUT) {
            reading = Reading.SHUT;
            early.clear();
            buffer.close();
            farewell = reason;
            if (channel.isOpen()) {
              channel.config().setOption(ChannelOption.SO_LINGER, 0);
              closeNow();
            }
          }
          ended.run();
        });
  }

  /** Continues this lane on {@code next}, which has an owner and is not open, and then closes. */
  void handOverTo(LaneConnection next) {
    next.isWriter = false;
    next.buffer = buffer;
    var _ = switched.thenRun(next::open);
    onChannelThread(
        () -> {
          isWriter = false;
          var _ =
              FrameWriter.write(channel, LinkWire.encode(new LinkMessage.Switch()))
                  .addListener(
                      _ -> {
                        var _ = switched.thenRun(this::closeNow);
                      });
          next.isWriter = true;
          buffer.writeBy(next::drainSoon);
        });
  }

  /** The connection, for those that become part of a relayed one instead of a lane. */
  Channel channel() {
    return channel;
  }

  /** Whether anything has arrived since the last time this was asked. */
  boolean takeHeard() {
    return heard.getAndSet(false);
  }

  /** Queues a message of the link's own, whatever else waits. */
  void say(LinkMessage message) {
    buffer.add(LinkWire.encode(message));
  }

  /**
   * Queues a message.
   *
   * @param reserveBytes how far beyond the limit the queue may grow for it
   */
  Sent offer(int feature, ByteString payload, long reserveBytes) {
    if (payload.size() > limits.frameBytesMax()) {
      return new Sent.TooLarge(payload.size(), limits.frameBytesMax());
    }
    return buffer.offer(feature, payload, limits.bufferBytesMax() + reserveBytes);
  }

  private void drainSoon() {
    onChannelThread(this::drain);
  }

  private void onChannelThread(Runnable task) {
    if (channel.eventLoop().isShutdown()) {
      return;
    }
    channel.eventLoop().execute(task);
  }

  /** Returns whether the buffer is empty. */
  @CanIgnoreReturnValue
  private boolean drain() {
    if (!isWriter || !channel.isActive()) {
      return false;
    }
    boolean isEmpty = false;
    for (int bytes = 0; !isEmpty && channel.isWritable() && bytes < DRAIN_BYTES_MAX; ) {
      ByteBuf frames = buffer.take(channel.alloc());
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
    var _ =
        channel
            .write(frames)
            .addListener(
                done -> {
                  buffer.written(bytes);
                  if (!done.isSuccess()) {
                    closeNow();
                  }
                });
    return bytes;
  }

  private void farewell(String reason) {
    farewell = reason;
    if (!channel.isActive()) {
      var _ = channel.close();
      return;
    }
    channel.config().setAutoRead(true);
    say(new Goodbye(reason));
    buffer.close();
    boolean isEmpty = drain();
    var _ = channel.eventLoop().schedule(this::closeNow, FAREWELL_MILLIS, TimeUnit.MILLISECONDS);
    // What is flushed above and fits into the socket's buffer is still sent after this.
    if (isEmpty && channel.isWritable()) {
      var _ =
          channel
              .writeAndFlush(Unpooled.EMPTY_BUFFER)
              .addListener((ChannelFutureListener) _ -> closeNow());
    }
  }

  private void closeNow() {
    var _ = channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws WireException {
    switch (LinkWire.decode((ByteString) message)) {
      case Data data -> {
        switch (reading) {
          case WAITING -> early.add(data);
          case OPEN -> handOn(data);
          case SHUT -> {}
        }
      }
      case Heartbeat() -> {
        if (owner != null && reading == Reading.OPEN) {
          owner.onBeat(this);
        }
      }
      case LinkMessage.Switch() -> switched.complete(true);
      case Goodbye(String reason) -> {
        farewell = "the peer closed: " + reason;
        var _ = context.close();
      }
      case LinkMessage.Hello _,
          LinkMessage.Challenge _,
          LinkMessage.Proof _,
          LinkMessage.Accepted _,
          LinkMessage.Refused _ ->
          throw new WireException("expected data on an open link, got a message of the handshake");
    }
  }

  /** Comes after each read from the socket, also in the middle of a large message. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    // A shortcut that never opens must count as silent.
    if (reading == Reading.OPEN) {
      heard.set(true);
    }
    context.fireChannelReadComplete();
  }

  private void handOn(Data data) {
    if (owner != null) {
      owner.onData(this, data);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      drain();
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (farewell == null) {
      farewell = Causes.text(cause);
    }
    var _ = context.close();
  }

  /** Takes what arrives on a lane, on the channel's thread. */
  interface Owner {

    /** A message of one of the features. */
    void onData(LaneConnection lane, Data data);

    /** The peer says that it lives. */
    void onBeat(LaneConnection lane);

    /** The connection is gone. */
    void onClosed(LaneConnection lane, String reason);
  }

  private enum Reading {
    WAITING,
    OPEN,
    SHUT
  }
}
