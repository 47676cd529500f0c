package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The state of a simulated worker: the appended entries, each with the attempt that added it. */
final class SimState {

  /** The arguments with which the state was created. */
  private final int args;

  private int[] entries = new int[32];
  private int[] attempts = new int[32];
  private int length;
  private long hash;

  SimState(int args) {
    this.args = args;
  }

  static SimState decode(ByteString encoded) {
    ByteBuffer bytes = encoded.asReadOnlyByteBuffer();
    var decoded = new SimState(bytes.getInt());
    while (bytes.hasRemaining()) {
      decoded.append(bytes.getInt(), bytes.getInt());
    }
    return decoded;
  }

  ByteString encode() {
    ByteBuffer bytes = ByteBuffer.allocate(4 + 8 * length).putInt(args);
    for (int i = 0; i < length; i++) {
      bytes.putInt(entries[i]).putInt(attempts[i]);
    }
    return ByteString.copyFrom(bytes.flip());
  }

  int args() {
    return args;
  }

  int length() {
    return length;
  }

  /** Equal for equal entries in the same order. */
  long hash() {
    return hash;
  }

  IntStream stream() {
    return Arrays.stream(entries, 0, length);
  }

  boolean contains(int entry) {
    return attempt(entry) != 0;
  }

  /** The attempt that appended {@code entry}; zero if none has. */
  int attempt(int entry) {
    // Search backwards, because retries are recent.
    for (int i = length - 1; i >= 0; i--) {
      if (entries[i] == entry) {
        return attempts[i];
      }
    }
    return 0;
  }

  void append(int entry, int attempt) {
    if (length == entries.length) {
      entries = Arrays.copyOf(entries, 2 * length);
      attempts = Arrays.copyOf(attempts, 2 * length);
    }
    entries[length] = entry;
    attempts[length] = attempt;
    length++;
    hash = 31 * hash + entry;
  }

  void merge(SimState other) {
    for (int i = 0; i < other.length; i++) {
      if (!contains(other.entries[i])) {
        append(other.entries[i], other.attempts[i]);
      }
    }
  }
}
