package io.roster.net.transport.internal.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Detects TLS by the first byte, and creates the TLS engine only then. On a mismatch with this
 * node's configuration, the peer is refused in plain text.
 */
final class TlsDetector extends ByteToMessageDecoder {

  /** The first byte of a TLS handshake. A plain handshake starts with zero. */
  private static final int TLS_HANDSHAKE = 22;

  private final Optional<Supplier<SslHandler>> tls;

  /** {@code tls} is empty if this node has no certificates. */
  TlsDetector(Optional<Supplier<SslHandler>> tls) {
    this.tls = tls;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws Mismatch {
    if (!in.isReadable()) {
      return;
    }
    boolean speaksTls = in.getUnsignedByte(in.readerIndex()) == TLS_HANDSHAKE;
    if (tls.isPresent() && speaksTls) {
      // Netty passes the buffered bytes to the new handler.
      context.pipeline().replace(this, "tls", tls.get().get());
      return;
    }
    if (tls.isEmpty() && !speaksTls) {
      context.pipeline().remove(this);
      return;
    }
    in.skipBytes(in.readableBytes());
    throw new Mismatch(
        speaksTls
            ? "expected an unencrypted connection, since this node has no certificates, got: TLS"
            : "expected TLS with a certificate of the cluster's authority, got: an unencrypted"
                + " connection");
  }

  /** Only one end uses TLS. The message contains no input from the peer. */
  static final class Mismatch extends SSLException {

    private static final long serialVersionUID = 1;

    private Mismatch(String message) {
      super(message);
    }
  }
}
