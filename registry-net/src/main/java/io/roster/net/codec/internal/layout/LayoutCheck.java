package io.roster.net.codec.internal.layout;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.MessageBody;
import java.io.IOException;

/** The layout of one type, and the other layouts that it has accepted. Thread-safe. */
public final class LayoutCheck {

  public static final int ACCEPTED_MAX = 64;

  private final String where;
  private final String remedy;
  private final MessageBody body;
  private final StateLayout layout;
  private final boolean hasObjects;
  private final ByteString bytes;
  private final Cache<ByteString, Boolean> accepted =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(ACCEPTED_MAX).build();

  public LayoutCheck(String where, MessageBody body) {
    this(where, body, "convert the state with withVersion and withMigration");
  }

  /** {@code remedy} ends the advice in a refusal. */
  LayoutCheck(String where, MessageBody body, String remedy) {
    this.remedy = remedy;
    this.where = where;
    layout = LayoutBuilder.layoutOf(body);
    bytes = LayoutFormat.write(layout.guarded());
    this.body = body;
    hasObjects = layout.root() == BuiltInType.OBJECT || layout.hasType(BuiltInType.OBJECT::equals);
  }

  MessageBody body() {
    return body;
  }

  StateLayout layout() {
    return layout;
  }

  /** Whether a state with the stored layout cannot have a component that this type lacks. */
  boolean coversAllOf(ByteString stored) {
    return !hasObjects && stored.equals(bytes);
  }

  /** What is stored with a state. */
  public ByteString bytes() {
    return bytes;
  }

  public void requireReadable(ByteString stored) throws CodecException {
    if (stored.equals(bytes) || remembers(stored)) {
      return;
    }
    try {
      LayoutComparison.requireReadable(where, LayoutFormat.read(stored), layout, remedy);
    } catch (IOException e) {
      throw new CodecException(
          Kind.MALFORMED,
          where + ": the stored layout is damaged or from a later release: " + e.getMessage(),
          e);
    }
    // A copy, because a substring would keep the whole row in memory.
    accepted.put(ByteString.copyFrom(stored.asReadOnlyByteBuffer()), true);
  }

  public boolean remembers(ByteString stored) {
    return accepted.getIfPresent(stored) != null;
  }
}
