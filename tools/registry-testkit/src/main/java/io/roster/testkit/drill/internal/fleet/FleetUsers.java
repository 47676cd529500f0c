package io.roster.testkit.drill.internal.fleet;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.net.client.RosterClient;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.internal.fleet.FleetSeat.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The clients of a fleet. Half of the seats are replaced in turn, and the others grow old. */
final class FleetUsers implements AutoCloseable {
  private static final int CLIENTS = 12;
  private static final int OPENING_AT_ONCE = 100;
  private static final int EXAMPLES_MAX = 5;

  /** A thousandth of the fleet is replaced each second. */
  private static final Duration TURNOVER = Duration.ofSeconds(1000);

  private final List<RosterClient> clients;
  private final List<FleetSeat> seats;
  private final Consumer<String> progress;
  private final ScheduledExecutorService churn = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService replacements = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicInteger replaced = new AtomicInteger();
  private final SetMultimap<Problem, String> problems = HashMultimap.create();
  private final LongAccumulator leastMillis =
      new LongAccumulator(Math::min, FleetSeat.TTL.toMillis());
  private volatile boolean isClosed;

  FleetUsers(IntFunction<RosterClient> connect, int leases, Consumer<String> progress) {
    this.progress = progress;
    clients = IntStream.range(0, CLIENTS).mapToObj(connect).toList();
    seats = IntStream.range(0, leases).mapToObj(i -> new FleetSeat(i, this::report)).toList();
  }

  /** Returns when all seats are taken, and goes on replacing their holders. */
  void start() {
    fill();
    Runnable replaceNext =
        () -> {
          int turn = replaced.getAndIncrement();
          replacements.execute(() -> replace(turn % Math.ceilDiv(seats.size(), 2), turn + 1));
        };
    var _ = churn.scheduleWithFixedDelay(this::sampleTimeLeft, 0, 500, TimeUnit.MILLISECONDS);
    long gap = TURNOVER.dividedBy(seats.size()).toNanos();
    var _ = churn.scheduleWithFixedDelay(replaceNext, 0, gap, TimeUnit.NANOSECONDS);
  }

  /** Gives each seat without a live lease a new holder. */
  void fill() {
    try (var opening =
        Executors.newFixedThreadPool(OPENING_AT_ONCE, Thread.ofVirtual().factory())) {
      IntStream.range(0, seats.size())
          .filter(i -> seats.get(i).isVacant())
          .forEach(i -> opening.execute(() -> replace(i, i)));
    }
  }

  private void sampleTimeLeft() {
    seats.forEach(seat -> leastMillis.accumulate(seat.remaining().toMillis()));
  }

  /** How near a lease has come to its end since the last call. */
  long takeLeastMillis() {
    return leastMillis.getThenReset();
  }

  private void replace(int seat, int client) {
    seats.get(seat).replace(clients.get(client % CLIENTS), clients.get((client + 1) % CLIENTS));
  }

  /** Waits until each lease is renewed again or has ended, which takes a time to live at most. */
  void awaitRenewals() throws InterruptedException {
    long now = System.nanoTime();
    var _ =
        Poll.everyMillis(250)
            .until(FleetSeat.TTL, () -> seats.stream().allMatch(seat -> seat.isSettledSince(now)));
  }

  /** Ends the churn, and gives the watches time to catch up. */
  FleetVerdict.Harm finish() throws InterruptedException {
    churn.close();
    replacements.close();
    var _ = Poll.everyMillis(250).until(FleetSeat.TTL.multipliedBy(2), () -> wrongWatches() == 0);
    return new FleetVerdict.Harm(
        count(Problem.LEASE_LOST),
        count(Problem.FAILED_REQUEST),
        count(Problem.STALE_TOKEN),
        count(Problem.FALSE_ABSENCE),
        wrongWatches());
  }

  private int wrongWatches() {
    return (int) seats.stream().filter(seat -> !seat.isWatchRight()).count();
  }

  int replaced() {
    return replaced.get();
  }

  synchronized int count(Problem problem) {
    return problems.get(problem).size();
  }

  private synchronized void report(Problem problem, String text) {
    if (!isClosed && problems.put(problem, text) && count(problem) <= EXAMPLES_MAX) {
      progress.accept(problem.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + text);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    churn.close();
    replacements.shutdownNow();
    clients.forEach(RosterClient::close);
  }
}
