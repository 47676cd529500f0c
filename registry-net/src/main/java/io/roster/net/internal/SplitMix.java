package io.roster.net.internal;

/** The SplitMix64 hash. Nodes compare the results in digests, so they must not change. */
public final class SplitMix {
  private SplitMix() {}

  /** The generator's output after {@code state}. Unlike {@link #mix}, it changes a zero. */
  public static long next(long state) {
    return mix(state + 0x9e3779b97f4a7c15L);
  }

  /** The generator's finalizer. */
  public static long mix(long bits) {
    long mixed = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
