package io.roster.core.process;

/** An exception that adds a typed detail to the {@code Crashed} exit reason. */
@FunctionalInterface
public interface CrashDetail {

  /** An immutable value. Other nodes receive it if both nodes register its type as a message. */
  Object detail();
}
