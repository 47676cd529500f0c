package io.roster.node.log.internal.message;

import java.util.List;

/**
 * A hash of the image that a voter had after the entry at {@code index}.
 *
 * @param scheme digests of different schemes are never compared
 * @param position the number of changes until then
 */
public record StateDigest(int scheme, long log, long index, long position, long hash) {
  /**
   * Raise it whenever the same entries give another hash: with another function, or another order
   * or encoding of the image. {@code StateDigestsTest} notices that.
   */
  public static final int SCHEME = 1;

  /** Whether one of the others describes the same point of the log differently. */
  public boolean contradicts(List<StateDigest> others) {
    for (StateDigest it : others) {
      if (it.index == index && it.log == log && it.scheme == scheme && !equals(it)) {
        return true;
      }
    }
    return false;
  }

  public static boolean differ(List<StateDigest> some, List<StateDigest> others) {
    return some.stream().anyMatch(it -> it.contradicts(others));
  }
}
