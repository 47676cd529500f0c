package io.roster.testkit.compatibility.service;

import static com.google.common.base.Preconditions.checkState;
import static io.roster.testkit.compatibility.service.ServiceClient.patiently;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.toMap;

import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.RosterClient;
import io.roster.testkit.compatibility.subscription.LeaseHolder;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Has one client for each node compete for a lock, and register a name in each turn. For each line
 * of its input, it checks all names and tokens so far, takes one more lock for good, and prints the
 * line. It exits at the first failure. Argument: the addresses of the nodes.
 */
public final class LockLoad {
  private static final String CONTESTED = "shop/contested";
  private static final String TURNS = "shop/turns/";

  /** Later turns update earlier names, because a lease can have only 10,000. */
  private static final int NAMES_MAX = 5_000;

  private final Map<String, Map<String, String>> names = new ConcurrentHashMap<>();
  private final Map<String, OptionalLong> tokens = new HashMap<>();
  private final AtomicBoolean isHeld = new AtomicBoolean();
  private final AtomicLong lastToken = new AtomicLong();
  private final AtomicLong turns = new AtomicLong();
  private final RosterClient client;
  private final Lease keeper;
  private final Lease rival;

  private LockLoad(RosterClient client) {
    this.client = client;
    keeper = lastingLease(client);
    rival = lastingLease(client);
  }

  public static void main(String[] args) {
    orExit(
        () -> {
          var load = new LockLoad(retried(() -> RosterClient.connect(args[0])));
          List.of(args[0].split(",")).forEach(load::compete);
          var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
          for (String step = input.readLine(); step != null; step = input.readLine()) {
            load.check("shop/" + step);
            System.out.println(step);
          }
        });
  }

  private void compete(String address) {
    Lease lease = lastingLease(retried(() -> RosterClient.connect(address)));
    Runnable turn = () -> orExit(() -> inTurn(lease, this::registerName));
    var _ =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(turn, 0, 100, MILLISECONDS);
  }

  private void inTurn(Lease lease, Runnable work) {
    long token = retried(() -> lease.lock(CONTESTED, Duration.ofSeconds(10)).orElseThrow());
    checkState(isHeld.compareAndSet(false, true), "expected one holder of the lock, got: two");
    long former = lastToken.getAndSet(token);
    checkState(token > former, "expected a token above %s, got: %s", former, token);
    work.run();
    isHeld.set(false);
    retried(Executors.callable(() -> lease.unlock(CONTESTED), token));
  }

  private void registerName() {
    long turn = turns.incrementAndGet();
    String name = TURNS + turn % NAMES_MAX;
    var metadata = Map.of("turn", Long.toString(turn));
    checkState(retried(() -> keeper.register(name, metadata)), "expected %s to be free", name);
    names.put(name, metadata);
  }

  /** The rival asks first, because the keeper's own request would win back what it has lost. */
  private void check(String newLock) {
    long before = turns.get();
    patiently("ten more turns").until(() -> turns.get() >= before + 10);
    tokens.forEach(
        (lock, token) -> {
          checkState(tryLock(rival, lock).isEmpty(), "expected a holder of %s, got: none", lock);
          var found = tryLock(keeper, lock);
          checkState(found.equals(token), "expected %s for %s, got: %s", token, lock, found);
        });
    inTurn(
        rival,
        () -> patiently("all names").ignoreExceptions().until(this::listedNames, names::equals));
    tokens.put(newLock, OptionalLong.of(tryLock(keeper, newLock).orElseThrow()));
  }

  private Map<String, Map<String, String>> listedNames() {
    return client.names(TURNS).stream().collect(toMap(NameEntry::name, NameEntry::metadata));
  }

  private static OptionalLong tryLock(Lease lease, String lock) {
    return retried(() -> lease.lock(lock, Duration.ZERO));
  }

  private static Lease lastingLease(RosterClient client) {
    Lease lease = retried(() -> client.lease(LeaseHolder.TIME_TO_LIVE));
    var _ = lease.ended().thenAccept(why -> exit(new IllegalStateException("lost: " + why)));
    return lease;
  }

  /** A request can fail while its node stops, or while the voters elect a leader. */
  private static <T> T retried(Callable<T> request) {
    return patiently("a reply").pollInSameThread().ignoreExceptions().until(request, _ -> true);
  }

  private interface Work {
    void run() throws Exception;
  }

  private static void orExit(Work work) {
    try {
      work.run();
    } catch (Exception e) {
      exit(e);
    }
  }

  private static void exit(Exception failure) {
    failure.printStackTrace();
    System.exit(1);
  }
}
