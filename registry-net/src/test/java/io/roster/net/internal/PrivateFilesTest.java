package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {

  @Test
  void a_replaced_file_is_private(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("keys"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

    PrivateFiles.replace(file, new byte[] {1, 2});

    assertThat(file).hasBinaryContent(new byte[] {1, 2});
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void a_failed_write_leaves_no_copy_of_the_contents(@TempDir Path folder) throws IOException {
    Path occupied = Files.createDirectory(folder.resolve("keys"));

    assertThatIOException().isThrownBy(() -> PrivateFiles.replace(occupied, new byte[] {1}));

    assertThat(folder.toFile().list()).containsExactly("keys");
  }
}
