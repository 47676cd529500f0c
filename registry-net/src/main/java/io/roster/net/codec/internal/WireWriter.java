package io.roster.net.codec.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Utf8;
import com.google.common.collect.LinkedHashMultiset;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.LossyState.Loss;
import io.roster.net.codec.internal.WireReader.Source;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes one message in protobuf wire format. Not thread-safe.
 *
 * <p>One byte is reserved for the length of an embedded message. A message of 128 bytes or more is
 * shifted when it ends. This is faster than computing all sizes in advance.
 *
 * <p>{@link CodedOutputStream} can neither go back to a length nor grow its array, so each value
 * would need its own. A record with a list of three records then takes 520 ns and allocates 1,440
 * bytes, instead of 415 ns and 496 bytes. The times are thread CPU time: medians of 15 rounds of
 * 100,000 messages after warm-up, alternating between the variants in one JVM.
 */
public final class WireWriter {

  private static final int BYTES_MAX = 1 << 28;
  private static final int VARINT_BYTES_MAX = 10;

  /** Room for the small fields that follow a large one. */
  private static final int SPARE_BYTES = 48;

  /** Is told of each part that is written with its alias. */
  public interface AliasListener {
    void accept(AliasEntry entry, Object part) throws CodecException;
  }

  private byte[] bytes = new byte[48];
  private int size;
  private int depth;
  private @Nullable ReplyTo<?> reply;
  private @Nullable List<Loss> losses;
  private int elements;
  private @Nullable AliasListener aliasListener;
  private boolean isCanonical;
  private boolean omitsAllDefaults;
  private final int bytesMax;
  private final @Nullable StateWriter state;

  /** Writes a message, within the limits of its reader. */
  public WireWriter() {
    this(BYTES_MAX, null);
  }

  WireWriter(int bytesMax, @Nullable StateWriter state) {
    this.bytesMax = Math.min(bytesMax, BYTES_MAX);
    this.state = state;
  }

  /**
   * Writes bytes to compare, which cannot be decoded. They do not depend on reply handles, on the
   * classes of collections, or on the order in sets and maps.
   *
   * @param omitsAllDefaults whether no appended component changes them while it has its default
   */
  public static WireWriter canonical(boolean omitsAllDefaults) {
    var out = new WireWriter();
    out.omitsAllDefaults = omitsAllDefaults;
    out.isCanonical = true;
    return out;
  }

  public boolean isCanonical() {
    return isCanonical;
  }

  boolean omitsAllDefaults() {
    return omitsAllDefaults;
  }

  public void setAliasListener(AliasListener listener) {
    aliasListener = listener;
  }

  public void onAlias(AliasEntry entry, Object part) throws CodecException {
    if (aliasListener != null) {
      aliasListener.accept(entry, part);
    }
  }

  /** Null unless a state is written. */
  public @Nullable StateWriter state() {
    return state;
  }

  int size() {
    return size;
  }

  int depth() {
    return depth;
  }

  /** Removes the bytes from {@code start} on, and returns them. */
  public byte[] cut(int start) {
    byte[] tail = Arrays.copyOfRange(bytes, start, size);
    size = start;
    return tail;
  }

  public void countElement() throws CodecException {
    if (state == null) {
      WireReader.requireElements(++elements);
    }
  }

  public ByteString toByteString() {
    return UnsafeByteOperations.unsafeWrap(bytes, 0, size);
  }

  public void setReply(ReplyTo<?> handle) {
    reply = handle;
  }

  /** The address of the last reply handle written. */
  public Optional<Alias> replyAlias() {
    return Optional.ofNullable(reply).map(ReplyTo::alias);
  }

  /** Notes behaviour of a collection that the bytes lack. */
  void onLoss(Loss loss) {
    if (state != null) {
      state.onLoss(loss);
    } else {
      losses = losses == null ? new ArrayList<>() : losses;
      losses.add(loss);
    }
  }

  /** Throws if the written message has a loss that decoding it does not rebuild. */
  void checkLosses(MessageBody body) throws CodecException {
    if (losses == null) {
      return;
    }
    var lost = LinkedHashMultiset.create(losses);
    var again = new WireWriter();
    try {
      var in =
          new WireReader(toByteString(), alias -> requireNonNull(reply), Source.STORED_MESSAGE);
      body.writeBody(again, body.readBody(in));
    } catch (CodecException | IOException e) {
      CodecException refusal = losses.getFirst().refusal();
      refusal.addSuppressed(e);
      throw refusal;
    }
    requireNonNullElse(again.losses, List.<Loss>of()).forEach(lost::remove);
    if (!lost.isEmpty()) {
      throw lost.iterator().next().refusal();
    }
  }

  public void tag(int number, int wireType) throws CodecException {
    varint(((long) number << 3) | wireType);
  }

  public void varint(long value) throws CodecException {
    ensure(VARINT_BYTES_MAX);
    size = putVarint(size, value);
  }

  private int putVarint(int at, long value) {
    int next = at;
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      bytes[next++] = (byte) ((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    bytes[next++] = (byte) rest;
    return next;
  }

  void fixed32(int value) throws CodecException {
    ensure(4);
    for (int shift = 0; shift < 32; shift += 8) {
      bytes[size++] = (byte) (value >>> shift);
    }
  }

  public void fixed64(long value) throws CodecException {
    ensure(8);
    for (int shift = 0; shift < 64; shift += 8) {
      bytes[size++] = (byte) (value >>> shift);
    }
  }

  public void bytes(byte[] value) throws CodecException {
    varint(value.length);
    ensure(value.length);
    System.arraycopy(value, 0, bytes, size, value.length);
    size += value.length;
  }

  /** Writes bytes without a length prefix. */
  public void raw(ByteString value) throws CodecException {
    ensure(value.size());
    value.copyTo(bytes, size);
    size += value.size();
  }

  @SuppressWarnings("deprecation") // that getBytes is right for ASCII, and copies in bulk
  public void string(String value) throws CodecException {
    int length;
    try {
      length = Utf8.encodedLength(value);
    } catch (IllegalArgumentException e) {
      throw new CodecException(Kind.NOT_ENCODABLE, "the string contains a lone surrogate", e);
    }
    varint(length);
    ensure(length);
    if (length == value.length()) {
      value.getBytes(0, length, bytes, size);
    } else {
      System.arraycopy(value.getBytes(StandardCharsets.UTF_8), 0, bytes, size, length);
    }
    size += length;
  }

  /** Starts an embedded message. Pass the result to {@link #end}. */
  public int begin() throws CodecException {
    if (++depth > WireReader.DEPTH_MAX) {
      throw new CodecException(
          Kind.LIMIT, "expected at most " + WireReader.DEPTH_MAX + " levels, got more");
    }
    ensure(1);
    return size++;
  }

  public void end(int start) throws CodecException {
    depth--;
    int buffered = size - start - 1;
    int length = state == null ? buffered : buffered + state.partBytesAfter(start);
    int lengthBytes = CodedOutputStream.computeUInt32SizeNoTag(length);
    if (lengthBytes > 1) {
      ensure(lengthBytes - 1);
      System.arraycopy(bytes, start + 1, bytes, start + lengthBytes, buffered);
      size += lengthBytes - 1;
      if (state != null) {
        state.shiftPartsAfter(start, lengthBytes - 1);
      }
    }
    putVarint(start, length);
  }

  private void ensure(int more) throws CodecException {
    if (bytes.length - size >= more) {
      return;
    }
    requireRoom(more - VARINT_BYTES_MAX); // a varint may take less than it reserves
    long wanted = Math.max((long) size + more, bytes.length * 2L);
    bytes = Arrays.copyOf(bytes, (int) Math.min(bytesMax, wanted) + SPARE_BYTES);
  }

  /** Throws if {@code more} bytes would exceed the limit. */
  public void requireRoom(long more) throws CodecException {
    if (size + more + (state == null ? 0 : state.partBytes()) > bytesMax) {
      throw new CodecException(
          Kind.LIMIT,
          "expected a %s of at most %d bytes, got more"
              .formatted(state == null ? "message" : "state", bytesMax));
    }
  }
}
