package io.roster.testkit.disk;

import static io.roster.testkit.disk.SampleLogs.VOTER;
import static io.roster.testkit.disk.SampleLogs.bytes;
import static io.roster.testkit.disk.SampleLogs.entry;
import static io.roster.testkit.disk.SampleLogs.opened;
import static io.roster.testkit.disk.SampleLogs.reopened;
import static io.roster.testkit.disk.SampleLogs.sample;
import static io.roster.testkit.disk.SampleLogs.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.LogContents;
import io.roster.node.log.internal.file.LogContents.Entry;
import io.roster.node.log.internal.file.LogContents.Snapshot;
import io.roster.node.log.internal.file.LogFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogFileTest {
  private final SimFolder folder = new SimFolder();

  /** Never regenerate the file: voters have stored this format. */
  @Test
  void version_1_keeps_opening() throws IOException {
    try (var stored = LogFileTest.class.getResourceAsStream("version-1.bin")) {
      assertThat(reopened(store(stored.readAllBytes()))).isEqualTo(sample(folder));
    }
  }

  @Test
  void a_commit_of_any_size_takes_one_sync() throws IOException {
    var entries = new ArrayList<Entry>();
    try (var log = opened(folder)) {
      long before = folder.syncs();
      // These lengths cross the ends of sectors and of the writer's buffer.
      for (int length :
          IntStream.concat(IntStream.range(0, 1100), IntStream.range(32_070, 32_090)).toArray()) {
        entries.add(entry(entries.size() + 1, length));
        log.setVoter(VOTER);
        log.append(entries.getLast());
        log.sync();
        log.sync();
      }

      assertThat(folder.syncs() - before).isEqualTo(entries.size());
      assertThat(log.read().entries()).isEqualTo(entries);
    }
  }

  @Test
  void a_snapshot_keeps_only_the_entries_that_continue_it() throws IOException {
    try (var log = opened(folder)) {
      for (int index = 1; index <= 4; index++) {
        log.append(entry(index, 5));
      }
      log.saveSnapshot(new Snapshot(2, 1, List.of()));
      log.saveSnapshot(new Snapshot(1, 1, List.of()));
      assertThat(log.read().entries()).containsExactly(entry(3, 5), entry(4, 5));

      var conflicting = new Snapshot(3, 2, List.of(bytes(1, 9)));
      log.saveSnapshot(conflicting);
      assertThat(log.read()).isEqualTo(new LogContents(VOTER, conflicting, List.of()));
      assertThat(log.lastIndex()).isEqualTo(3);
    }
  }

  @Test
  void a_gap_is_refused_before_it_is_stored() throws IOException {
    try (var log = opened(folder)) {
      assertThatThrownBy(() -> log.append(entry(2, 1))).hasMessage("expected entry 1, got: 2");
    }
    assertThatThrownBy(() -> new LogContents(VOTER, Snapshot.NONE, List.of(entry(2, 1))))
        .hasMessage("expected entry 1, got: 2");
  }

  @Test
  void a_failed_write_or_sync_is_never_retried() throws IOException {
    for (int operations = 0; operations < 3; operations++) {
      try (var log = opened(folder)) {
        log.setVoter(bytes(operations, 9));
        folder.failAfter(operations);
        assertThatThrownBy(log::sync).hasMessageContainingAll("simulated/log", "Input/output");
        folder.failAfter(Long.MAX_VALUE);

        assertThatThrownBy(log::sync).hasMessageContaining("Input/output");
        assertThatThrownBy(() -> log.replace(LogContents.empty(VOTER)))
            .isInstanceOf(IOException.class);
      }
    }
  }

  @Test
  void a_disk_that_was_full_works_after_reopening() throws IOException {
    var contents = sample(folder);
    for (int free = 0; free < 2000; free += 128) {
      try (var log = opened(folder)) {
        folder.setCapacity(folder.usedBytes() + free);
        log.append(entry(10, 2000));
        assertThatThrownBy(log::sync).hasMessageContaining("No space");
      }
      if (free > 0) {
        assertThatThrownBy(() -> opened(folder))
            .isExactlyInstanceOf(IOException.class)
            .hasMessageContaining("No space");
      }
      folder.setCapacity(Long.MAX_VALUE);
      assertThat(reopened(folder)).isEqualTo(contents);
    }
    try (var log = opened(folder)) {
      log.append(entry(10, 2000));
      assertThat(log.read().entries()).endsWith(entry(10, 2000));
    }
  }

  @Test
  void a_snapshot_that_fills_the_disk_frees_its_space_and_drops_no_entry() throws IOException {
    var contents = sample(folder);
    long used = folder.usedBytes();
    folder.setCapacity(used + 2000);
    try (var log = opened(folder)) {
      assertThatThrownBy(() -> log.saveSnapshot(new Snapshot(9, 3, List.of(bytes(1, 5000)))))
          .hasMessageContaining("No space");
    }

    assertThat(folder.usedBytes()).isEqualTo(used);
    assertThat(reopened(folder)).isEqualTo(contents);
  }

  @Test
  void elections_without_snapshots_do_not_fill_the_disk() throws IOException {
    var limits = new LogFile.Limits(1 << 20, 4096);
    for (int electionsPerStart : List.of(1, 2, 3, 4, 5, 6, 100)) {
      try (var log = LogFile.open(folder, "shop", "a", VOTER, limits).file()) {
        for (int term = 0; term < electionsPerStart; term++) {
          log.setVoter(bytes(term, 20));
          log.truncateFrom(1);
          log.append(entry(1, 20));
          log.sync();
          assertThat(folder.usedBytes()).isEqualTo(log.size()).isLessThanOrEqualTo(4096);
        }
      }
    }
  }

  @Test
  void a_file_at_its_limit_takes_entries_again_after_a_snapshot() throws IOException {
    var limits = new LogFile.Limits(4096, 4096);
    try (var log = LogFile.open(folder, "shop", "a", VOTER, limits).file()) {
      log.append(entry(1, 2900));
      log.sync();
      log.append(entry(2, 1));
      assertThatThrownBy(log::sync).hasMessageContaining("limit of 4096 bytes");
    }
    assertThat(folder.usedBytes()).isEqualTo(4096);
    try (var log = LogFile.open(folder, "shop", "a", VOTER, limits).file()) {
      log.saveSnapshot(new Snapshot(1, 1, List.of()));
      log.append(entry(2, 1));
      assertThat(log.read().entries()).containsExactly(entry(2, 1));
    }
  }
}
