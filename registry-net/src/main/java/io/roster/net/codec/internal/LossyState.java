package io.roster.net.codec.internal;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.codec.Snapshot;
import java.util.List;

/** An encoded state whose collections have behaviour that the bytes lack, such as a comparator. */
public record LossyState(StatePart encoded, List<Loss> losses) implements Snapshot {

  /** {@code source} tells two losses with the same description apart. */
  public record Loss(String description, Class<?> source) {

    public CodecException refusal() {
      return refusal(description);
    }

    static CodecException refusal(String description) {
      return new CodecException(
          CodecException.Kind.NOT_ENCODABLE,
          description
              + " cannot be restored; use a List or another standard collection, sort in natural"
              + " order, with Comparator.reverseOrder() or with String.CASE_INSENSITIVE_ORDER, or"
              + " rebuild the collection in the constructor of the record that contains it");
    }
  }

  @Override
  public ByteString bytes() {
    return encoded.bytes();
  }

  @Override
  public int size() {
    return encoded.size();
  }
}
