package io.roster.core.internal.carrier;

import io.roster.core.internal.jdk.Jdk;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reflective access to the JDK's scheduler hooks. Requires {@code java.lang} to be open, and Java
 * 25: on 21, a thread that waits for a monitor would block a carrier that also performs I/O.
 */
final class VirtualThreads {

  private static final @Nullable MethodHandle CARRIER = Jdk.IS_25_OR_NEWER ? find() : null;

  private VirtualThreads() {}

  private static @Nullable MethodHandle find() {
    try {
      MethodHandle found =
          MethodHandles.privateLookupIn(Thread.class, MethodHandles.lookup())
              .findStatic(
                  Thread.class, "currentCarrierThread", MethodType.methodType(Thread.class));
      var unused = builder(Runnable::run);
      return found;
    } catch (ReflectiveOperationException | RuntimeException e) {
      return null;
    }
  }

  /** Whether the other methods work. */
  static boolean canBeScheduled() {
    return CARRIER != null;
  }

  static Thread.Builder.OfVirtual builder(Executor scheduler) {
    try {
      var make =
          Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
              .getDeclaredConstructor(Executor.class);
      make.setAccessible(true);
      return (Thread.Builder.OfVirtual) make.newInstance(scheduler);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create a virtual thread builder", e);
    }
  }

  static Thread currentCarrier() {
    MethodHandle carrier = CARRIER;
    if (carrier == null) {
      throw new IllegalStateException("expected java.lang to be open");
    }
    try {
      return (Thread) carrier.invokeExact();
    } catch (Throwable e) {
      throw new IllegalStateException("expected a thread, got: " + e, e);
    }
  }
}
