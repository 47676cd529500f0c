package io.roster.bench.stress;

import io.roster.bench.BenchServer;
import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.RunsOn;
import io.roster.core.process.StartOptions;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.membership.internal.udp.GossipSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Measures delays while CPU-bound handlers occupy every core. */
final class Computing {

  private static final Duration TIMER = Duration.ofMillis(1);

  /** Ends the load before a call that it starves times out. */
  private static final Duration LONGEST = Harness.TIMEOUT.dividedBy(2);

  private Computing() {}

  static double timers(Effort effort) throws Exception {
    try (var system = Harness.system()) {
      return Delays.p99(() -> lateness(system), () -> computing(system), effort);
    }
  }

  private static long lateness(ProcessSystem system) throws InterruptedException {
    var fired = new CountDownLatch(1);
    long[] at = {0};
    long due = System.nanoTime() + TIMER.toNanos();
    var _ =
        system
            .timers()
            .after(
                TIMER,
                () -> {
                  at[0] = System.nanoTime();
                  fired.countDown();
                });
    fired.await();
    return at[0] - due;
  }

  static double platformServers(Effort effort) throws Exception {
    try (var system = Harness.system()) {
      var options = StartOptions.DEFAULT.withRunsOn(RunsOn.PLATFORM);
      var server = system.start(new BenchServer(), options);
      return Delays.p99(() -> Delays.callNanos(server), () -> computing(system), effort);
    }
  }

  static double otherProcesses(Effort effort) throws Exception {
    try (var system = Harness.system()) {
      var server = Harness.server(system);
      return Delays.worst(() -> Delays.callNanos(server), () -> computing(system), effort);
    }
  }

  /** Measures a round trip to the gossip thread. */
  static double membership(Effort effort) throws Exception {
    var settings =
        GossipSettings.of(
            new NodeId(new NodeName("bench"), 1),
            "bench",
            Keyring.insecure(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    try (var system = Harness.system();
        var membership = GossipMembership.start(settings)) {
      return Delays.p99(() -> pulseNanos(membership), () -> computing(system), effort);
    }
  }

  private static long pulseNanos(GossipMembership membership) {
    long started = System.nanoTime();
    var _ = membership.pulse();
    return System.nanoTime() - started;
  }

  /** Returns when one handler per core is running. */
  private static Delays.BackgroundLoad computing(ProcessSystem system) throws InterruptedException {
    int cores = Runtime.getRuntime().availableProcessors();
    var load = new Load(new CountDownLatch(cores), System.nanoTime() + LONGEST.toNanos());
    for (int i = 0; i < cores; i++) {
      var _ = system.start(new Computer()).cast(load);
    }
    if (!load.begun.await(LONGEST.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("expected " + cores + " handlers to compute");
    }
    return load;
  }

  private static final class Load implements Delays.BackgroundLoad {

    private final CountDownLatch begun;
    private final long deadline;
    private volatile boolean stopped;

    private Load(CountDownLatch begun, long deadline) {
      this.begun = begun;
      this.deadline = deadline;
    }

    @Override
    public boolean isRunning() {
      return !stopped && System.nanoTime() - deadline < 0;
    }

    @Override
    public void close() {
      stopped = true;
    }
  }

  private static final class Computer implements GenServer<Long, Load> {

    @Override
    public Init<Long> init(ProcessContext self) {
      return Init.ok(1L);
    }

    @Override
    public Next<Long> handle(Load load, Long seed) {
      load.begun.countDown();
      long value = seed;
      while (load.isRunning()) {
        value = value * 6364136223846793005L + 1442695040888963407L;
      }
      return Next.proceed(value);
    }
  }
}
