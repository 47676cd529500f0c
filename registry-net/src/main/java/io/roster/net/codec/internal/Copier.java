package io.roster.net.codec.internal;

import io.roster.net.codec.CodecException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes one deep copy, and gives up on a cycle. Not thread-safe. */
public final class Copier {

  /** A part of the value cannot be copied. It has no stack trace, because it is no fault. */
  public static final class Impossible extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Impossible() {
      super(null, null, false, false);
    }
  }

  /** More than any value that can be encoded needs. */
  private static final int DEPTH_MAX = 4 * WireReader.DEPTH_MAX;

  /** A deep graph with shared nodes has exponentially many paths, so deep visits are limited. */
  private static final int SHALLOW_MAX = 16;

  private static final int DEEP_VISITS_MAX = 10_000_000;

  private int depth;
  private int deepVisits;

  public @Nullable Object copy(ValueCodec codec, @Nullable Object value) throws CodecException {
    if (value == null || codec.isImmutable()) {
      return value;
    }
    if (++depth > SHALLOW_MAX && (depth > DEPTH_MAX || ++deepVisits > DEEP_VISITS_MAX)) {
      throw new Impossible();
    }
    Object copy = codec.copy(this, value);
    depth--;
    return copy;
  }

  public static Object copyForLoadCheck(ValueCodec codec, Object value) throws CodecException {
    try {
      return Objects.requireNonNull(new Copier().copy(codec, value));
    } catch (Impossible e) {
      return value;
    }
  }
}
