package io.roster.testkit.requirement;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DockerProbeTest {

  @TempDir private Path folder;

  @Test
  void a_missing_socket_is_reported() {
    var socket = folder.resolve("docker.sock");

    assertThat(DockerProbe.dockerEngine(Map.of("DOCKER_HOST", "unix://" + socket)))
        .hasValueSatisfying(why -> assertThat(why).contains(socket.toString()));
  }

  @Test
  void an_unexpected_status_is_reported() throws Exception {
    var socket = folder.resolve("docker.sock");
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      var answering =
          Thread.ofVirtual().start(() -> answer(server, "HTTP/1.0 404 Not Found\r\n\r\n"));

      assertThat(DockerProbe.dockerEngine(Map.of("DOCKER_HOST", "unix://" + socket)))
          .hasValueSatisfying(why -> assertThat(why).contains("404"));
      answering.join();
    }
  }

  @Test
  void a_malformed_address_is_reported() {
    assertThat(DockerProbe.dockerEngine(Map.of("DOCKER_HOST", "tcp://")))
        .hasValueSatisfying(why -> assertThat(why).contains("tcp://"));
  }

  private static void answer(ServerSocketChannel server, String text) {
    try (var client = server.accept()) {
      client.read(ByteBuffer.allocate(256));
      client.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
    } catch (IOException failure) {
      throw new IllegalStateException(failure);
    }
  }
}
