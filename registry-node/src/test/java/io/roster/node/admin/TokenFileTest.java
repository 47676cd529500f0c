package io.roster.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {

  private static final InetSocketAddress NODE = address("127.0.0.1", 7201);

  @TempDir private Path home;

  @Test
  void a_command_finds_the_token_by_the_address_alone() throws IOException {
    var folders = List.of(home.resolve(".roster"));

    try (var _ = TokenFile.write(folders, NODE, "right");
        var _ = TokenFile.write(folders, address("127.0.0.1", 7202), "other")) {
      assertThat(TokenFile.find(folders, NODE)).contains("right");
      assertThat(TokenFile.find(folders, address("127.0.0.1", 7203))).isEmpty();
    }

    assertThat(TokenFile.find(folders, NODE)).isEmpty();
    assertThat(home.resolve(".roster")).isEmptyDirectory();
  }

  @Test
  void only_the_user_can_read_folder_and_file() throws IOException {
    try (var _ = TokenFile.write(List.of(home.resolve("new")), NODE, "right")) {
      assertThat(permissions(home.resolve("new"))).isEqualTo("rwx------");
      try (var files = Files.list(home.resolve("new"))) {
        assertThat(files)
            .singleElement()
            .satisfies(f -> assertThat(permissions(f)).isEqualTo("rw-------"));
      }
    }
  }

  @Test
  void a_node_that_listens_everywhere_is_found_by_loopback() throws IOException {
    try (var _ = TokenFile.write(List.of(home), address("0.0.0.0", 7201), "right")) {
      assertThat(TokenFile.find(List.of(home), NODE)).contains("right");
      assertThat(TokenFile.find(List.of(home), address("192.0.2.1", 7201))).isEmpty();
    }
  }

  @Test
  void the_file_of_a_killed_node_is_replaced_and_the_later_one_stays() throws IOException {
    var killed = TokenFile.write(List.of(home), NODE, "old");

    try (var _ = TokenFile.write(List.of(home), NODE, "new")) {
      killed.close();

      assertThat(TokenFile.find(List.of(home), NODE)).contains("new");
    }
  }

  @Test
  void without_a_home_another_folder_is_used() throws IOException {
    var folders = List.of(Path.of("/proc/none/.roster"), home);

    try (var _ = TokenFile.write(folders, NODE, "right")) {
      assertThat(TokenFile.find(folders, NODE)).contains("right");
    }
    assertThatThrownBy(() -> TokenFile.write(folders.subList(0, 1), NODE, "right"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("/proc/none/.roster");
  }

  @Test
  void links_are_not_followed() throws IOException {
    var real = Files.createDirectory(home.resolve("real"));
    var link = Files.createSymbolicLink(home.resolve("link"), real);

    assertThatThrownBy(() -> TokenFile.write(List.of(link), NODE, "right"))
        .isInstanceOf(IOException.class);
    assertThat(real).isEmptyDirectory();

    try (var _ = TokenFile.write(List.of(real), NODE, "right")) {
      assertThat(TokenFile.find(List.of(link), NODE)).isEmpty();
      var file = real.resolve("admin-127.0.0.1-7201");
      Files.move(file, home.resolve("private"));
      Files.createSymbolicLink(file, home.resolve("private"));
      assertThat(TokenFile.find(List.of(real), NODE)).isEmpty();
    }
  }

  @Test
  void a_file_that_others_can_read_or_write_is_not_trusted() throws IOException {
    try (var _ = TokenFile.write(List.of(home), NODE, "right")) {
      Files.setPosixFilePermissions(
          home.resolve("admin-127.0.0.1-7201"), PosixFilePermissions.fromString("rw-rw----"));

      assertThat(TokenFile.find(List.of(home), NODE)).isEmpty();
    }
  }

  private static String permissions(Path path) {
    try {
      return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static InetSocketAddress address(String host, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(host), port);
  }
}
