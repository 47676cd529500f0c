package io.roster.net.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;

/** Sets connections up at either end: TLS if there are certificates, then frames. */
final class Channels {

  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(256 << 10, 1 << 20);

  /** Links share the event loops, so strangers' handshakes must not compute there. */
  private final ThreadPoolExecutor handshakes =
      new ThreadPoolExecutor(
          1,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          EventLoops.named("tls", "links"));

  private final LinkOptions options;

  Channels(LinkOptions options) {
    this.options = options;
    this.handshakes.allowCoreThreadTimeOut(true);
  }

  void prepareAccepted(Channel channel, ChannelHandler handshake) {
    channel
        .pipeline()
        .addLast(
            "tls",
            new TlsDetector(
                options.security().certificates().map(own -> () -> tls(own.serverEngine()))));
    prepare(channel, handshake);
  }

  /**
   * Opens a connection and shakes hands.
   *
   * @param patience how long the network may take to connect
   */
  void dial(
      Bootstrap bootstrap,
      InetSocketAddress address,
      Duration patience,
      ChannelHandler handshake,
      BiConsumer<RefusalCode, String> failed) {
    var _ =
        bootstrap
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) patience.toMillis())
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    options
                        .security()
                        .certificates()
                        .ifPresent(
                            own -> channel.pipeline().addLast("tls", tls(own.clientEngine())));
                    prepare(channel, handshake);
                  }
                })
            .connect(address)
            .addListener(
                (ChannelFutureListener)
                    connected -> {
                      if (!connected.isSuccess()) {
                        failed.accept(RefusalCode.OTHER, Causes.text(connected.cause()));
                      }
                    });
  }

  private SslHandler tls(SSLEngine engine) {
    var handler = new SslHandler(engine, handshakes);
    handler.setHandshakeTimeoutMillis(options.times().handshake().toMillis());
    return handler;
  }

  private static void prepare(Channel channel, ChannelHandler handshake) {
    channel.config().setWriteBufferWaterMark(WATER_MARK);
    channel.pipeline().addLast("frames", new FrameDecoder()).addLast("handshake", handshake);
  }
}
