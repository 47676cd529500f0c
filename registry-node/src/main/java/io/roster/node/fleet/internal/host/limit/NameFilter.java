package io.roster.node.fleet.internal.host.limit;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import java.util.stream.IntStream;

/**
 * A Bloom filter of workers' names. Its bits are stored, and any bytes are valid, unlike those of
 * Guava's. With up to 500,000 names, it contains fewer than one other name in ten million.
 */
public final class NameFilter {

  public static final int BYTES_MAX = 4 << 20;

  private static final int BYTES_MIN = 1 << 10;
  private static final int BYTES_PER_NAME = 8;
  private static final int HASHES = 8;

  private final byte[] bits;

  /** Keeps the array. */
  public NameFilter(byte[] bits) {
    checkArgument(
        bits.length > 0 && bits.length <= BYTES_MAX,
        "expected a filter of 1 to %s bytes, got: %s",
        BYTES_MAX,
        bits.length == 0 ? "none" : "more");
    this.bits = bits;
  }

  public static NameFilter withRoomFor(long names) {
    return new NameFilter(new byte[Math.clamp(names * BYTES_PER_NAME, BYTES_MIN, BYTES_MAX)]);
  }

  /** Not thread-safe. */
  public void add(ProcessName name) {
    positionsOf(name).forEach(bit -> bits[bit / 8] |= (byte) (1 << (bit % 8)));
  }

  boolean contains(ProcessName name) {
    return positionsOf(name).allMatch(bit -> (bits[bit / 8] & (1 << (bit % 8))) != 0);
  }

  public ByteString bytes() {
    return ByteString.copyFrom(bits);
  }

  private IntStream positionsOf(ProcessName name) {
    byte[] text = name.value().getBytes(UTF_8);
    return IntStream.range(0, HASHES)
        .map(
            seed ->
                Math.floorMod(
                    Hashing.murmur3_32_fixed(seed).hashBytes(text).asInt(), 8 * bits.length));
  }
}
