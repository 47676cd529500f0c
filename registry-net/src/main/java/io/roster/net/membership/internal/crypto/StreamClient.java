package io.roster.net.membership.internal.crypto;

import io.roster.net.internal.detour.Detour;
import io.roster.net.membership.wire.MalformedGossip;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/** Sends one encrypted request over a new stream and blocks for the reply. Thread-safe. */
public final class StreamClient {

  private static final int FRAME_MAX = 4_096;

  private final Ciphers ciphers;

  public StreamClient(Ciphers ciphers) {
    this.ciphers = ciphers;
  }

  /** The peer runs gossip with another key or cluster name. */
  public static final class Refused extends IOException {

    private static final long serialVersionUID = 1L;

    Refused(Throwable cause) {
      super("the peer may have another key or cluster name: " + cause.getMessage(), cause);
    }
  }

  public byte[] request(InetSocketAddress to, byte[] request, Duration timeout) throws IOException {
    try (var socket = new Socket()) {
      int millis = Math.toIntExact(Math.max(1, timeout.toMillis()));
      if (Detour.OF_THIS_JVM.isPresent()) {
        Detour.OF_THIS_JVM.get().connect(socket, to, millis);
      } else {
        socket.connect(to, millis);
      }
      socket.setSoTimeout(millis);
      byte[] challenge = read(new DataInputStream(socket.getInputStream()));
      try {
        return exchange(socket, challenge, request);
      } catch (EOFException | MalformedGossip e) {
        throw new Refused(e);
      }
    }
  }

  /** Whether the port accepts a connection, but does not greet it as gossip does. Sends nothing. */
  public static boolean isOtherPort(InetSocketAddress to, Duration timeout) {
    var socket = new Socket();
    try (socket) {
      socket.connect(to, (int) timeout.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      byte[] unused = read(new DataInputStream(socket.getInputStream()));
      return false;
    } catch (IOException e) {
      return socket.isConnected();
    }
  }

  private byte[] exchange(Socket socket, byte[] challenge, byte[] request)
      throws IOException, MalformedGossip {
    var in = new DataInputStream(socket.getInputStream());
    var out = new DataOutputStream(socket.getOutputStream());
    byte[] encrypted = ciphers.streamEncryptor(challenge, true).encrypt(request);
    out.writeInt(encrypted.length);
    out.write(encrypted);
    out.flush();
    return switch (ciphers.streamDecryptor(challenge, false).decrypt(read(in))) {
      case Decryptor.Message(byte[] message) -> message;
      case Decryptor.Rejected(Rejection why) ->
          throw new MalformedGossip("cannot decrypt the reply: " + why);
    };
  }

  private static byte[] read(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > FRAME_MAX) {
      throw new IOException("expected a frame of at most " + FRAME_MAX + " bytes, got: " + length);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
