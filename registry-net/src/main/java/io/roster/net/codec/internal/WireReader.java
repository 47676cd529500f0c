package io.roster.net.codec.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.ReplyAddresses;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads one message in protobuf wire format and enforces the limits. Not thread-safe. */
public final class WireReader {

  /** Deeper nesting could overflow the stack. */
  static final int DEPTH_MAX = 64;

  /** For all collections of a message together. A single byte can allocate an element. */
  public static final int ELEMENTS_MAX = 1_000_000;

  private final CodedInputStream in;
  private final ByteString bytes;
  private final ReplyAddresses replies;
  private int depth;
  private int elements;
  private int skipped;

  /** The heap of the objects that the {@link DecodeMeter} does not know of yet. */
  private long unmeteredBytes;

  private final Source source;
  private @Nullable Map<Integer, Object> shared;
  private @Nullable AliasCheck aliasCheck;

  /** Called for each part that has an alias, before {@code body} reads the part. */
  public interface AliasCheck {
    void accept(String alias, MessageBody body) throws CodecException;
  }

  public enum Source {
    /** Untrusted input. */
    MESSAGE,
    /** The same, but it may be from a store, so it must open as it did in release 7. */
    PACKED,
    /** A message that a node has accepted and stored. */
    STORED_MESSAGE,
    STATE
  }

  public WireReader(ByteString bytes, ReplyAddresses replies, Source source) {
    this.source = source;
    this.in = bytes.newCodedInput();
    this.bytes = bytes;
    this.replies = replies;
  }

  public CodedInputStream in() {
    return in;
  }

  /** The whole message. */
  public ByteString bytes() {
    return bytes;
  }

  /** Skips a component that the reader's class lacks. */
  void skipComponent(int tag) throws IOException {
    skipped++;
    in.skipField(tag);
  }

  /** How many components it has skipped so far. */
  public int skipped() {
    return skipped;
  }

  public ReplyAddresses replies() {
    return replies;
  }

  public boolean isLimited() {
    return source == Source.MESSAGE || source == Source.PACKED;
  }

  /** Whether it refuses keys that may differ only in a component that was skipped. */
  boolean refusesMergedKeys() {
    return source == Source.MESSAGE;
  }

  boolean isState() {
    return source == Source.STATE;
  }

  /** The first object that was read with this id. Only the parts of a state can be shared. */
  Object share(int id, Object value) {
    if (!isState()) {
      return value;
    }
    if (shared == null) {
      shared = new HashMap<>();
    }
    Object first = shared.putIfAbsent(id, value);
    return first != null && first.getClass() == value.getClass() ? first : value;
  }

  /** Starts an embedded message. Pass the result to {@link #end}. */
  public int begin() throws CodecException, IOException {
    if (++depth > DEPTH_MAX) {
      throw new CodecException(Kind.LIMIT, "expected at most " + DEPTH_MAX + " levels, got more");
    }
    int length = in.readRawVarint32();
    return in.pushLimit(length);
  }

  public void end(int start) throws CodecException, IOException {
    if (!in.isAtEnd()) {
      throw new CodecException(Kind.MALFORMED, "expected the end of a message, got more bytes");
    }
    in.popLimit(start);
    depth--;
  }

  /** The unread bytes of the innermost message. */
  public int bytesLeft() {
    int untilLimit = in.getBytesUntilLimit();
    return untilLimit >= 0 ? untilLimit : bytes.size() - in.getTotalBytesRead();
  }

  /** Those bytes, which stay unread. */
  public ByteString peek() {
    return bytes.substring(in.getTotalBytesRead(), in.getTotalBytesRead() + bytesLeft());
  }

  public void setAliasCheck(AliasCheck check) {
    aliasCheck = check;
  }

  public void onAlias(String alias, MessageBody body) throws CodecException {
    if (aliasCheck != null) {
      aliasCheck.accept(alias, body);
    }
  }

  /** Counts the estimated heap of objects that are about to be made. */
  public void countHeap(long heapBytes) throws CodecException {
    unmeteredBytes += heapBytes;
    if (unmeteredBytes >= DecodeMeter.STEP_BYTES) {
      long step = unmeteredBytes;
      unmeteredBytes = 0;
      DecodeMeter.add(step);
    }
  }

  void countElement(int heapBytes) throws CodecException {
    countHeap(heapBytes);
    if (isLimited()) {
      requireElements(++elements);
    }
  }

  static void requireElements(int count) throws CodecException {
    if (count > ELEMENTS_MAX) {
      throw new CodecException(
          Kind.LIMIT, "expected at most " + ELEMENTS_MAX + " elements, got more");
    }
  }
}
