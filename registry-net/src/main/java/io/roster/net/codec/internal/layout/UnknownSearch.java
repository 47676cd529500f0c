package io.roster.net.codec.internal.layout;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.CollectionShape;
import io.roster.net.codec.internal.Mark;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.codec.internal.type.ArrayCodec;
import io.roster.net.codec.internal.type.ConvertedCodec;
import io.roster.net.codec.internal.type.DynamicCodec;
import io.roster.net.codec.internal.type.RecordCodec;
import io.roster.net.codec.internal.type.SealedCodec;
import io.roster.net.codec.internal.type.WrapperCodec;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields of an encoded state that its type lacks. A field is unknown if its number is
 * above all numbers of its record. One in a gap between them belongs to a removed component.
 *
 * <p>The state must have been decoded or encoded with this type, which limits its depth.
 */
final class UnknownSearch {

  /**
   * @param fields those that have a fixed place
   * @param inElement describes an unknown value that has none
   */
  record Result(UnknownFields fields, Optional<String> inElement) {}

  private final AliasTable table;
  private final ByteString bytes;
  private final CodedInputStream in;

  /** A record inside another of its type is a link of a chain or a tree, and so an element. */
  private final Set<RecordCodec> enclosing = new HashSet<>();

  private @Nullable String inElement;

  private UnknownSearch(AliasTable table, ByteString bytes) {
    this.table = table;
    this.bytes = bytes;
    in = bytes.newCodedInput();
  }

  static Result of(AliasTable table, MessageBody body, ByteString state)
      throws CodecException, IOException {
    var search = new UnknownSearch(table, state);
    UnknownFields fields = search.content(body, false);
    return new Result(fields, Optional.ofNullable(search.inElement));
  }

  private UnknownFields content(ValueCodec codec, boolean isElement)
      throws CodecException, IOException {
    return switch (codec) {
      case RecordCodec record -> record(record, isElement);
      case WrapperCodec wrapper -> fields("a wrapped value", wrapper.slots(), isElement);
      case ArrayCodec array -> fields("an array", array.slots(), isElement);
      case ConvertedCodec it when !it.isBuiltIn() -> content(it.form(), isElement);
      case SealedCodec sealed -> variant(name -> sealed.variant(name).codec(), isElement);
      case DynamicCodec unused -> variant(alias -> table.entryOf(alias).body(), isElement);
      default -> UnknownFields.NONE;
    };
  }

  private UnknownFields record(RecordCodec record, boolean isElement)
      throws CodecException, IOException {
    String name = record.type().getName();
    boolean isOutermost = enclosing.add(record);
    UnknownFields found = fields(name, record.slots(), isElement || !isOutermost);
    if (isOutermost) {
      enclosing.remove(record);
    }
    return found;
  }

  private interface Variants {
    MessageBody named(String name) throws CodecException;
  }

  private UnknownFields variant(Variants variants, boolean isElement)
      throws CodecException, IOException {
    var unused = in.readTag();
    String name = in.readString();
    int number = WireFormat.getTagFieldNumber(in.readTag());
    int outer = begin();
    UnknownFields found = content(variants.named(name), isElement);
    end(outer);
    return found.isEmpty()
        ? found
        : new UnknownFields("", ByteString.EMPTY, false, name, Map.of(number, found));
  }

  private UnknownFields fields(String owner, Slots slots, boolean isElement)
      throws CodecException, IOException {
    ByteString.Output own = ByteString.newOutput(0);
    boolean hasValue = false;
    var nested = new HashMap<Integer, UnknownFields>();
    while (!in.isAtEnd()) {
      int start = in.getTotalBytesRead();
      int tag = in.readTag();
      Mark mark = Mark.ofTag(tag);
      int number =
          mark == null ? WireFormat.getTagFieldNumber(tag) : mark.number(in.readRawVarint64());
      if (mark == null) {
        UnknownFields inner = field(tag, slots.find(number), isElement);
        if (!inner.isEmpty()) {
          nested.put(number, inner);
        }
      }
      if (number <= slots.numberMax()) {
        continue;
      }
      if (!isElement) {
        bytes.substring(start, in.getTotalBytesRead()).writeTo(own);
        hasValue |= mark == null;
      } else if (mark == null && inElement == null) {
        inElement = owner + " has no component number " + number;
      }
    }
    return own.size() == 0 && nested.isEmpty()
        ? UnknownFields.NONE
        : new UnknownFields(owner, own.toByteString(), hasValue, "", nested);
  }

  private UnknownFields field(int tag, Slots.@Nullable Slot slot, boolean isElement)
      throws CodecException, IOException {
    if (slot == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      in.skipField(tag);
      return UnknownFields.NONE;
    }
    int outer = begin();
    UnknownFields found =
        switch (slot.shape) {
          case Shape.Single(ValueCodec codec) -> content(codec, isElement);
          case Shape.AtMostOne(ValueCodec codec) -> content(codec, isElement);
          case CollectionShape collection -> {
            Slots entry = collection.entry();
            yield entry == null
                ? content(collection.keys(), true)
                : fields("a map entry", entry, true);
          }
        };
    end(outer);
    return found;
  }

  private int begin() throws IOException {
    return in.pushLimit(in.readRawVarint32());
  }

  private void end(int outer) throws IOException {
    in.skipRawBytes(in.getBytesUntilLimit());
    in.popLimit(outer);
  }
}
