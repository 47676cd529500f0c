package io.roster.fuzz;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates random bytes and mutated samples. An input depends only on the seed, the samples and
 * its number.
 */
final class Inputs {

  /** The low bits of the generator's seed hold the input's number. */
  private static final int NUMBER_BITS = 40;

  private static final int MUTATIONS_MAX = 4;
  private static final int RANDOM_BYTES_MAX = 128;

  private final long seed;
  private final List<byte[]> samples;

  Inputs(long seed, List<byte[]> samples) {
    if (samples.isEmpty()) {
      throw new IllegalArgumentException("expected one sample or more, got: none");
    }
    this.seed = seed;
    this.samples = List.copyOf(samples);
  }

  byte[] input(long number) {
    var random = new SplittableRandom((seed << NUMBER_BITS) + number);
    if (random.nextInt(16) == 0) {
      byte[] bytes = new byte[random.nextInt(RANDOM_BYTES_MAX)];
      random.nextBytes(bytes);
      return bytes;
    }
    var mutation = new Mutation(random, samples);
    byte[] bytes = mutation.sample();
    // One corrupt byte makes most messages unparseable and hides the other mutations.
    boolean wellFormed = random.nextInt(4) != 0;
    for (int left = 1 + random.nextInt(MUTATIONS_MAX); left > 0; left--) {
      bytes = wellFormed ? mutation.ofFields(bytes) : mutation.ofBytes(bytes);
    }
    return bytes;
  }
}
