package io.roster.testkit.disk;

import com.google.protobuf.ByteString;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.file.LogFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/** Small logs, and access to their raw bytes. */
final class SampleLogs {
  static final ByteString VOTER = ByteString.copyFromUtf8("first");

  private SampleLogs() {}

  static ByteString bytes(long seed, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  static LogFile fileIn(LogFolder folder) {
    return new LogFile(folder, "shop", "a", LogFile.BYTES_MAX);
  }

  static LogFile opened(LogFolder folder) throws IOException {
    var log = fileIn(folder);
    log.open(VOTER);
    return log;
  }

  static List<ByteString> reopened(LogFolder folder) throws IOException {
    try (var log = fileIn(folder)) {
      return log.open(VOTER);
    }
  }

  /** Writes commits that end at the bytes 1,024, 1,536 and 2,560. The last has two records. */
  static List<ByteString> sample(LogFolder folder) throws IOException {
    var records =
        List.of(
            VOTER, ByteString.EMPTY, bytes(1, 7), bytes(2, 5), ByteString.copyFrom(new byte[600]));
    try (var log = opened(folder)) {
      log.replace(records.subList(0, 2));
      log.append(records.get(2));
      log.sync();
      log.append(records.get(3));
      log.append(records.get(4));
      log.sync();
    }
    return records;
  }

  static byte[] load(LogFolder folder) throws IOException {
    try (var file = folder.open("log")) {
      byte[] bytes = new byte[(int) file.size()];
      file.read(0, bytes, bytes.length);
      return bytes;
    }
  }

  /** The sample without the zeros after its commits, as release cad23193 writes it. */
  static byte[] loadCommits(LogFolder folder) throws IOException {
    return Arrays.copyOf(load(folder), 2560);
  }

  static SimFolder store(byte[] bytes) throws IOException {
    var folder = new SimFolder();
    try (var file = folder.open("log")) {
      file.write(0, bytes, bytes.length);
    }
    return folder;
  }

  /** Corrects all checksums, as the format's description defines them. */
  static byte[] seal(ByteBuffer changed) {
    var file = ByteBuffer.allocate(changed.capacity());
    file.put(changed);
    int previous = 0;
    for (int start = 0; start < file.capacity(); start += 512) {
      var crc = new CRC32C();
      crc.update(ByteBuffer.allocate(508).putInt(previous).put(file.array(), start, 504).flip());
      file.putInt(start + 504, (int) crc.getValue());
      previous = file.getInt(start == 0 ? 12 : start + 504);
    }
    return file.array();
  }
}
