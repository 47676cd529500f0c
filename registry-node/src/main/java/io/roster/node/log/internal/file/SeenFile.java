package io.roster.node.log.internal.file;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * One small record beside the log, which is replaced as a whole. It begins with a checksum that
 * also covers the cluster's name.
 */
public record SeenFile(LogFolder folder, String cluster) {
  static final String NAME = "seen";
  private static final String NEXT = "seen.next";
  private static final int BYTES_MAX = 1 << 20;

  /** Empty if there is no file. Fails if it is damaged or belongs to another cluster. */
  public Optional<ByteString> read() throws IOException {
    if (!folder.exists(NAME)) {
      return Optional.empty();
    }
    try (var file = folder.open(NAME)) {
      byte[] bytes = new byte[(int) Math.min(file.size(), BYTES_MAX)];
      file.read(0, bytes, bytes.length);
      ByteString whole = ByteString.copyFrom(bytes);
      ByteString record = whole.substring(Math.min(Integer.BYTES, whole.size()));
      if (!withChecksum(record).equals(whole)) {
        throw new IOException("it is damaged, or belongs to another cluster");
      }
      return Optional.of(record);
    }
  }

  /** Replaces the record atomically and durably. */
  public void write(ByteString record) throws IOException {
    byte[] bytes = withChecksum(record).toByteArray();
    if (!folder.exists(NAME)) {
      folder.create();
    }
    folder.delete(NEXT);
    try (var file = folder.open(NEXT)) {
      file.write(0, bytes, bytes.length);
      file.sync();
    }
    folder.rename(NEXT, NAME);
    folder.sync();
  }

  public String path() {
    return folder.path() + "/" + NAME;
  }

  private ByteString withChecksum(ByteString record) {
    var hasher = Hashing.crc32c().newHasher().putString(cluster, StandardCharsets.UTF_8);
    return ByteString.copyFrom(hasher.putBytes(record.toByteArray()).hash().asBytes())
        .concat(record);
  }
}
