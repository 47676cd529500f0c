package io.roster.bench.discovery;

import static com.google.common.base.Preconditions.checkState;

import io.roster.bench.Harness;
import io.roster.bench.discovery.ServiceClient.Owner;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Requests;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The work of many programs that each have their own lease, and share a few clients. */
final class FleetWork {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
  private static final String PREFIX = "fleet/";
  private static final int OPENERS = 48;

  private final List<ServiceClient> clients;
  private final LongAdder handOvers = new LongAdder();
  private final AtomicReference<@Nullable Owner> holder = new AtomicReference<>();
  private volatile @Nullable Throwable failure;

  FleetWork(List<ServiceClient> clients) {
    this.clients = clients;
  }

  void addTo(Requests requests) {
    requests.act("settle", count -> settle(Integer.parseInt(count)));
    requests.on("settled", _ -> clients.getFirst().list(PREFIX));
    requests.act("queue", count -> queue(Integer.parseInt(count)));
    requests.on("hand-overs", time -> handOverRate(Duration.parse(time)));
  }

  private Owner lease(int program) {
    return clients.get(program % clients.size()).lease(TIME_TO_LIVE);
  }

  /** Each program registers a name, and then only renews its lease. */
  private void settle(int programs) throws InterruptedException {
    Harness.runThreads(
        OPENERS,
        opener -> {
          for (int i = opener; i < programs; i += OPENERS) {
            String name = NameRounds.name(PREFIX, i);
            var _ = NameRounds.require(lease(i).register(name).join(), name);
          }
        });
  }

  /** Each program takes and releases the same lock until the JVM exits. */
  private void queue(int programs) {
    var threads = Thread.ofVirtual().uncaughtExceptionHandler((_, e) -> failure = e);
    for (Owner owner : IntStream.range(0, programs).mapToObj(this::lease).toList()) {
      threads.start(() -> takeTurns(owner));
    }
  }

  private void takeTurns(Owner owner) {
    while (failure == null) {
      Runnable release = owner.lock("lock");
      if (!owner.equals(holder.getAndSet(owner))) {
        handOvers.increment();
      }
      release.run();
    }
  }

  private double handOverRate(Duration time) throws InterruptedException {
    long before = handOvers.sum();
    long begun = System.nanoTime();
    Thread.sleep(time);
    checkState(failure == null, "a waiter has failed: %s", failure);
    return (handOvers.sum() - before) / Harness.secondsSince(begun);
  }
}
