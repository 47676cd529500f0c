package io.roster.node.locks;

import org.jspecify.annotations.Nullable;

/**
 * The result of an attempt to acquire a lock. A failed attempt never succeeds later.
 *
 * @param <T> the lock, or the result of the action that ran under it
 */
public sealed interface LockResult<T extends @Nullable Object> {

  record Acquired<T extends @Nullable Object>(T value) implements LockResult<T> {}

  /** Others held the lock until the timeout. */
  record Busy<T extends @Nullable Object>() implements LockResult<T> {}

  /** The cluster did not decide in time, or this node is stopping or has no majority. */
  record Unavailable<T extends @Nullable Object>(String reason) implements LockResult<T> {}

  /** Returns the value, or throws {@link IllegalStateException} with the outcome. */
  default T orElseThrow() {
    if (this instanceof Acquired<T>(T value)) {
      return value;
    }
    throw new IllegalStateException("expected the lock, got: " + this);
  }
}
