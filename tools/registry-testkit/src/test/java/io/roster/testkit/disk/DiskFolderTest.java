package io.roster.testkit.disk;

import static io.roster.testkit.disk.SampleLogs.VOTER;
import static io.roster.testkit.disk.SampleLogs.load;
import static io.roster.testkit.disk.SampleLogs.opened;
import static io.roster.testkit.disk.SampleLogs.reopened;
import static io.roster.testkit.disk.SampleLogs.sample;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.DiskFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskFolderTest {
  @Test
  void real_files_equal_simulated_ones_even_on_an_interrupted_thread(@TempDir Path data)
      throws IOException {
    var simulated = new SimFolder();
    var contents = sample(simulated);
    Path path = data.resolve("new data/log-a");
    Thread.currentThread().interrupt();
    try {
      sample(new DiskFolder(path));
      assertThat(reopened(new DiskFolder(path))).isEqualTo(contents);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(path.resolve("log")).hasBinaryContent(load(simulated));
    assertThat(path.toFile().list()).containsExactlyInAnyOrder("log", "lock", "created");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .isEqualTo("rwx------");
  }

  @Test
  void a_folder_has_one_user_under_any_path(@TempDir Path data) throws IOException {
    var folder = new DiskFolder(data.resolve("log-a"));
    var alias = new DiskFolder(Files.createSymbolicLink(data.resolve("alias"), Path.of("log-a")));
    var first = opened(folder);
    first.close();
    try (var _ = opened(folder)) {
      first.close();
      assertThatThrownBy(first::sync).hasMessageContaining("closed");
      assertThatThrownBy(() -> reopened(alias)).hasMessageContaining("another node is using");
    }
    assertThat(reopened(alias)).isEqualTo(List.of(VOTER));
  }
}
