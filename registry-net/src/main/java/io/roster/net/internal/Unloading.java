package io.roster.net.internal;

import io.netty.util.internal.PlatformDependent;
import io.roster.core.internal.log.Loggers;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Proxy;
import java.lang.runtime.ObjectMethods;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;

/**
 * Keeps Netty and the JDK from retaining the class loader of an application that has closed its
 * nodes and clients. Does nothing for classes on the JVM's class path, which are never unloaded.
 *
 * <p>Netty would keep the loader for good, so Roster turns off Netty's flight recorder events
 * unless Netty is on the JVM's class path. {@code -Dio.netty.jfr.enabled=true} keeps them.
 */
public final class Unloading {

  private static final String NETTY_JFR = "io.netty.jfr.enabled";

  private Unloading() {}

  /**
   * Turns Netty's flight recorder events off, unless the property is set: they add a listener to
   * the JVM that cannot be removed. Call it before Netty is used, which reads the property once.
   */
  public static void beforeStart() {
    if (System.getProperty(NETTY_JFR) != null || isPermanent(PlatformDependent.class)) {
      return;
    }
    System.setProperty(NETTY_JFR, "false");
    try {
      var unused = PlatformDependent.isWindows();
    } finally {
      System.clearProperty(NETTY_JFR);
    }
  }

  /**
   * The JDK softly retains the last types for which it linked a record's methods, so their loader
   * would stay until memory is short. This links them for a class of an empty loader instead.
   */
  public static void afterClose() {
    if (isPermanent(Unloading.class)) {
      return;
    }
    var empty = new URLClassLoader(new URL[0], null);
    Class<?> type =
        Proxy.newProxyInstance(
                empty, new Class<?>[] {Runnable.class}, (self, method, arguments) -> null)
            .getClass();
    MethodHandle getter = MethodHandles.empty(MethodType.methodType(type, type));
    try {
      for (String method : List.of("equals", "hashCode")) {
        var unused =
            ObjectMethods.bootstrap(
                MethodHandles.publicLookup(),
                method,
                /* type= */ MethodHandle.class,
                /* recordClass= */ type,
                "",
                getter);
      }
    } catch (Throwable e) {
      Loggers.of(Unloading.class).debug("cannot clear the JDK's record caches", e);
    }
  }

  private static boolean isPermanent(Class<?> type) {
    return ClassLoader.getSystemClassLoader().equals(type.getClassLoader());
  }
}
