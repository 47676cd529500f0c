package io.roster.core.internal.carrier;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.support.LocalNode;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs on Roster's carriers or the JDK's, as the JVM's flags say. */
@Timeout(60)
@DisabledOnOs(OS.WINDOWS)
class BlockedCarriersTest {

  /** Several times the limit for carriers that compute. */
  private static final int THREADS = 24 * Runtime.getRuntime().availableProcessors();

  private static final FunctionDescriptor TRANSFER =
      FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);

  @Test
  void threads_that_block_in_native_code_leave_a_carrier_for_others() throws Throwable {
    MethodHandle read = function("read", TRANSFER);
    MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    var pipe = Arena.ofAuto().allocate(JAVA_INT, 2);
    assertThat(function("pipe", FunctionDescriptor.of(JAVA_INT, ADDRESS)).invoke(pipe))
        .isEqualTo(0);
    var began = new AtomicInteger();
    var other = new CountDownLatch(1);
    var threads = new ArrayList<Thread>();

    try (var _ = Carriers.hold()) {
      try {
        for (int i = 0; i < THREADS; i++) {
          threads.add(Carriers.threads().start(() -> read(read, pipe.get(JAVA_INT, 0), began)));
        }
        LocalNode.eventually("all have a carrier", () -> began.get() == THREADS);
        Carriers.threads().start(other::countDown);

        LocalNode.eventually("another thread has run", () -> other.getCount() == 0);
      } finally {
        var _ = close.invoke(pipe.getAtIndex(JAVA_INT, 1));
        for (Thread thread : threads) {
          thread.join();
        }
        var _ = close.invoke(pipe.getAtIndex(JAVA_INT, 0));
      }
    }
  }

  private static void read(MethodHandle read, int file, AtomicInteger began) {
    began.incrementAndGet();
    try {
      var _ = read.invoke(file, Arena.ofAuto().allocate(1), 1L);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot read the pipe", e);
    }
  }

  @SuppressWarnings("restricted") // the tests run with native access
  private static MethodHandle function(String name, FunctionDescriptor descriptor) {
    var linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }
}
