package io.roster.net.codec.internal.layout;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.roster.net.codec.internal.layout.StateLayout.Content;
import io.roster.net.codec.internal.layout.StateLayout.Definition;
import io.roster.net.codec.internal.layout.StateLayout.Kind;
import io.roster.net.codec.internal.layout.StateLayout.Member;
import io.roster.net.codec.internal.layout.StateLayout.Presence;
import io.roster.net.codec.internal.layout.StateLayout.Reference;
import io.roster.net.codec.internal.layout.StateLayout.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored bytes of a layout.
 *
 * <p>The first byte is the format, 1. Definitions follow, beginning with the state's own. Each
 * record, enum and sealed interface is defined once, by a varint {@code count << 3 | kind} and
 * {@code count} members:
 *
 * <pre>
 * kind  defines                                        each member
 * 0     a wrapper, an array or a map entry             content
 * 1     a record with the numbers 1 to count           hash, content
 * 2     another record                                 number (varint), hash, content
 * 3     an enum                                        hash
 * 4     a sealed interface, variants sorted by name    hash, content
 * 7     a state of the built-in type number count      no members
 * </pre>
 *
 * <p>A hash is the low 16 bits of the CRC-32 of the name in UTF-8, big-endian. A content is one
 * byte, {@code presence << 6 | type}. The presence is 0 if the default value is not written, 1 for
 * any other single or optional value, and 2 for a repeated one. The type is an ordinal of {@link
 * BuiltInType}, or 63 followed by the index of a definition as a varint. {@code record
 * Account(String owner, long balance)} is {@code 01 11 e67c 05 1ffe 02}. The layout of a state may
 * end with the empty definition {@code 00}: see {@link StateLayout#guarded}.
 */
@SuppressWarnings("EnumOrdinal") // the format uses ordinals
public final class LayoutFormat {

  private static final int VERSION = 1;

  /** A definition's header has its kind in the low bits, and the number of members above. */
  private static final int KIND_BITS = 3;

  /** In place of a kind: the state is the built-in type in the high bits. */
  private static final int BUILT_IN = 7;

  /** A content byte has the type in the low bits, and the presence above. */
  private static final int TYPE_BITS = 6;

  /** In place of a built-in type: the index of a definition follows. */
  private static final int REFERENCE = 63;

  private LayoutFormat() {}

  public static ByteString write(StateLayout layout) {
    var bytes = ByteString.newOutput();
    var out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeRawByte(VERSION);
      if (layout.root() instanceof BuiltInType type) {
        out.writeUInt32NoTag((type.ordinal() << KIND_BITS) | BUILT_IN);
      }
      for (Definition definition : layout.definitions()) {
        Kind kind = definition.kind();
        out.writeUInt32NoTag((definition.members().size() << KIND_BITS) | kind.ordinal());
        for (Member member : definition.members()) {
          writeMember(out, kind, member);
        }
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteString();
  }

  private static void writeMember(CodedOutputStream out, Kind kind, Member member)
      throws IOException {
    if (kind == Kind.NUMBERED_RECORD) {
      out.writeUInt32NoTag(member.number());
    }
    if (kind != Kind.TUPLE) {
      out.writeRawByte(member.hash() >> 8);
      out.writeRawByte(member.hash());
    }
    if (kind != Kind.ENUM) {
      int presence = member.content().presence().ordinal() << TYPE_BITS;
      switch (member.content().type()) {
        case BuiltInType type -> out.writeRawByte(presence | type.ordinal());
        case Reference(int index) -> {
          out.writeRawByte(presence | REFERENCE);
          out.writeUInt32NoTag(index);
        }
      }
    }
  }

  /**
   * Every reference of the result is valid.
   *
   * @throws IOException if the bytes are damaged or have a later format
   */
  public static StateLayout read(ByteString bytes) throws IOException {
    CodedInputStream in = bytes.newCodedInput();
    int version = readByte(in);
    if (version != VERSION) {
      throw new IOException("expected format " + VERSION + ", got: " + version);
    }
    var definitions = new ArrayList<Definition>();
    do {
      int header = in.readUInt32();
      int kind = header & ((1 << KIND_BITS) - 1);
      int rest = header >>> KIND_BITS;
      if (kind == BUILT_IN && definitions.isEmpty() && in.isAtEnd()) {
        return new StateLayout(constant(BuiltInType.values(), rest, "type"), List.of());
      }
      definitions.add(readDefinition(in, constant(Kind.values(), kind, "kind"), rest));
    } while (!in.isAtEnd());
    requireReferences(definitions);
    return new StateLayout(new Reference(0), definitions);
  }

  private static Definition readDefinition(CodedInputStream in, Kind kind, int count)
      throws IOException {
    var members = new ArrayList<Member>();
    for (int position = 1; position <= count; position++) {
      int number = kind == Kind.NUMBERED_RECORD ? in.readUInt32() : position;
      int hash = kind == Kind.TUPLE ? 0 : (readByte(in) << 8) | readByte(in);
      members.add(new Member(number, "", hash, kind == Kind.ENUM ? Content.NONE : readContent(in)));
    }
    return new Definition(kind, "", members);
  }

  private static Content readContent(CodedInputStream in) throws IOException {
    int content = readByte(in);
    int code = content & ((1 << TYPE_BITS) - 1);
    Target type =
        code == REFERENCE
            ? new Reference(in.readUInt32())
            : constant(BuiltInType.values(), code, "type");
    return new Content(constant(Presence.values(), content >> TYPE_BITS, "presence"), type);
  }

  private static int readByte(CodedInputStream in) throws IOException {
    return Byte.toUnsignedInt(in.readRawByte());
  }

  private static <T> T constant(T[] constants, int ordinal, String what) throws IOException {
    if (ordinal >= constants.length) {
      throw new IOException("expected a known " + what + ", got: " + ordinal);
    }
    return constants[ordinal];
  }

  private static void requireReferences(List<Definition> definitions) throws IOException {
    for (Definition definition : definitions) {
      for (Member member : definition.members()) {
        if (member.content().type() instanceof Reference(int index)
            && (index < 0 || index >= definitions.size())) {
          throw new IOException("expected the index of a definition, got: " + index);
        }
      }
    }
  }
}
