package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;

/**
 * The bytes that a store keeps as a declared worker's arguments: the layouts as a protobuf field,
 * and then the value. No component can have that field's number, so a node that does not know it
 * skips it.
 *
 * @param layouts empty if the value is not checked
 */
public record StoredArgs(ByteString layouts, ByteString value) {

  /** Reserved by protobuf, and not used by the codec's marks. */
  private static final int LAYOUTS = 19_999;

  /** Damaged bytes count as the value, which then fails to decode. */
  public static StoredArgs decode(ByteString bytes) {
    try {
      CodedInputStream in = bytes.newCodedInput();
      return in.readTag() >>> 3 == LAYOUTS
          ? new StoredArgs(in.readBytes(), bytes.substring(in.getTotalBytesRead()))
          : new StoredArgs(ByteString.EMPTY, bytes);
    } catch (IOException _) {
      return new StoredArgs(ByteString.EMPTY, bytes);
    }
  }

  public ByteString encode() {
    if (layouts.isEmpty()) {
      return value;
    }
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(layouts).build();
    return UnknownFieldSet.newBuilder()
        .addField(LAYOUTS, field)
        .build()
        .toByteString()
        .concat(value);
  }

  /** Whether both have the same value, with or without layouts. */
  public static boolean areSame(ByteString one, ByteString other) {
    return decode(one).value.equals(decode(other).value);
  }
}
