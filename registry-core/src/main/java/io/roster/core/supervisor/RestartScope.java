package io.roster.core.supervisor;

import java.util.function.Supplier;

/**
 * Tells a supervisor that its start is a restart, and so are those of its children. It uses the
 * thread, because the start passes through the user's code.
 */
final class RestartScope {

  private static final ThreadLocal<Boolean> IS_RESTART = new ThreadLocal<>();

  private RestartScope() {}

  static <T> T run(Supplier<T> start) {
    IS_RESTART.set(true);
    try {
      return start.get();
    } finally {
      IS_RESTART.remove();
    }
  }

  static boolean isActive() {
    return IS_RESTART.get() != null;
  }
}
