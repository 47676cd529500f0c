package io.roster.testkit.bank;

import static com.google.common.collect.Comparators.min;
import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The threads of a client that make transfers. Each transfer is one call, whatever its result. */
final class Tellers {
  /** Longer than any fault. */
  static final Duration CALL_TIMEOUT = Duration.ofMinutes(3);

  private static final int COUNT = 12;
  private static final Duration PAUSE = Duration.ofMillis(70);

  /** Slow replies lengthen the pause, so that a starting node gets processor time. */
  private static final int PAUSE_PER_WAIT = 8;

  private static final Duration PAUSE_MAX = Duration.ofSeconds(3);
  private static final int CENTS_MAX = 1_000;

  private final Workers workers;
  private final String client;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLongArray lastNumbers = new AtomicLongArray(BankPlan.ACCOUNTS);
  private final AtomicLongArray repliesOfTeller = new AtomicLongArray(COUNT);
  private final Map<Integer, TransferResults> results = new ConcurrentHashMap<>();
  private volatile boolean isFinishing;

  Tellers(Workers workers, String client) {
    this.workers = workers;
    this.client = client;
  }

  void start(long seed) {
    var random = new SplittableRandom(seed);
    for (int i = 0; i < COUNT; i++) {
      int teller = i;
      var own = random.split();
      threads.add(Thread.ofVirtual().start(() -> work(teller, own)));
    }
  }

  private void work(int teller, SplittableRandom random) {
    while (!isFinishing) {
      var wait = Stopwatch.createStarted();
      if (transfer(random) instanceof CallResult.Replied) {
        repliesOfTeller.incrementAndGet(teller);
      }
      sleepUninterruptibly(min(PAUSE_MAX, PAUSE.plus(wait.elapsed().multipliedBy(PAUSE_PER_WAIT))));
    }
  }

  private CallResult<Long> transfer(SplittableRandom random) {
    int payer = random.nextInt(random.nextBoolean() ? BankPlan.BUSY : BankPlan.FIRST_DORMANT);
    int payee = BankPlan.payee(payer, random.nextInt(BankPlan.PAYEES));
    long cents = 1L + random.nextInt(CENTS_MAX);
    long number = lastNumbers.incrementAndGet(payer);
    Function<ReplyTo<Long>, BankAccount.Message> request =
        reply -> new BankAccount.Transfer(client, number, payee, cents, reply);
    var account = workers.worker(BankAccount.TYPE, String.valueOf(payer));
    CallResult<Long> result =
        random.nextBoolean()
            ? account.call(request, CALL_TIMEOUT)
            : account.callAsync(request, CALL_TIMEOUT).join();
    if (result instanceof CallResult.Failed<Long>(var failure) && !failure.certainlyNotRun()) {
      System.err.printf("transfer %d from account %d: %s%n", number, payer, failure);
    }
    results.compute(
        payer,
        (_, before) ->
            requireNonNullElse(before, TransferResults.none(client, payer)).with(number, result));
    return result;
  }

  /** How many transfers of each teller were acknowledged. */
  List<Long> replies() {
    return IntStream.range(0, COUNT).mapToObj(repliesOfTeller::get).toList();
  }

  /** Waits for the pending transfers. */
  List<TransferResults> finish() {
    isFinishing = true;
    threads.forEach(Uninterruptibles::joinUninterruptibly);
    return List.copyOf(results.values());
  }
}
