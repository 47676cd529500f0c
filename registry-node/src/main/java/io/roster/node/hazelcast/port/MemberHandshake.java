package io.roster.node.hazelcast.port;

import io.roster.net.tls.Certificates;
import java.io.IOException;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Runs TLS, if configured, and then {@link SecretProof} on a new connection. Blocks. Thread-safe.
 */
final class MemberHandshake {

  /** Long enough for a busy machine. New connections evict idle ones sooner. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Optional<Certificates> certificates;
  private final SecretProof proof;

  MemberHandshake(MemberSecurity security) {
    this.certificates = security.certificates();
    this.proof = new SecretProof(security.secret(), new SecureRandom());
  }

  /** Authenticates an outbound connection. Returns empty without TLS. */
  Optional<TlsSession> dial(Socket socket) throws IOException {
    var plain = new PlainWire(socket, TIMEOUT);
    if (certificates.isEmpty()) {
      proof.dial(plain);
      return Optional.empty();
    }
    var engine = certificates.get().clientEngine();
    var tls = new TlsWire(engine, plain);
    try {
      tls.handshake();
      checkNode(engine);
      proof.dial(tls);
    } catch (SSLException e) {
      // The acceptor reports a rejected client certificate only after the handshake.
      throw PeerRefusedException.byPeer(
          "expected certificates of one authority: " + e.getMessage());
    }
    return Optional.of(tls.session());
  }

  /** Authenticates an inbound connection. A refused peer receives the reason. */
  Optional<TlsSession> accept(Socket socket) throws IOException {
    var plain = new PlainWire(socket, TIMEOUT);
    Wire wire = plain;
    try {
      checkEncryption(plain.peek());
      if (certificates.isEmpty()) {
        proof.accept(plain);
        return Optional.empty();
      }
      var engine = certificates.get().serverEngine();
      var tls = new TlsWire(engine, plain);
      wire = tls;
      tls.handshake();
      checkNode(engine);
      proof.accept(tls);
      return Optional.of(tls.session());
    } catch (PeerRefusedException e) {
      sendReason(wire, e);
      finish(plain);
      throw e;
    }
  }

  private void checkEncryption(byte first) throws PeerRefusedException {
    boolean tls = TlsWire.isTls(first);
    if (tls && certificates.isEmpty()) {
      throw PeerRefusedException.of("expected no TLS, because this node has no certificates");
    }
    if (!tls && certificates.isPresent()) {
      throw PeerRefusedException.of(
          first == SecretProof.GREETING
              ? "expected TLS, got: a node without certificates"
              : "expected TLS, got: another protocol");
    }
  }

  private static void checkNode(SSLEngine engine) throws PeerRefusedException {
    if (!Certificates.isNode(engine.getSession())) {
      throw PeerRefusedException.of("expected the certificate of a node, got: one of a client");
    }
  }

  private static void sendReason(Wire wire, PeerRefusedException refusal) {
    if (refusal.isByPeer) {
      return;
    }
    try {
      SecretProof.refuse(wire, refusal.reason());
    } catch (IOException e) {
      // The peer is gone or has already received a TLS alert.
    }
  }

  private static void finish(PlainWire plain) {
    try {
      plain.finish();
    } catch (IOException e) {
      // The peer has closed the connection or timed out.
    }
  }
}
