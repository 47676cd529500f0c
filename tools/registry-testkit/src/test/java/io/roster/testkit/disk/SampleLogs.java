package io.roster.testkit.disk;

import com.google.protobuf.ByteString;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.LogContents;
import io.roster.node.log.internal.file.LogContents.Entry;
import io.roster.node.log.internal.file.LogContents.Snapshot;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.file.LogFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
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

  static Entry entry(long index, int length) {
    return new Entry(index, 1, bytes(index, length));
  }

  static LogFile opened(LogFolder folder) throws IOException {
    return LogFile.open(folder, "shop", "a", VOTER).file();
  }

  static LogContents reopened(LogFolder folder) throws IOException {
    var opened = LogFile.open(folder, "shop", "a", VOTER);
    opened.file().close();
    return opened.contents();
  }

  /** Writes each kind of record, in commits that end at the bytes 1,024, 1,536 and 2,560. */
  static LogContents sample(LogFolder folder) throws IOException {
    var snapshot = new Snapshot(7, 2, List.of(ByteString.copyFromUtf8("one"), ByteString.EMPTY));
    var kept = new Entry(8, 2, ByteString.copyFromUtf8("kept"));
    var zeros = new Entry(9, 3, ByteString.copyFrom(new byte[600]));
    var voter = ByteString.copyFromUtf8("voted");
    try (var log = opened(folder)) {
      log.replace(new LogContents(VOTER, snapshot, List.of(kept)));
      log.append(new Entry(9, 2, ByteString.copyFromUtf8("dropped")));
      log.sync();
      log.setVoter(voter);
      log.truncateFrom(9);
      log.append(zeros);
      log.sync();
    }
    return new LogContents(voter, snapshot, List.of(kept, zeros));
  }

  static byte[] load(LogFolder folder) throws IOException {
    try (var file = folder.open("log")) {
      byte[] bytes = new byte[(int) file.size()];
      file.read(0, bytes, bytes.length);
      return bytes;
    }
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
