package io.roster.testkit.requirement;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** Checks for a Docker engine. */
final class DockerProbe {

  private static final String DOCKER_SOCKET = "unix:///var/run/docker.sock";

  private DockerProbe() {}

  /**
   * Returns the problem, if any. Sends {@code /_ping}, because a stopped engine may leave its
   * socket behind.
   */
  static Optional<String> dockerEngine(Map<String, String> environment) {
    var host = environment.getOrDefault("DOCKER_HOST", DOCKER_SOCKET);
    try (var socket = connect(URI.create(host))) {
      socket.write(StandardCharsets.US_ASCII.encode("GET /_ping HTTP/1.0\r\nHost: docker\r\n\r\n"));
      var answer = ByteBuffer.allocate(64);
      socket.read(answer);
      var status = new String(answer.array(), 0, answer.position(), StandardCharsets.US_ASCII);
      return status.contains(" 200 ")
          ? Optional.empty()
          : Optional.of("expected a Docker engine at %s, got: %s".formatted(host, status.strip()));
    } catch (IOException | IllegalArgumentException | UnsupportedOperationException failure) {
      return Optional.of(
          "no Docker engine replies at %s (%s)".formatted(host, failure.getMessage()));
    }
  }

  private static SocketChannel connect(URI host) throws IOException {
    if ("unix".equals(host.getScheme())) {
      return SocketChannel.open(UnixDomainSocketAddress.of(host.getPath()));
    }
    if (host.getHost() == null || host.getPort() < 0) {
      throw new IllegalArgumentException("expected unix:///path or tcp://host:port");
    }
    return SocketChannel.open(new InetSocketAddress(host.getHost(), host.getPort()));
  }
}
