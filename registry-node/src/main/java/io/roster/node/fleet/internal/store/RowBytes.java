package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The bytes that a store keeps as a worker's state. A store reads only what it indexes.
 *
 * <p>Format: the mark {@code \0row}, or {@code \0del} without a state; the length of a header as a
 * varint; the header as a protobuf message, with the fields 1 to 5 in the order of this record's
 * components; the state. Any other bytes are a bare state of version 1, as in format 1. No encoded
 * state begins with a zero.
 *
 * @param dueMillis when the worker has to run by itself, since 1970; zero for never
 * @param labels distinct, each of at most 1,000 bytes and without control characters
 * @param version that of the state
 * @param layout describes the state's type; empty if that is unknown
 * @param mail remembered calls, stored messages and timers; empty if there are none
 * @param state absent if the worker is deleted, and only its mail is left
 * @param view field 6, which follows the labels: the time of its last change in milliseconds, a
 *     space, and JSON unless the derivation failed; empty without a view
 */
public record RowBytes(
    long dueMillis,
    List<String> labels,
    int version,
    ByteString layout,
    ByteString mail,
    Optional<ByteString> state,
    ByteString view) {

  public RowBytes(
      long dueMillis,
      List<String> labels,
      int version,
      ByteString layout,
      ByteString mail,
      Optional<ByteString> state) {
    this(dueMillis, labels, version, layout, mail, state, ByteString.EMPTY);
  }

  private static final ByteString LIVING = ByteString.copyFromUtf8("\0row");
  private static final ByteString DELETED = ByteString.copyFromUtf8("\0del");
  private static final int MARK_BYTES = 4;
  private static final int LENGTH_BYTES_MAX = 5;
  private static final int STREAMED_BYTES_MIN = 4 << 10;

  private static final int DUE = 1;
  private static final int LABEL = 2;
  private static final int VERSION = 3;
  private static final int LAYOUT = 4;
  private static final int MAIL = 5;
  private static final int VIEW = 6;

  /** What a store indexes of a row. */
  public record Index(long dueMillis, List<String> labels, ByteString view) {

    public static final Index NONE = new Index(0, List.of(), ByteString.EMPTY);
  }

  /** Whether the worker is deleted. Its row lasts until its mail is done. */
  public static boolean isDeleted(ByteString row) {
    return row.startsWith(DELETED);
  }

  private static boolean isBare(ByteString row) {
    return !row.startsWith(LIVING) && !isDeleted(row);
  }

  /** Reads neither the mail nor the state. A damaged row has no index, and fails when it loads. */
  public static Index indexOf(ByteString row) {
    try {
      if (hasNoIndex(row) || isBare(row)) {
        return Index.NONE;
      }
      RowBytes start = read(row, LABEL);
      return new Index(start.dueMillis, start.labels, start.view);
    } catch (IOException _) {
      return Index.NONE;
    }
  }

  /**
   * Spares most rows a parser: their header is short, and lacks the indexed fields, which come
   * first.
   */
  private static boolean hasNoIndex(ByteString row) {
    if (row.size() <= MARK_BYTES + 1 || row.byteAt(MARK_BYTES) < 0) {
      return false;
    }
    int first = WireFormat.getTagFieldNumber(row.byteAt(MARK_BYTES + 1));
    return first >= VERSION && first <= MAIL;
  }

  /** Throws {@link IllegalArgumentException} if the row is damaged. */
  public static RowBytes decode(ByteString row) {
    try {
      return isBare(row)
          ? new RowBytes(0, List.of(), 1, ByteString.EMPTY, ByteString.EMPTY, Optional.of(row))
          : read(row, Integer.MAX_VALUE);
    } catch (IOException e) {
      throw new IllegalArgumentException("its row is damaged: " + e.getMessage(), e);
    }
  }

  private static RowBytes read(ByteString row, int lastField) throws IOException {
    int end = endOfHeader(row);
    // A new row is a concatenation. Reading all of it as a stream would allocate a buffer of 4 kB.
    // A patched one has a piece for each write, and only a stream does not visit them all.
    ByteString header = row.substring(MARK_BYTES, end);
    CodedInputStream in =
        lastField < MAIL && end > STREAMED_BYTES_MIN
            ? CodedInputStream.newInstance(header.newInput())
            : header.newCodedInput();
    var _ = in.readRawVarint32();
    long dueMillis = 0;
    var labels = new ArrayList<String>(0);
    int version = 1;
    ByteString layout = ByteString.EMPTY;
    ByteString mail = ByteString.EMPTY;
    ByteString view = ByteString.EMPTY;
    for (int tag = in.readTag();
        tag != 0
            && (WireFormat.getTagFieldNumber(tag) <= lastField
                || WireFormat.getTagFieldNumber(tag) == VIEW);
        tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case DUE -> dueMillis = in.readUInt64();
        case LABEL -> labels.add(in.readStringRequireUtf8());
        case VERSION -> version = in.readUInt32();
        case LAYOUT -> layout = in.readBytes();
        case VIEW -> view = in.readBytes();
        case MAIL -> {
          int size = in.readRawVarint32();
          int start = MARK_BYTES + in.getTotalBytesRead();
          in.skipRawBytes(size);
          mail = row.substring(start, start + size);
        }
        default -> in.skipField(tag);
      }
    }
    ByteString rest = row.substring(end);
    // A worker keeps its state, and a view of the row would keep the mail after its delivery.
    var state =
        Optional.of(
                mail.size() > rest.size()
                    ? UnsafeByteOperations.unsafeWrap(rest.toByteArray())
                    : rest)
            .filter(_ -> !isDeleted(row));
    return new RowBytes(dueMillis, List.copyOf(labels), version, layout, mail, state, view);
  }

  /** Only for a row that has mail, and was encoded or decoded here. */
  public static int startOfState(ByteString row) {
    try {
      return endOfHeader(row);
    } catch (IOException e) {
      throw new UncheckedIOException("invariant: the row is whole", e);
    }
  }

  private static int endOfHeader(ByteString row) throws IOException {
    long length = 0;
    for (int i = 0; i < LENGTH_BYTES_MAX && MARK_BYTES + i < row.size(); i++) {
      byte next = row.byteAt(MARK_BYTES + i);
      length |= (next & 0x7FL) << (7 * i);
      if (next >= 0) {
        long end = MARK_BYTES + i + 1 + length;
        if (end > row.size()) {
          break;
        }
        return (int) end;
      }
    }
    throw new IOException("its header exceeds it");
  }

  /** The mark alone, which is no valid row. */
  public static ByteString markOf(ByteString row) {
    return isDeleted(row) ? DELETED : LIVING;
  }

  public ByteString encode() {
    return encodeHeader(mail.size()).concat(state.orElse(ByteString.EMPTY));
  }

  /**
   * All before the state, for mail of this size. What {@link #mail} lacks of that has to follow.
   */
  public ByteString encodeHeader(int mailBytes) {
    int length = dueMillis == 0 ? 0 : CodedOutputStream.computeUInt64Size(DUE, dueMillis);
    for (String label : labels) {
      length += CodedOutputStream.computeStringSize(LABEL, label);
    }
    length += view.isEmpty() ? 0 : CodedOutputStream.computeBytesSize(VIEW, view);
    length += version == 1 ? 0 : CodedOutputStream.computeUInt32Size(VERSION, version);
    length += layout.isEmpty() ? 0 : CodedOutputStream.computeBytesSize(LAYOUT, layout);
    length += mailBytes == 0 ? 0 : CodedOutputStream.computeUInt32Size(MAIL, mailBytes) + mailBytes;
    int missing = mailBytes - mail.size();
    var bytes =
        new byte[MARK_BYTES + CodedOutputStream.computeUInt32SizeNoTag(length) + length - missing];
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      out.writeRawBytes(state.isPresent() ? LIVING : DELETED);
      out.writeUInt32NoTag(length);
      writeHeader(out, mailBytes);
    } catch (IOException e) {
      throw new UncheckedIOException("invariant: the array has the computed size", e);
    }
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private void writeHeader(CodedOutputStream out, int mailBytes) throws IOException {
    if (dueMillis != 0) {
      out.writeUInt64(DUE, dueMillis);
    }
    for (String label : labels) {
      out.writeString(LABEL, label);
    }
    if (!view.isEmpty()) {
      out.writeBytes(VIEW, view);
    }
    if (version != 1) {
      out.writeUInt32(VERSION, version);
    }
    if (!layout.isEmpty()) {
      out.writeBytes(LAYOUT, layout);
    }
    if (mailBytes > 0) {
      out.writeTag(MAIL, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(mailBytes);
      out.writeRawBytes(mail);
    }
  }
}
