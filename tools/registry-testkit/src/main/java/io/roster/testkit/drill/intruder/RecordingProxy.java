package io.roster.testkit.drill.intruder;

import io.roster.node.config.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A proxy for one connection that records what the client sends. */
final class RecordingProxy implements AutoCloseable {

  private final ServerSocket server;
  private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

  private RecordingProxy(ServerSocket server) {
    this.server = server;
  }

  static RecordingProxy before(HostPort node) throws IOException {
    var recorder = new RecordingProxy(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    Thread.ofVirtual().start(() -> recorder.pass(node));
    return recorder;
  }

  int port() {
    return server.getLocalPort();
  }

  byte[] sent() {
    return sent.toByteArray();
  }

  private void pass(HostPort node) {
    try (var client = server.accept();
        var upstream = new Socket(node.host(), node.port())) {
      Thread.ofVirtual().start(() -> copy(upstream, client, OutputStream.nullOutputStream()));
      copy(client, upstream, sent);
    } catch (IOException e) {
      // The recorder was closed.
    }
  }

  private void copy(Socket from, Socket to, OutputStream record) {
    try {
      InputStream in = from.getInputStream();
      var buffer = new byte[4096];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        record.write(buffer, 0, read);
        to.getOutputStream().write(buffer, 0, read);
      }
    } catch (IOException e) {
      // One end has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
