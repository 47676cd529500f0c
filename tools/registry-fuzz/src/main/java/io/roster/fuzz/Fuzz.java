package io.roster.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a decoder on many inputs. The decoder must return a value or throw a documented exception.
 * It must not hang or allocate memory out of proportion to the input.
 *
 * <p>{@code -Dfuzz.inputs=N} sets the number of inputs, and {@code -Dfuzz.seed=S} the seed.
 *
 * <p>Inputs come from a seed, so every build runs the same ones; a coverage-guided fuzzer such as
 * Jazzer needs an agent and depends on timing. Rare branches are reached only by mutating a sample
 * that comes close, so each new message needs a sample.
 */
public final class Fuzz<T> {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final long INPUTS = Long.getLong("fuzz.inputs", 5_000);
  private static final long SEED = Long.getLong("fuzz.seed", 1);

  /** The allocation limit for an empty input. It leaves room for stack traces. */
  private static final long ALLOCATED_MIN = 512 << 10;

  private static final long ALLOCATED_PER_BYTE = 512;

  /** Longer than any pause of a busy machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Inputs inputs;
  private final Decoder<T> decoder;
  private final @Nullable Encoder<T> encoder;
  private final List<Class<?>> refusals;
  private volatile long number;

  Fuzz(
      List<byte[]> samples,
      Decoder<T> decoder,
      @Nullable Encoder<T> encoder,
      List<Class<?>> refusals) {
    this.inputs = new Inputs(SEED, samples);
    this.decoder = decoder;
    this.encoder = encoder;
    this.refusals = refusals;
  }

  @FunctionalInterface
  public interface Decoder<T> {

    T decode(byte[] input) throws Exception;
  }

  @FunctionalInterface
  public interface Encoder<T> {

    byte[] encode(T value) throws Exception;
  }

  /**
   * Fuzzes {@code decoder}.
   *
   * @param samples valid inputs to mutate
   * @param refusals the exceptions that it may throw
   * @throws AssertionError at the first failure, with the seed and the input
   */
  public static <T> void decoder(List<byte[]> samples, Decoder<T> decoder, Class<?>... refusals) {
    new Fuzz<>(samples, decoder, null, List.of(refusals)).run(TIMEOUT);
  }

  /** Like {@link #decoder}, and checks that every decoded value survives a round trip. */
  public static <T> void codec(
      List<byte[]> samples, Decoder<T> decoder, Encoder<T> encoder, Class<?>... refusals) {
    new Fuzz<>(samples, decoder, encoder, List.of(refusals)).run(TIMEOUT);
  }

  void run(Duration timeout) {
    var all = new FutureTask<>(this::runAll, null);
    var thread = Thread.ofPlatform().daemon().name("fuzz").start(all);
    long before = -1;
    long cpuBefore = 0;
    while (true) {
      try {
        all.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException e) {
        long cpu = THREADS.getThreadCpuTime(thread.threadId());
        if (number != before) {
          before = number;
          cpuBefore = cpu;
        } else if (isWaiting(thread) || cpu - cpuBefore >= timeout.toNanos() / 2) {
          throw fault(inputs.input(number), "does not return", e);
        }
      } catch (ExecutionException e) {
        throw e.getCause() instanceof AssertionError fault ? fault : new AssertionError(e);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted at input " + number + " of seed " + SEED, e);
      }
    }
  }

  /** A thread that only lacks a processor, for example at a low priority, is runnable. */
  private static boolean isWaiting(Thread thread) {
    return switch (thread.getState()) {
      case BLOCKED, WAITING, TIMED_WAITING -> true;
      case NEW, RUNNABLE, TERMINATED -> false;
    };
  }

  private void runAll() {
    for (long next = 0; next < INPUTS; next++) {
      number = next;
      byte[] input = inputs.input(next);
      long allocatedMax = ALLOCATED_MIN + ALLOCATED_PER_BYTE * input.length;
      long allocated = allocated(input);
      if (allocated > allocatedMax) {
        allocated = allocated(input); // the first run may have loaded classes
      }
      if (allocated > allocatedMax) {
        throw fault(input, "allocates more than " + allocatedMax + " bytes", null);
      }
    }
  }

  /** Decodes the input and returns the number of bytes allocated. */
  private long allocated(byte[] input) {
    byte[] given = input.clone();
    long before = THREADS.getCurrentThreadAllocatedBytes();
    T value;
    try {
      value = decoder.decode(given);
    } catch (Throwable e) {
      if (refusals.stream().anyMatch(refusal -> refusal.isInstance(e))) {
        return THREADS.getCurrentThreadAllocatedBytes() - before;
      }
      throw fault(input, "expected a value or " + refusals + ", got: " + e, e);
    }
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    if (encoder != null) {
      checkRoundTrip(input, value, encoder);
    }
    return allocated;
  }

  private void checkRoundTrip(byte[] input, T value, Encoder<T> encoder) {
    T again;
    try {
      byte[] encoded = encoder.encode(value);
      again = decoder.decode(encoded);
      if (value.equals(again) || Arrays.equals(encoded, encoder.encode(again))) {
        return;
      }
    } catch (Throwable e) {
      throw fault(input, "cannot encode and decode " + value + " again: " + e, e);
    }
    throw fault(input, "expected " + value + " after encoding it again, got: " + again, null);
  }

  private AssertionError fault(byte[] input, String what, @Nullable Throwable cause) {
    return new AssertionError(
        "%s\n  input %d of -Dfuzz.seed=%d, %d bytes: %s"
            .formatted(what, number, SEED, input.length, HexFormat.of().formatHex(input)),
        cause);
  }
}
