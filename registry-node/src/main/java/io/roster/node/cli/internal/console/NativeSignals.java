package io.roster.node.cli.internal.console;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;

/** What {@code sun.misc.Signal} refuses to do, through the C library. */
final class NativeSignals {
  private static final int SIGINT = 2;
  private static final int SIGQUIT = 3;
  private static final MemorySegment SIG_DFL = MemorySegment.NULL;

  private NativeSignals() {}

  static void dieOfInterrupt() {
    setHandler(SIGINT, SIG_DFL);
    call("raise", FunctionDescriptor.of(JAVA_INT, JAVA_INT), SIGINT);
  }

  /** The handler is a function without effect, because children would inherit SIG_IGN. */
  static void dropQuit() {
    setHandler(SIGQUIT, function("getpid"));
  }

  private static void setHandler(int signal, MemorySegment handler) {
    call("signal", FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS), signal, handler);
  }

  @SuppressWarnings("restricted") // the launchers enable native access
  private static void call(String name, FunctionDescriptor type, Object... arguments) {
    try {
      var _ =
          Linker.nativeLinker().downcallHandle(function(name), type).invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + name + " of the C library", e);
    }
  }

  private static MemorySegment function(String name) {
    return Linker.nativeLinker().defaultLookup().findOrThrow(name);
  }
}
