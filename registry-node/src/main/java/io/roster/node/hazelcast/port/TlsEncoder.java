package io.roster.node.hazelcast.port;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.OutboundHandler;
import java.io.EOFException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/** Encrypts outbound bytes after Hazelcast's handlers. Used by one thread at a time. */
final class TlsEncoder extends OutboundHandler<ByteBuffer, ByteBuffer> {

  /** Holds one of Hazelcast's 128 KiB buffers after encryption. */
  static final int BUFFER_BYTES = 160 * 1024;

  private final SSLEngine engine;

  TlsEncoder(TlsSession session) {
    this.engine = session.engine();
  }

  @Override
  public void handlerAdded() {
    initDstBuffer(BUFFER_BYTES);
  }

  @Override
  public HandlerStatus onWrite() throws SSLException, EOFException {
    dst.compact();
    try {
      // The engine may also have messages of its own to send, such as a new key.
      while (src.hasRemaining() || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
        var result = engine.wrap(src, dst);
        if (result.getStatus() == Status.BUFFER_OVERFLOW) {
          return HandlerStatus.DIRTY;
        }
        if (result.bytesProduced() == 0) {
          // The engine is closed; a retry would loop forever.
          throw new EOFException("the TLS connection is closed");
        }
      }
      return HandlerStatus.CLEAN;
    } finally {
      dst.flip();
    }
  }
}
