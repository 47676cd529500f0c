package io.roster.core.internal.log;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A Logback appender that passes on only the lines with an exception. It uses reflection, because
 * Roster does not depend on a backend.
 */
final class LibraryExceptions implements InvocationHandler {
  private final String library;
  private final Logger target;
  private final BooleanSupplier mayLog;

  private LibraryExceptions(String library, Logger target, BooleanSupplier mayLog) {
    this.library = library;
    this.target = target;
    this.mayLog = mayLog;
  }

  /** Makes this the only appender of the library, unless that has a level. */
  static void divert(Logger library, Logger target, BooleanSupplier mayLog)
      throws ReflectiveOperationException {
    Class<?> type = library.getClass();
    Method level = type.getMethod("getLevel");
    if (level.invoke(library) != null) {
      return;
    }
    Class<?> appender = Class.forName("ch.qos.logback.core.Appender", false, type.getClassLoader());
    Object proxy =
        Proxy.newProxyInstance(
            appender.getClassLoader(),
            new Class<?>[] {appender},
            new LibraryExceptions(library.getName(), target, mayLog));
    Class<?> levels = level.getReturnType();
    type.getMethod("addAppender", appender).invoke(library, proxy);
    type.getMethod("setAdditive", boolean.class).invoke(library, false);
    type.getMethod("setLevel", levels).invoke(library, levels.getField("ERROR").get(null));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the proxy's equals would call this method again
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws ReflectiveOperationException {
    return switch (method.getName()) {
      case "doAppend" -> {
        append(arguments[0]);
        yield null;
      }
      case "getName", "toString" -> "exceptions of " + library;
      case "isStarted" -> true;
      case "hashCode" -> System.identityHashCode(proxy);
      case "equals" -> proxy == arguments[0];
      default -> null;
    };
  }

  private void append(Object event) throws ReflectiveOperationException {
    Object thrown = get(event, "getThrowableProxy");
    if (thrown != null && mayLog.getAsBoolean()) {
      target.error(
          "{}: {}", library, get(event, "getFormattedMessage"), get(thrown, "getThrowable"));
    }
  }

  private static @Nullable Object get(Object owner, String getter)
      throws ReflectiveOperationException {
    return owner.getClass().getMethod(getter).invoke(owner);
  }
}
