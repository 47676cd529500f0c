package io.roster.core.internal.budget;

/**
 * What a message draws from the budget.
 *
 * @param sharedBytes the part of {@code bytes} that counts once for all messages with this key
 * @param isLocal whether it is refused only on a tight heap
 */
public record Weight(long bytes, long sharedBytes, long key, boolean isLocal) {
  /** Limits the harm of a wrong estimate, as for a message that refers to a large cache. */
  private static final long ESTIMATE_MAX = Runtime.getRuntime().maxMemory() / 8;

  /** Of the records around a message that came over the network. */
  private static final int ENVELOPE_BYTES = 128;

  public static Weight ofBytes(long bytes) {
    return new Weight(bytes + ENVELOPE_BYTES, 0, 0, false);
  }

  /** For a limit of at least 512 bytes. */
  public static boolean isBelow(Object value, int bytes) {
    return FixedSize.isSmall(value) || new SizeEstimate(value).bytes < bytes;
  }

  /** By estimate. */
  public static Weight of(Object value) {
    return estimate(value, false);
  }

  /**
   * A decoded message can be many times larger than its encoding. A local one counts half, so that
   * a backlog of them is refused when it fills about half of the heap.
   *
   * @param encodedBytes zero for a local message
   */
  public static Weight ofMessage(Object message, int encodedBytes) {
    return encodedBytes == 0
        ? estimate(message, true)
        : ofBytes(Math.max(encodedBytes, Math.min(ESTIMATE_MAX, new SizeEstimate(message).bytes)));
  }

  private static Weight estimate(Object value, boolean isLocal) {
    var size = new SizeEstimate(value);
    long bytes = Math.min(ESTIMATE_MAX, size.bytes) / (isLocal ? 2 : 1);
    if (size.bulkBytes < ENVELOPE_BYTES) {
      return new Weight(bytes, 0, 0, isLocal);
    }
    long key = ((long) System.identityHashCode(size.bulk) << 32) ^ size.bulkBytes;
    return new Weight(bytes, Math.min(bytes, size.bulkBytes / (isLocal ? 2 : 1)), key, isLocal);
  }

  /** For a sample that stands for several messages, which may all repeat its shared part. */
  Weight scaledTo(long total, boolean isRepeated) {
    return new Weight(
        total,
        isRepeated ? sharedBytes : (long) ((double) sharedBytes / bytes * total),
        key,
        isLocal);
  }
}
