package io.roster.testkit.drill.intruder;

import io.roster.node.config.HostPort;
import io.roster.testkit.drill.intruder.Attack.NotRefusedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Attacks that need only the address of a port. */
record Attacker(HostPort port) {

  private static final int CLOSED_WITHIN_MILLIS = 20_000;
  private static final int CONNECTIONS = 20;
  private static final int ANSWER_BYTES_MAX = 64 << 10;

  /** Connects and sends {@code bytes}; the node must close the connection. */
  String send(byte[] bytes) throws Exception {
    try (var socket = connect()) {
      write(socket, bytes);
      return closed(socket);
    }
  }

  String sendRandomBytes(long seed) throws Exception {
    var random = new Random(seed);
    for (int i = 0; i < CONNECTIONS; i++) {
      var bytes = new byte[1 + random.nextInt(4096)];
      random.nextBytes(bytes);
      try (var socket = connect()) {
        write(socket, bytes);
        socket.shutdownOutput();
        closed(socket);
      }
    }
    return CONNECTIONS + " connections closed";
  }

  String sendSerialisedObject() throws Exception {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ObjectOutputStream(bytes)) {
      out.writeObject(new HashMap<>(Map.of("key", new ArrayList<>(List.of(1, 2, 3)))));
    }
    return send(bytes.toByteArray());
  }

  /** Runs {@code meanwhile} while the idle connections are open. */
  String idle(int connections, Attack.Attempt meanwhile) throws Exception {
    var sockets = new ArrayList<Socket>();
    try {
      for (int i = 0; i < connections; i++) {
        sockets.add(connect());
      }
      return meanwhile.run();
    } finally {
      for (var socket : sockets) {
        socket.close();
      }
    }
  }

  /** Sends an HTTP request and expects a 4xx status. */
  String request(String... lines) throws Exception {
    return expect("4xx", lines);
  }

  /** Sends an HTTP request and expects a status, in which x is any digit. */
  String expect(String status, String... lines) throws Exception {
    try (var socket = connect()) {
      write(socket, (String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
      var reply = new StringBuilder();
      var in = socket.getInputStream();
      for (int next = in.read(); next >= 0 && next != '\r'; next = in.read()) {
        reply.append((char) next);
      }
      if (!reply.toString().matches("HTTP/1\\.1 " + status.replace("x", "\\d") + ".*")) {
        throw new NotRefusedException("expected status " + status + ", got: " + reply);
      }
      return reply.toString();
    }
  }

  private Socket connect() throws IOException {
    var socket = new Socket();
    socket.connect(new InetSocketAddress(port.host(), port.port()), CLOSED_WITHIN_MILLIS);
    socket.setSoTimeout(CLOSED_WITHIN_MILLIS);
    return socket;
  }

  private static void write(Socket socket, byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      // The node may close the connection before it has read everything.
    }
  }

  private static String closed(Socket socket) throws NotRefusedException {
    try {
      int received = socket.getInputStream().readNBytes(ANSWER_BYTES_MAX + 1).length;
      if (received > ANSWER_BYTES_MAX) {
        throw new NotRefusedException("expected a closed connection, got: more than 64 KiB");
      }
      return "connection closed after " + received + " bytes";
    } catch (SocketTimeoutException e) {
      throw new NotRefusedException(
          "expected a closed connection, got: one that is open after %d s"
              .formatted(CLOSED_WITHIN_MILLIS / 1000));
    } catch (IOException e) {
      return "connection reset";
    }
  }
}
