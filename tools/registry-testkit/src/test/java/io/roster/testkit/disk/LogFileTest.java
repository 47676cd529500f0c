package io.roster.testkit.disk;

import static io.roster.testkit.disk.SampleLogs.VOTER;
import static io.roster.testkit.disk.SampleLogs.bytes;
import static io.roster.testkit.disk.SampleLogs.opened;
import static io.roster.testkit.disk.SampleLogs.reopened;
import static io.roster.testkit.disk.SampleLogs.sample;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.LogFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogFileTest {
  private final SimFolder folder = new SimFolder();

  @Test
  void a_commit_of_any_size_takes_one_sync() throws IOException {
    var entries = new ArrayList<ByteString>();
    try (var log = opened(folder)) {
      long before = folder.syncs();
      // These lengths cross the ends of sectors and of the writer's buffer.
      for (int length :
          IntStream.concat(IntStream.range(0, 1100), IntStream.range(32_115, 32_135)).toArray()) {
        entries.add(bytes(entries.size() + 1, length));

        log.append(entries.getLast());
        log.sync();
        log.sync();
      }

      assertThat(folder.syncs() - before).isEqualTo(entries.size());
    }
    entries.addFirst(VOTER);
    assertThat(reopened(folder)).isEqualTo(entries);
  }

  @Test
  void a_small_commit_takes_one_write_and_rarely_changes_the_size() throws IOException {
    var sizes = new HashSet<Long>();
    try (var log = opened(folder)) {
      for (int i = 0; i < 640; i++) {
        folder.failAfter(2); // the write and the sync
        log.append(bytes(i, 100));
        log.sync();
        sizes.add(folder.usedBytes());
      }
    }

    assertThat(sizes).hasSize(10);
  }

  @Test
  void a_failed_write_or_sync_is_never_retried() throws IOException {
    for (int operations = 0; operations < 2; operations++) {
      try (var log = opened(folder)) {
        log.append(bytes(operations, 9));
        folder.failAfter(operations);
        assertThatThrownBy(log::sync).hasMessageContainingAll("simulated/log", "Input/output");
        folder.failAfter(Long.MAX_VALUE);

        assertThatThrownBy(log::sync).hasMessageContaining("Input/output");
        assertThatThrownBy(() -> log.replace(List.of(VOTER))).isInstanceOf(IOException.class);
      }
    }
  }

  @Test
  void a_disk_that_was_full_works_after_reopening() throws IOException {
    var contents = sample(folder);
    try (var log = opened(folder)) {
      log.replace(contents); // A new file has no room for the next commit.
    }
    for (int free = 0; free < 2000; free += 128) {
      try (var log = opened(folder)) {
        folder.setCapacity(folder.usedBytes() + free);
        log.append(bytes(10, 2000));
        assertThatThrownBy(log::sync).hasMessageContaining("No space");
      }
      if (free > 0) {
        assertThatThrownBy(() -> reopened(folder))
            .isExactlyInstanceOf(IOException.class)
            .hasMessageContaining("No space");
      }
      folder.setCapacity(Long.MAX_VALUE);
      assertThat(reopened(folder)).isEqualTo(contents);
    }
    try (var log = opened(folder)) {
      log.append(bytes(10, 2000));
      log.sync();
    }
    assertThat(reopened(folder)).endsWith(bytes(10, 2000));
  }

  @Test
  void a_snapshot_that_fills_the_disk_frees_its_space_and_drops_no_entry() throws IOException {
    var contents = sample(folder);
    long used = folder.usedBytes();
    folder.setCapacity(used + 2000);
    try (var log = opened(folder)) {
      assertThatThrownBy(() -> log.replace(List.of(bytes(1, 5000))))
          .hasMessageContaining("No space");
    }

    assertThat(folder.usedBytes()).isEqualTo(used);
    assertThat(reopened(folder)).isEqualTo(contents);
  }

  @Test
  void a_file_at_its_limit_takes_entries_again_after_a_snapshot() throws IOException {
    try (var log = new LogFile(folder, "shop", "a", 4096)) {
      log.open(VOTER);
      log.append(bytes(1, 2900));
      log.sync();
      log.append(VOTER);
      assertThatThrownBy(log::sync).hasMessageContaining("limit of 4096 bytes");
    }
    assertThat(folder.usedBytes()).isEqualTo(4096);
    try (var log = new LogFile(folder, "shop", "a", 4096)) {
      log.open(VOTER);
      log.replace(List.of());
      log.append(bytes(2, 1));
      log.sync();
    }
    assertThat(reopened(folder)).containsExactly(bytes(2, 1));
  }
}
