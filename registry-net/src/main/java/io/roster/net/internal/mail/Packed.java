package io.roster.net.internal.mail;

import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/**
 * An encoded message with the alias of its type. Its bytes are never changed.
 *
 * @param layouts describes the types that the value was encoded with; empty if it is not checked. A
 *     node that does not know this component drops it when it writes the message again
 * @param traceparent the trace that its handler continues, or empty. Such a node drops it too
 * @param life unless it is zero, the receiver drops the message if this life of it has ended
 * @param cause the id from which its handler derives the keys of jobs
 */
@SuppressWarnings("ArrayRecordComponent") // the codec has no other type for bytes
public record Packed(
    String type,
    byte[] value,
    byte[] layouts,
    String traceparent,
    long life,
    Optional<UUID> cause) {

  /** Stands for the present life of a worker that is not deleted. */
  public static final long ANY_LIFE = -1;

  private static final byte[] UNCHECKED = {};
  private static final int CAUSE_BYTES = 16;

  public Packed(String type, byte[] value) {
    this(type, value, UNCHECKED);
  }

  public Packed(String type, byte[] value, byte[] layouts) {
    this(type, value, layouts, "", 0, Optional.empty());
  }

  public Packed withTrace(String parent) {
    return parent.equals(traceparent)
        ? this
        : new Packed(type, value, layouts, parent, life, cause);
  }

  public Packed withCause(UUID id) {
    return new Packed(type, value, layouts, traceparent, life, Optional.of(id));
  }

  public Packed onlyFor(long receiversLife) {
    return new Packed(type, value, layouts, traceparent, receiversLife, cause);
  }

  public boolean hasValueOf(Packed other) {
    return type.equals(other.type) && Arrays.equals(value, other.value);
  }

  /** Its size as it is stored. */
  public int bytes() {
    return type.length()
        + value.length
        + layouts.length
        + traceparent.length()
        + (cause.isPresent() ? CAUSE_BYTES : 0);
  }
}
