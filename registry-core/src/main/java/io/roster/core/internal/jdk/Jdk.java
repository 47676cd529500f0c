package io.roster.core.internal.jdk;

import io.roster.core.internal.log.Loggers;
import java.util.Optional;

/**
 * What Roster uses of Java 25, with substitutes for older versions. Thread-safe.
 *
 * <p>{@code Jdk25}, in {@code src/main/java25}, is loaded by name. A multi-release jar would not
 * work from a folder of classes, and shading drops its manifest.
 */
public interface Jdk {

  /** Whether this JVM is new enough for a node. */
  boolean IS_25_OR_NEWER = Runtime.version().feature() >= 25;

  Jdk CURRENT = choose();

  /** A variable that a thread binds while it runs some code. */
  interface Scoped<T> {

    T get();

    void runWith(T value, Runnable code);
  }

  /** The JDK's scheduler of virtual threads. */
  interface Scheduler {

    int parallelism();

    void setParallelism(int carriers);

    /** Whether a carrier is free and no thread is queued. May err, but misses no queued thread. */
    boolean hasFreeCarrier();
  }

  <T> Scoped<T> scoped(T unbound);

  /** Empty if the JDK gives no control over it. */
  Optional<Scheduler> scheduler();

  /** Whether a record's constructor with this descriptor is known to only assign its parameters. */
  boolean onlyAssigns(byte[] classFile, String descriptor);

  private static Jdk choose() {
    if (IS_25_OR_NEWER) {
      try {
        return Class.forName(Jdk.class.getPackageName() + ".Jdk25")
            .asSubclass(Jdk.class)
            .getDeclaredConstructor()
            .newInstance();
      } catch (ReflectiveOperationException e) {
        // A tool that minimizes jars sees no use of the class.
        Loggers.of(Jdk.class).warn("using the slower code for Java 21: {}", e.toString());
      }
    }
    return new Jdk21();
  }
}
