package io.roster.node.hazelcast.port;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import java.io.EOFException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** Decrypts inbound bytes before Hazelcast's handlers. Confined to the reading thread. */
final class TlsDecoder extends InboundHandler<ByteBuffer, ByteBuffer> {

  private final SSLEngine engine;
  private final ByteBuffer early;

  /** In read mode. It may hold more than the next handler accepts at once. */
  private final ByteBuffer decrypted;

  TlsDecoder(TlsSession session) {
    this.engine = session.engine();
    this.early = session.early();
    this.decrypted = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()).flip();
  }

  @Override
  public void handlerAdded() {
    initSrcBuffer(TlsEncoder.BUFFER_BYTES);
    src.put(early);
  }

  @Override
  public HandlerStatus onRead() throws SSLException, EOFException {
    src.flip();
    try {
      while (true) {
        pass();
        if (decrypted.hasRemaining()) {
          return HandlerStatus.DIRTY;
        }
        if (!decrypt()) {
          return HandlerStatus.CLEAN;
        }
      }
    } finally {
      src.compact();
    }
  }

  private void pass() {
    int count = Math.min(decrypted.remaining(), dst.remaining());
    dst.put(dst.position(), decrypted, decrypted.position(), count);
    dst.position(dst.position() + count);
    decrypted.position(decrypted.position() + count);
  }

  /** Returns false if the next record is incomplete. */
  private boolean decrypt() throws SSLException, EOFException {
    decrypted.clear();
    try {
      var result = engine.unwrap(src, decrypted);
      switch (result.getStatus()) {
        case BUFFER_UNDERFLOW -> {
          return false;
        }
        case CLOSED -> throw new EOFException("the peer closed the TLS connection");
        case BUFFER_OVERFLOW -> throw new SSLException("expected records of the usual size");
        case OK -> {
          if (result.bytesConsumed() == 0) {
            throw new EOFException("the TLS connection is closed");
          }
        }
      }
    } finally {
      decrypted.flip();
    }
    if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      // The peer has requested a key update.
      var _ = channel.outboundPipeline().wakeup();
    }
    return true;
  }
}
