package io.roster.core.internal.hook;

import io.roster.core.process.SendResult;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a message of the wrong type reaches the default {@code handleSignal}. The
 * result of that method does not tell: an override may pass a call on, and still report it as
 * unhandled.
 */
public final class Strays {

  private static final ThreadLocal<@Nullable Runnable> ON_DEFAULT = new ThreadLocal<>();

  private Strays() {}

  /** Runs {@code handleSignal}, and within it {@code onDefault} if the default is reached. */
  public static <N> N handle(Callable<N> handleSignal, Runnable onDefault) throws Exception {
    ON_DEFAULT.set(onDefault);
    try {
      return handleSignal.call();
    } finally {
      ON_DEFAULT.remove();
    }
  }

  public static void onDefault() {
    Runnable action = ON_DEFAULT.get();
    if (action != null) {
      action.run();
    }
  }

  public static SendResult refusal(Class<?> expected, Object message) {
    return new SendResult.NotEncodable(
        "expected a message of type %s, got: %s"
            .formatted(expected.getTypeName(), message.getClass().getTypeName()));
  }
}
