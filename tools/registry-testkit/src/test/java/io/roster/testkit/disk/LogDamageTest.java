package io.roster.testkit.disk;

import static io.roster.testkit.disk.SampleLogs.VOTER;
import static io.roster.testkit.disk.SampleLogs.bytes;
import static io.roster.testkit.disk.SampleLogs.load;
import static io.roster.testkit.disk.SampleLogs.opened;
import static io.roster.testkit.disk.SampleLogs.reopened;
import static io.roster.testkit.disk.SampleLogs.sample;
import static io.roster.testkit.disk.SampleLogs.seal;
import static io.roster.testkit.disk.SampleLogs.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.file.UnusableLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogDamageTest {
  private static final int LAST_COMMIT = 1536;

  private final SimFolder folder = new SimFolder();
  private final List<ByteString> contents;
  private final byte[] file;

  LogDamageTest() throws IOException {
    contents = sample(folder);
    file = SampleLogs.loadCommits(folder);
  }

  @Test
  void a_flipped_bit_is_named_in_any_byte_even_of_the_last_commit_before_a_power_cut()
      throws IOException {
    for (byte[] intact : List.of(file, withEarlierHeader())) {
      assertThat(reopened(store(intact))).isEqualTo(contents);
      for (int i = 0; i < intact.length; i++) {
        byte[] flipped = intact.clone();
        flipped[i] ^= (byte) (1 << (i % 8));
        assertRefused(flipped, "is invalid");
      }
    }
  }

  @Test
  void a_shortened_file_is_named_at_any_length() throws IOException {
    for (int length = 0; length < file.length; length++) {
      assertRefused(Arrays.copyOf(file, length), "bytes, got: " + length);
    }
  }

  @Test
  void a_zeroed_or_misplaced_sector_is_named() throws IOException {
    for (int start = 512; start < file.length; start += 512) {
      byte[] changed = file.clone();
      Arrays.fill(changed, start, start + 512, (byte) 0);
      assertRefused(changed, "the sector at byte " + start);
      assertRefused(Arrays.copyOf(changed, 8192), "the sector at byte " + start);
      System.arraycopy(file, start - 512, changed, start, 512);
      assertRefused(changed, "the sector at byte " + start);
    }
  }

  @Test
  void a_missing_file_is_no_first_start() throws IOException {
    folder.delete("log");

    assertThatThrownBy(() -> reopened(folder))
        .isInstanceOf(UnusableLogException.class)
        .hasMessageContainingAll("simulated/log", "missing", "rename the file's folder");
    assertThat(folder.exists("log")).isFalse();
  }

  @Test
  void a_newer_version_is_named() throws IOException {
    assertRefused(seal(ByteBuffer.wrap(file).putInt(8, 2)), "got: 2. Start the newer version");
  }

  @Test
  void a_log_of_another_cluster_or_node_is_not_even_repaired() throws IOException {
    byte[] torn = Arrays.copyOf(file, file.length + 100);
    var foreign = store(torn);
    foreign.failAfter(0);

    for (var names : List.of(List.of("bank", "a"), List.of("shop", "b"))) {
      try (var log = new LogFile(foreign, names.get(0), names.get(1), LogFile.BYTES_MAX)) {
        assertThatThrownBy(() -> log.open(VOTER))
            .isInstanceOf(UnusableLogException.class)
            .hasMessageContaining("got that of node \"a\" of cluster \"shop\". Correct");
      }
    }
  }

  @Test
  void a_torn_commit_is_dropped_as_a_whole() throws IOException {
    byte[] unsynced = withEarlierHeader();
    var before = reopened(store(Arrays.copyOf(unsynced, LAST_COMMIT)));
    assertThat(before).isEqualTo(contents.subList(0, 3));

    for (int length = LAST_COMMIT; length < file.length; length++) {
      assertThat(reopened(store(Arrays.copyOf(unsynced, length)))).isEqualTo(before);
    }
    for (int from : List.of(0, 100, 512, 600)) {
      byte[] holed = unsynced.clone();
      Arrays.fill(holed, LAST_COMMIT + from, LAST_COMMIT + (from / 512 + 1) * 512, (byte) 0);
      assertThat(reopened(store(holed))).isEqualTo(before);
    }
  }

  @Test
  void a_tail_of_garbage_or_an_earlier_files_sectors_is_removed_even_after_zeros()
      throws IOException {
    try (var log = opened(folder)) {
      log.replace(contents);
    }
    var intact = ByteString.copyFrom(load(folder));
    for (var tail :
        List.of(
            ByteString.copyFrom(new byte[4 << 20]).concat(bytes(1, 9)),
            bytes(1, 2000),
            ByteString.copyFrom(file).substring(LAST_COMMIT))) {
      var torn = store(intact.concat(tail).toByteArray());

      assertThat(reopened(torn)).isEqualTo(contents);
      assertThat(torn.usedBytes()).isEqualTo(intact.size());
    }
  }

  @Test
  void a_file_that_ends_with_zeros_opens_on_a_full_disk() throws IOException {
    assertThat(load(folder).length).isGreaterThan(file.length);
    folder.setCapacity(0);

    assertThat(reopened(folder)).isEqualTo(contents);
  }

  @Test
  void a_zeroed_commit_is_named_after_a_kill_once_it_was_declared_synced() throws IOException {
    var log = opened(folder);
    log.append(bytes(10, 1));
    log.sync();
    log.append(bytes(11, 40_000));

    log.declareSynced();

    byte[] killed = load(folder);
    assertThat(reopened(store(killed))).hasSize(contents.size() + 1);
    Arrays.fill(killed, file.length, file.length + 512, (byte) 0);
    assertRefused(killed, "the sector at byte " + file.length);
  }

  @Test
  void a_snapshot_does_not_hide_that_the_open_file_lost_a_commit() throws IOException {
    try (var log = opened(folder);
        var raw = folder.open("log")) {
      log.append(bytes(10, 1));
      log.sync();
      raw.write(0, Arrays.copyOf(file, file.length + 512), file.length + 512);

      assertThatThrownBy(() -> log.replace(contents)).isInstanceOf(UnusableLogException.class);
    }
  }

  /** The header's last update is not synced, so a power cut can undo it. */
  private byte[] withEarlierHeader() {
    return seal(ByteBuffer.wrap(file.clone()).putLong(16, LAST_COMMIT));
  }

  private static void assertRefused(byte[] file, String finding) throws IOException {
    var folder = store(file);
    folder.open("log.next").close();

    assertThatThrownBy(() -> reopened(folder))
        .isInstanceOf(UnusableLogException.class)
        .hasMessageStartingWith("simulated/log: ")
        .hasMessageContaining(finding);
    assertThat(load(folder)).isEqualTo(file);
    assertThat(folder.exists("log.next")).isTrue();
  }
}
