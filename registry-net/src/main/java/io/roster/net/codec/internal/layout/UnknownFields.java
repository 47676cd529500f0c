package io.roster.net.codec.internal.layout;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * The fields of an encoded record that its class lacks, and those of the records in it.
 *
 * @param owner the name of the class
 * @param own the fields with their tags, and their marks
 * @param hasValue false if there are only marks, as for an empty collection
 * @param variant the name of a variant or an alias, which is field 1; empty for a record
 * @param nested by field number
 */
record UnknownFields(
    String owner,
    ByteString own,
    boolean hasValue,
    String variant,
    Map<Integer, UnknownFields> nested) {

  static final UnknownFields NONE = new UnknownFields("", ByteString.EMPTY, false, "", Map.of());

  /** The unknown fields of one record. */
  record Value(String owner, ByteString bytes) {}

  boolean isEmpty() {
    return own.isEmpty() && nested.isEmpty();
  }

  /** At any depth. */
  List<Value> values() {
    var values = new ArrayList<Value>();
    if (hasValue) {
      values.add(new Value(owner, own));
    }
    nested.values().forEach(inner -> values.addAll(inner.values()));
    return values;
  }

  /**
   * Adds these fields to a record that this code has encoded.
   *
   * @param homeless gets those whose record is no longer in its place
   */
  ByteString addTo(ByteString known, List<UnknownFields> homeless) throws IOException {
    ByteString result = ByteString.EMPTY;
    int copied = 0;
    var missing = new HashSet<>(nested.keySet());
    CodedInputStream in = known.newCodedInput();
    while (!missing.isEmpty() && !in.isAtEnd()) {
      int tag = in.readTag();
      int number = WireFormat.getTagFieldNumber(tag);
      UnknownFields inner = nested.get(number);
      if (!variant.isEmpty() && number == 1) {
        if (!in.readString().equals(variant)) {
          break;
        }
      } else if (inner == null) {
        in.skipField(tag);
      } else {
        result = result.concat(known.substring(copied, in.getTotalBytesRead()));
        int size = in.readRawVarint32();
        in.skipRawBytes(size);
        copied = in.getTotalBytesRead();
        ByteString whole = inner.addTo(known.substring(copied - size, copied), homeless);
        result = result.concat(varint(whole.size())).concat(whole);
        missing.remove(number);
      }
    }
    missing.forEach(number -> homeless.add(nested.get(number)));
    return result.concat(known.substring(copied)).concat(own);
  }

  private static ByteString varint(int value) throws IOException {
    var bytes = new byte[CodedOutputStream.computeUInt32SizeNoTag(value)];
    CodedOutputStream.newInstance(bytes).writeUInt32NoTag(value);
    return ByteString.copyFrom(bytes);
  }
}
