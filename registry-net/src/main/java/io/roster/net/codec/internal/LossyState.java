package io.roster.net.codec.internal;

import com.google.protobuf.ByteString;
import io.roster.net.internal.codec.Snapshot;
import java.util.List;

/**
 * An encoded state whose collections have behaviour that the bytes lack, such as a comparator.
 *
 * @param needsLoadCheck whether loading may rebuild such a collection, or must do so
 */
public record LossyState(StatePart encoded, List<Loss> losses, boolean needsLoadCheck)
    implements Snapshot {

  /** {@code source} tells two losses with the same description apart. */
  public record Loss(String description, Class<?> source) {}

  @Override
  public ByteString bytes() {
    return encoded.bytes();
  }

  @Override
  public int size() {
    return encoded.size();
  }
}
