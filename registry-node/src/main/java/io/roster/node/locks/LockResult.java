package io.roster.node.locks;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of an attempt to take a lock. Unless it is {@link Acquired}, the caller does not get
 * the lock later either.
 *
 * @param <T> the lock, or the result of the function that ran under it
 */
public sealed interface LockResult<T extends @Nullable Object> {

  /** The caller got the lock. */
  record Acquired<T extends @Nullable Object>(T value) implements LockResult<T> {}

  /** Others held the lock for as long as the caller would wait. */
  record Busy<T extends @Nullable Object>() implements LockResult<T> {}

  /** The name store did not decide in time. */
  record Unavailable<T extends @Nullable Object>(String reason) implements LockResult<T> {}

  /** Returns the value, or throws {@link IllegalStateException} with the outcome. */
  default T orElseThrow() {
    if (this instanceof Acquired<T>(T value)) {
      return value;
    }
    throw new IllegalStateException("expected the lock, got: " + this);
  }
}
