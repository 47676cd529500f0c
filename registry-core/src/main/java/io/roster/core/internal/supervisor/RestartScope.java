package io.roster.core.internal.supervisor;

import java.util.function.Supplier;

/**
 * Tells a supervisor that its start is a restart, and so are those of its children. It uses the
 * thread, because the start passes through the user's code.
 */
public final class RestartScope {

  private static final ThreadLocal<Boolean> IS_RESTART = new ThreadLocal<>();

  private RestartScope() {}

  public static <T> T run(Supplier<T> start) {
    IS_RESTART.set(true);
    try {
      return start.get();
    } finally {
      IS_RESTART.remove();
    }
  }

  public static boolean isActive() {
    return IS_RESTART.get() != null;
  }
}
