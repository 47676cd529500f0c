package io.roster.node.cli.internal.console;

import com.google.common.util.concurrent.Uninterruptibles;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Handles Ctrl-C and SIGTERM: the first signal stops gracefully, the second halts the JVM. A
 * shutdown hook cannot do this, because the JVM ignores signals during shutdown.
 *
 * <p>Uses {@code sun.misc.Signal} by reflection, because javac's warning cannot be suppressed.
 */
public final class StopSignals {

  public static final int FORCED = 130;

  // Static, because the handler of a signal belongs to the whole process.
  private static final AtomicBoolean HAS_GOT_CTRL_C = new AtomicBoolean();

  private StopSignals() {}

  /**
   * Makes this program die of SIGINT once it has handled one. A shell continues its script after
   * any ordinary exit, even with 130.
   */
  public static void dieOfCtrlC() {
    onCtrlC(
        () -> {
          if (!runShutdownHooks()) {
            System.exit(FORCED); // the command still runs, so only its hooks can clean up
          }
          halt();
        });
  }

  /** Runs the shutdown hooks, and exits with the code unless {@link #dieOfCtrlC} applies. */
  public static void exit(int code) {
    if (!HAS_GOT_CTRL_C.get()) {
      System.exit(code);
    }
    var _ = runShutdownHooks();
    halt();
  }

  /** Returns false unless {@code java.lang} is open, as the launchers arrange. */
  private static boolean runShutdownHooks() {
    try {
      Method shutdown = Class.forName("java.lang.Shutdown").getDeclaredMethod("shutdown");
      shutdown.setAccessible(true);
      shutdown.invoke(null);
      return true;
    } catch (ReflectiveOperationException | InaccessibleObjectException _) {
      return false;
    }
  }

  private static void halt() {
    try {
      if (HAS_GOT_CTRL_C.get()) {
        NativeSignals.dieOfInterrupt();
      }
    } finally {
      Runtime.getRuntime().halt(FORCED); // the first process of a container survives the signal
    }
  }

  private static void onCtrlC(Runnable action) {
    handle(
        "INT",
        () -> {
          HAS_GOT_CTRL_C.set(true);
          action.run();
        });
  }

  /** Runs {@code stop} on a new thread at the first signal, and {@code again} at the second. */
  public static void onStop(Runnable stop, Runnable again) {
    var count = new AtomicInteger();
    Runnable onSignal =
        () -> {
          if (count.getAndIncrement() == 0) {
            Thread.ofPlatform().name("stop").start(stop);
          } else {
            again.run();
            halt();
          }
        };
    onCtrlC(onSignal);
    handle("TERM", onSignal);
  }

  /**
   * Interrupts this thread at each signal, and at the first SIGHUP. After the second signal, it has
   * five seconds to exit.
   */
  public static void interruptOnStop() {
    Thread thread = Thread.currentThread();
    onStop(
        thread::interrupt,
        () -> {
          thread.interrupt();
          Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(5));
        });
    // A terminal that closes can send two, which must not count as a second request.
    var hasHungUp = new AtomicBoolean();
    handle(
        "HUP",
        () -> {
          if (!hasHungUp.getAndSet(true)) {
            thread.interrupt();
          }
        });
  }

  /**
   * Drops the user's signals until {@link #onOthers}, so that log rotation does not end a standby.
   * Drops SIGQUIT for good, for which the JVM allows no handler and would print its threads.
   */
  public static void dropOthers() {
    handle("USR1", () -> {});
    handle("USR2", () -> {});
    NativeSignals.dropQuit();
  }

  /** Reports the signals that are meant for a wrapped command by name, on any thread. */
  public static void onOthers(Consumer<String> action) {
    for (String name :
        List.of(
            "USR1", "USR2", "ALRM", "WINCH", "CONT", "TTIN", "TTOU", "URG", "IO", "PWR", "ABRT")) {
      handle(name, () -> action.accept(name));
    }
  }

  /** Disables Ctrl-Z. */
  public static void ignoreSuspend() {
    handle("TSTP", () -> {});
  }

  private static void handle(String name, Runnable action) {
    try {
      var signal = Class.forName("sun.misc.Signal");
      var handler = Class.forName("sun.misc.SignalHandler");
      // The JDK calls only "handle". A proxy from a method handle takes longer to create.
      var proxy =
          Proxy.newProxyInstance(
              StopSignals.class.getClassLoader(),
              new Class<?>[] {handler},
              (_, _, _) -> {
                action.run();
                return null;
              });
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
    } catch (ReflectiveOperationException e) {
      if (e instanceof InvocationTargetException broken
          && broken.getCause() instanceof IllegalArgumentException) {
        return; // This system lacks the signal, or -Xrs has disabled its handler.
      }
      throw new IllegalStateException("invariant: the JDK has sun.misc.Signal", e);
    }
  }
}
