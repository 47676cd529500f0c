package io.roster.fuzz;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** The random mutations of one input. */
record Mutation(SplittableRandom random, List<byte[]> samples) {

  /** The size limit of a repetition. */
  private static final int BYTES_MAX = 32 << 10;

  private static final int REPEATED_BITS = 12;

  /** Up to 256 levels: deeper than any decoder should follow. */
  private static final int NESTED_BITS = 8;

  private static final int[] INTS = {
    Integer.MAX_VALUE, Integer.MIN_VALUE, -1, 0, 1, 1 << 30, 16 << 20, 1 << 16
  };
  private static final long[] LONGS = {
    Long.MAX_VALUE, Long.MIN_VALUE, -1, 0, 1, Integer.MAX_VALUE, 1L << 31, 1L << 32, 1L << 62
  };

  byte[] sample() {
    return samples.get(random.nextInt(samples.size()));
  }

  /** Mutates raw bytes. */
  byte[] ofBytes(byte[] bytes) {
    int from = random.nextInt(bytes.length + 1);
    int to = from + random.nextInt(Math.min(16, bytes.length - from) + 1);
    byte[] before = Arrays.copyOf(bytes, from);
    byte[] part = Arrays.copyOfRange(bytes, from, to);
    byte[] after = Arrays.copyOfRange(bytes, to, bytes.length);
    return switch (random.nextInt(10)) {
      case 0 -> before;
      case 1 -> Bytes.join(before, after);
      case 2 -> Bytes.join(before, part, part, after);
      case 3 -> Bytes.join(before, repeated(part), after);
      case 4 -> Bytes.join(after, part, before);
      case 5 -> Bytes.join(before, randomBytes(), after);
      case 6 -> Bytes.join(before, Bytes.ofInt(INTS[random.nextInt(INTS.length)]), after);
      case 7 -> Bytes.join(before, Bytes.ofVarint(extremeLong()), after);
      case 8 -> Bytes.join(before, tail(sample()));
      default -> withOneBitFlipped(bytes);
    };
  }

  /**
   * Mutates one protobuf field at any depth and corrects the enclosing lengths. Otherwise the
   * parser would reject nearly every input before our checks run.
   */
  byte[] ofFields(byte[] message) {
    var fields = Fields.split(message);
    if (fields.isEmpty()) {
      return ofBytes(message);
    }
    int at = random.nextInt(fields.size());
    int other = random.nextInt(fields.size());
    byte[] field = fields.get(at);
    switch (random.nextInt(10)) {
      case 0 -> fields.remove(at);
      case 1 -> fields.add(other, field);
      case 2 -> fields.set(at, repeated(field));
      case 3 -> fields.set(at, fields.set(other, field));
      case 4 -> fields.set(at, Fields.renumbered(field, 1 + random.nextInt(15)));
      case 5 -> fields.set(at, nested(field));
      case 6 -> fields.add(at, fieldOf(sample()));
      default ->
          fields.set(
              at,
              Fields.isMessage(field)
                  ? Fields.withContent(field, ofFields(Fields.content(field)))
                  : Fields.withNumber(field, extremeLong()));
    }
    return Bytes.join(fields.toArray(byte[][]::new));
  }

  private byte[] fieldOf(byte[] message) {
    var fields = Fields.split(message);
    return fields.isEmpty() ? message : fields.get(random.nextInt(fields.size()));
  }

  /** Nests a field in itself several times. */
  private byte[] nested(byte[] field) {
    byte[] nested = field;
    for (int depth = many(NESTED_BITS); depth > 0; depth--) {
      nested = Fields.withContent(field, nested);
    }
    return nested;
  }

  private byte[] repeated(byte[] part) {
    int count = Math.min(many(REPEATED_BITS), BYTES_MAX / Math.max(1, part.length));
    byte[] repeated = new byte[part.length * count];
    for (int at = 0; at < repeated.length; at += part.length) {
      System.arraycopy(part, 0, repeated, at, part.length);
    }
    return repeated;
  }

  /** Favors small numbers, so that most inputs stay short. */
  private int many(int bits) {
    return random.nextInt(1 << random.nextInt(bits + 1));
  }

  private byte[] randomBytes() {
    byte[] bytes = new byte[1 + random.nextInt(8)];
    random.nextBytes(bytes);
    return bytes;
  }

  private long extremeLong() {
    return LONGS[random.nextInt(LONGS.length)];
  }

  private byte[] tail(byte[] bytes) {
    return Arrays.copyOfRange(bytes, random.nextInt(bytes.length + 1), bytes.length);
  }

  private byte[] withOneBitFlipped(byte[] bytes) {
    if (bytes.length == 0) {
      return bytes;
    }
    byte[] flipped = bytes.clone();
    flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(8));
    return flipped;
  }
}
