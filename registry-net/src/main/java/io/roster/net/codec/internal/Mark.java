package io.roster.net.codec.internal;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import org.jspecify.annotations.Nullable;

/**
 * A varint field that describes another field of the same message. The low bits hold the content,
 * and the high bits hold the number of the described field. A reader that does not know a mark
 * skips it and still gets all values.
 *
 * <p>A collection without traits is immutable in a message and mutable in a state.
 */
public enum Mark {
  /** The {@code CollectionTraits.code} of a collection. */
  TRAITS(19_000, 10),
  /** The id of a collection that a state refers to more than once. */
  SHARED_COLLECTION(19_001, 30),
  /** The same for the value that the field has just had, such as an array. */
  SHARED_VALUE(19_002, 30);

  private static final Mark[] ALL = values();

  private final int tag;
  private final int contentBits;

  Mark(int number, int contentBits) {
    this.tag = (number << 3) | WireFormat.WIRETYPE_VARINT;
    this.contentBits = contentBits;
  }

  public static @Nullable Mark ofTag(int tag) {
    for (Mark mark : ALL) {
      if (mark.tag == tag) {
        return mark;
      }
    }
    return null;
  }

  void write(WireWriter out, int number, int content) throws CodecException {
    out.varint(tag);
    out.varint(((long) number << contentBits) | content);
  }

  public int number(long varint) {
    return (int) (varint >>> contentBits);
  }

  int content(long varint) {
    return (int) (varint & ((1L << contentBits) - 1));
  }
}
