package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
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

  @Test
  void a_file_and_its_folder_are_synced_and_so_is_the_parent_of_each_new_folder(
      @TempDir Path folder) throws IOException {
    Path file = folder.resolve("a/b/keys");
    Path events = folder.resolve("events.jfr");
    try (var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      PrivateFiles.createFolders(folder.resolve("a/b"));
      PrivateFiles.replace(file, new byte[] {1});
      recording.dump(events);
    }

    assertThat(RecordingFile.readAllEvents(events))
        .filteredOn(it -> it.getThread().getJavaThreadId() == Thread.currentThread().threadId())
        .hasSize(4);
  }

  @Test
  void an_interrupted_thread_still_writes(@TempDir Path folder) throws IOException {
    Thread.currentThread().interrupt();
    try {
      PrivateFiles.replace(folder.resolve("keys"), new byte[] {1});
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(folder.resolve("keys")).hasBinaryContent(new byte[] {1});
  }
}
