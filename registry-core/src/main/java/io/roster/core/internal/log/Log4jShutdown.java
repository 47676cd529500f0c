package io.roster.core.internal.log;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * Log4j 2 stops in a shutdown hook of its own, and the JVM runs all hooks at once. Its API only
 * appends to that hook's callbacks, so this class reorders their private list.
 */
final class Log4jShutdown {
  private Log4jShutdown() {}

  /** Runs the action before Log4j stops, if that is possible. The result cancels it. */
  static Runnable precedeWith(Runnable action, ClassLoader loader) {
    try {
      Object factory =
          loader
              .loadClass("org.apache.logging.log4j.LogManager")
              .getMethod("getFactory")
              .invoke(null);
      Object registry = factory.getClass().getMethod("getShutdownCallbackRegistry").invoke(factory);
      Field field = registry.getClass().getDeclaredField("hooks");
      field.setAccessible(true);
      var hooks = (CopyOnWriteArrayList<?>) field.get(registry);
      Object added =
          registry
              .getClass()
              .getMethod("addShutdownCallback", Runnable.class)
              .invoke(registry, action);
      Predicate<Object> isAdded =
          it -> added.equals(it instanceof Reference<?> soft ? soft.get() : it);
      hooks.sort(Comparator.comparing(isAdded.negate()::test));
      return () -> hooks.removeIf(isAdded);
    } catch (ReflectiveOperationException | RuntimeException e) {
      return () -> {}; // Its hook is disabled, already running, replaced or in a closed module.
    }
  }
}
