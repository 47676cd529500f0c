package io.roster.node.hazelcast.port;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** Blocking TLS I/O during the handshake. */
final class TlsWire implements Wire {

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SSLEngine engine;
  private final PlainWire socket;

  /** Encrypted bytes, in read mode. */
  private final ByteBuffer received;

  /** In write mode. */
  private final ByteBuffer decrypted;

  private final ByteBuffer encrypted;
  private boolean answered;

  TlsWire(SSLEngine engine, PlainWire socket) {
    this.engine = engine;
    this.socket = socket;
    int packet = engine.getSession().getPacketBufferSize();
    this.received = ByteBuffer.allocate(packet).flip();
    this.encrypted = ByteBuffer.allocate(packet);
    this.decrypted = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
  }

  static boolean isTls(byte first) {
    // Alert and handshake, the only records that a connection can begin with.
    return first == 21 || first == 22;
  }

  void handshake() throws IOException {
    try {
      engine.beginHandshake();
      while (true) {
        switch (engine.getHandshakeStatus()) {
          case NEED_WRAP -> {
            if (wrap(NOTHING) == 0 && engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
              throw new EOFException("the TLS connection is closed");
            }
          }
          case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> unwrap();
          case NEED_TASK -> engine.getDelegatedTask().run();
          case FINISHED, NOT_HANDSHAKING -> {
            return;
          }
        }
      }
    } catch (SSLException e) {
      sendAlert();
      throw PeerRefusedException.of("TLS: " + e.getMessage());
    }
  }

  /** Sends the reason of a failure, if the engine has one. */
  private void sendAlert() throws IOException {
    while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && wrap(NOTHING) > 0) {
      // Each call sends one record.
    }
  }

  @Override
  public byte[] read(int count) throws IOException {
    while (decrypted.position() < count) {
      unwrap();
    }
    decrypted.flip();
    var bytes = new byte[count];
    decrypted.get(bytes);
    decrypted.compact();
    return bytes;
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    var from = ByteBuffer.wrap(bytes);
    while (from.hasRemaining()) {
      var _ = wrap(from);
    }
  }

  TlsSession session() throws PeerRefusedException {
    if (decrypted.position() > 0) {
      throw PeerRefusedException.of("expected nothing after the handshake, got: more bytes");
    }
    return new TlsSession(engine, received);
  }

  /** Returns the number of bytes sent. */
  private int wrap(ByteBuffer from) throws IOException {
    encrypted.clear();
    var _ = engine.wrap(from, encrypted);
    socket.write(Arrays.copyOf(encrypted.array(), encrypted.position()));
    if (encrypted.position() == 0 && from.hasRemaining()) {
      // The engine is closed; a retry would loop forever.
      throw new EOFException("the TLS connection is closed");
    }
    return encrypted.position();
  }

  private void unwrap() throws IOException {
    while (true) {
      switch (engine.unwrap(received, decrypted).getStatus()) {
        case OK -> {
          return;
        }
        case BUFFER_UNDERFLOW -> receive();
        case BUFFER_OVERFLOW ->
            throw PeerRefusedException.of("expected nothing after the handshake, got: more bytes");
        case CLOSED -> throw new EOFException("the peer closed the TLS connection");
      }
    }
  }

  private void receive() throws IOException {
    if (!answered && !isTls(socket.peek())) {
      // A node without certificates refuses in plain text.
      var _ = SecretProof.receive(socket, SecretProof.REFUSED);
    }
    answered = true;
    received.compact();
    if (!received.hasRemaining()) {
      throw PeerRefusedException.of("expected TLS records of the usual size, got: a longer one");
    }
    int read = socket.read(received.array(), received.position(), received.remaining());
    received.position(received.position() + read).flip();
  }
}
