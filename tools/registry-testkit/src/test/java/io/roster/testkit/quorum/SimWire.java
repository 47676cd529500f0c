package io.roster.testkit.quorum;

import io.roster.testkit.sim.Simulation;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/** One direction of a connection. Frames arrive in order. */
final class SimWire {
  private static final long MILLI = 1_000_000;
  private static final int HEADER_BYTES = 80;

  int delayMillis;

  /** Each frame also takes one to five times this. */
  long hopNanos = MILLI;

  /** With zero there is no limit, and no frame is encoded. */
  long bitsPerSecond;

  /** Counted only while there is a bandwidth. */
  long sentBytes;

  private final Simulation simulation;
  private final RandomGenerator random;
  private long idleNanos;
  private long arrivalNanos;

  SimWire(Simulation simulation, RandomGenerator random) {
    this.simulation = simulation;
    this.random = random;
  }

  void send(IntSupplier encodedBytes, Runnable deliver) {
    idleNanos = Math.max(idleNanos, simulation.nowNanos());
    if (bitsPerSecond > 0) {
      int bytes = HEADER_BYTES + encodedBytes.getAsInt();
      sentBytes += bytes;
      idleNanos += bytes * 8_000L * MILLI / bitsPerSecond;
    }
    long delay = delayMillis * MILLI + random.nextLong(hopNanos, 5 * hopNanos);
    arrivalNanos = Math.max(arrivalNanos + 1, idleNanos + delay);
    simulation.at(arrivalNanos, deliver);
  }
}
