package io.roster.net.codec.internal.layout;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

  UnknownFields nested(String ofVariant, int number) {
    return variant.equals(ofVariant) ? nested.getOrDefault(number, NONE) : NONE;
  }

  /** Adds the classes that have a value here which {@code other} lacks in the same place. */
  void addOwnersBeyond(UnknownFields other, Set<String> owners) {
    if (hasValue && !own.equals(other.own)) {
      owners.add(owner);
    }
    nested.forEach((number, inner) -> inner.addOwnersBeyond(other.nested(variant, number), owners));
  }

  /** Without the fields of these classes. */
  UnknownFields without(Set<String> owners) {
    var rest = Map.copyOf(Maps.transformValues(nested, inner -> inner.without(owners)));
    return owners.contains(owner)
        ? new UnknownFields(owner, ByteString.EMPTY, false, variant, rest)
        : new UnknownFields(owner, own, hasValue, variant, rest);
  }

  /** Adds these fields to a record that this code has encoded, and that has all their places. */
  ByteString addTo(ByteString known) throws IOException {
    ByteString result = ByteString.EMPTY;
    int copied = 0;
    var missing = new HashSet<>(nested.keySet());
    CodedInputStream in = known.newCodedInput();
    while (!missing.isEmpty() && !in.isAtEnd()) {
      int tag = in.readTag();
      int number = WireFormat.getTagFieldNumber(tag);
      UnknownFields inner = nested.get(number);
      if (inner == null) {
        in.skipField(tag);
      } else {
        result = result.concat(known.substring(copied, in.getTotalBytesRead()));
        int size = in.readRawVarint32();
        in.skipRawBytes(size);
        copied = in.getTotalBytesRead();
        ByteString whole = inner.addTo(known.substring(copied - size, copied));
        result = result.concat(varint(whole.size())).concat(whole);
        missing.remove(number);
      }
    }
    return result.concat(known.substring(copied)).concat(own);
  }

  private static ByteString varint(int value) throws IOException {
    var bytes = new byte[CodedOutputStream.computeUInt32SizeNoTag(value)];
    CodedOutputStream.newInstance(bytes).writeUInt32NoTag(value);
    return ByteString.copyFrom(bytes);
  }
}
