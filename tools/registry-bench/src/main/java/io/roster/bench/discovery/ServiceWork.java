package io.roster.bench.discovery;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.util.concurrent.Futures;
import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.bench.discovery.ServiceClient.Owner;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Polling;
import io.roster.bench.load.Requests;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A JVM with twelve clients of one registry, and the rounds that they run. Times are in ms. */
public final class ServiceWork {
  private static final int CLIENTS = 12;
  private static final int INSTANCES = 10;
  private static final int WATCHES = 1_000;
  private static final int IN_FLIGHT = 1_000;
  private static final int LEASE_NAMES_MAX = 5_000;
  private static final String WATCHED = "watched/";

  private final List<ServiceClient> clients;
  private final Owner owner;
  private final Audience audience = new Audience(WATCHES);

  /** Both registries open equally many watches at once, although only one's call blocks. */
  private final ExecutorService openers =
      Executors.newFixedThreadPool(4 * CLIENTS, Thread.ofVirtual().factory());

  private List<Runnable> watches = List.of();
  private int services;
  private int announced;

  private ServiceWork(List<ServiceClient> clients) {
    this.clients = clients;
    owner = client(0).lease();
  }

  /** Arguments: {@code roster} or {@code etcd}, and the addresses of the servers. */
  public static void main(String[] arguments) throws IOException {
    var servers = new ArrayList<>(List.of(arguments).subList(1, arguments.length));
    var clients = new ArrayList<ServiceClient>();
    while (clients.size() < CLIENTS) {
      clients.add(
          arguments[0].equals("etcd")
              ? new EtcdServices(servers)
              : RosterServices.connect(servers.getFirst()));
      Collections.rotate(servers, -1);
    }
    new ServiceWork(clients).serve();
  }

  private void serve() throws IOException {
    var requests = new Requests();
    requests.on("fill", names -> fill(Integer.parseInt(names)));
    requests.on("single", time -> median(time, this::registerAndUnregister));
    requests.on("pairs", time -> NameRounds.single(Duration.parse(time), this::pair));
    requests.on(
        "many",
        time -> {
          double rate = many(Duration.parse(time));
          // These registrations queue behind the releases, which would delay the next round.
          var _ = many(Duration.ZERO);
          client(0).compact();
          return rate;
        });
    requests.on("list", time -> median(time, this::list));
    requests.on("open", _ -> open(WATCHES, i -> client(i).watch(service(i % services), _ -> {})));
    requests.on("gather", _ -> open(WATCHES, i -> client(i).watch(WATCHED, audience.listener())));
    requests.on(
        "others",
        count -> open(Integer.parseInt(count), i -> client(0).watch("other/" + i + "/", _ -> {})));
    requests.on("reach", this::reach);
    requests.on("bulk", _ -> bulk());
    requests.on("crowd", _ -> crowd());
    requests.on("kill", pid -> kill(ProcessHandle.of(Long.parseLong(pid)).orElseThrow()));
    requests.on("lost", _ -> lost());
    new FleetWork(clients).addTo(requests);
    requests.serve("");
  }

  private ServiceClient client(int number) {
    return clients.get(number % CLIENTS);
  }

  private static String service(int number) {
    return "services/" + (1_000_000 + number) + "/";
  }

  private double fill(int names) throws InterruptedException {
    services = names / INSTANCES;
    return registerAll(leases(names), names, i -> service(i / INSTANCES) + i % INSTANCES);
  }

  /** Adds a fifth to the names, removes them again, and returns the rate of adding. */
  private double bulk() throws Exception {
    int names = services * INSTANCES / 5;
    List<Owner> owners = leases(names);
    double rate = registerAll(owners, names, i -> NameRounds.name("bulk/", i));
    owners.forEach(Owner::end);
    for (ServiceClient client : clients) {
      var _ = Polling.await("the end of the leases", () -> client.list("bulk/") == 0);
    }
    // These queue behind the releases, which would delay the next round.
    List<Owner> last = leases(IN_FLIGHT);
    var _ = registerAll(last, IN_FLIGHT, i -> NameRounds.name("last/", i));
    last.forEach(Owner::end);
    return rate;
  }

  private List<Owner> leases(int names) {
    int count = CLIENTS * Math.ceilDiv(names, CLIENTS * LEASE_NAMES_MAX);
    return IntStream.range(0, count).mapToObj(i -> client(i).lease()).toList();
  }

  private static double registerAll(List<Owner> owners, int count, IntFunction<String> name)
      throws InterruptedException {
    var slots = new Semaphore(IN_FLIGHT);
    var granted = new AtomicInteger();
    long begun = System.nanoTime();
    for (int i = 0; i < count; i++) {
      slots.acquire();
      var _ =
          owners
              .get(i % owners.size())
              .register(name.apply(i))
              .thenAccept(isGranted -> granted.addAndGet(isGranted ? 1 : 0))
              .whenComplete((_, _) -> slots.release());
    }
    slots.acquire(IN_FLIGHT);
    checkState(granted.get() == count, "expected %s registrations, got: %s", count, granted);
    return count / Harness.secondsSince(begun);
  }

  private double many(Duration time) throws InterruptedException {
    List<Owner> owners = clients.stream().map(ServiceClient::lease).toList();
    try {
      return NameRounds.many(
          time, (caller, name) -> owners.get(caller % CLIENTS).register(name).join());
    } finally {
      owners.forEach(Owner::end);
    }
  }

  private void registerAndUnregister() {
    var _ = pair("single");
  }

  /** Returns true, or throws. */
  private boolean pair(String name) {
    register(name);
    owner.unregister(name);
    return true;
  }

  private void register(String name) {
    var _ = NameRounds.require(owner.register(name).join(), name);
  }

  private void list() {
    int found = client(1).list(service(ThreadLocalRandom.current().nextInt(services)));
    checkState(found == INSTANCES, "expected %s names, got: %s", INSTANCES, found);
  }

  /** Replaces the open watches, and returns the time of opening. */
  private double open(int count, IntFunction<CompletableFuture<Runnable>> watch) {
    closeWatches();
    long begun = System.nanoTime();
    watches = startOpening(count, watch).stream().map(Futures::getUnchecked).toList();
    return millisSince(begun);
  }

  private List<Future<Runnable>> startOpening(
      int count, IntFunction<CompletableFuture<Runnable>> watch) {
    return IntStream.range(0, count)
        .mapToObj(i -> openers.submit(() -> watch.apply(i).join()))
        .toList();
  }

  private void closeWatches() {
    watches.forEach(Runnable::run);
    watches = List.of();
    clients.forEach(client -> client.list("none/")); // waits behind the closing
  }

  /** Its names end with the round, so that a faster system does not get larger snapshots. */
  private double reach(String time) throws Exception {
    Owner brief = client(0).lease();
    double millis =
        median(
            time,
            () -> {
              String name = expectNext();
              var _ = NameRounds.require(brief.register(name).join(), name);
              audience.await();
            });
    closeWatches();
    brief.end();
    client(0).compact();
    return millis;
  }

  private String expectNext() {
    String name = WATCHED + ++announced;
    audience.expect(name);
    return name;
  }

  /**
   * Many watches read a hundredth of the names together, 48 at a time, as after a reconnect.
   * Returns the longest registration and release meanwhile. The watches stay open.
   */
  private double crowd() throws Exception {
    for (int i = 0; i < services * INSTANCES / 100; i++) {
      register(expectNext());
    }
    double longest = 0;
    var opening = startOpening(WATCHES, i -> client(i).watch(WATCHED, audience.listener()));
    do {
      long begun = System.nanoTime();
      registerAndUnregister();
      longest = Math.max(longest, millisSince(begun));
    } while (!opening.stream().allMatch(Future::isDone));
    watches = opening.stream().map(Futures::getUnchecked).toList();
    audience.await();
    return longest;
  }

  private double kill(ProcessHandle server) throws Exception {
    String name = expectNext();
    long begun = System.nanoTime();
    server.destroyForcibly();
    // A request to a dead leader of etcd would wait for seconds. A repeat may find the name taken.
    var _ =
        Polling.await(
            "a registration",
            () ->
                owner
                    .register(name)
                    .orTimeout(250, TimeUnit.MILLISECONDS)
                    .handle((_, failure) -> failure == null)
                    .join());
    audience.await();
    return millisSince(begun);
  }

  private int lost() {
    return IntStream.range(0, services).map(i -> INSTANCES - client(0).list(service(i))).sum();
  }

  private static double median(String time, Effort.Body step) throws Exception {
    long end = System.nanoTime() + Duration.parse(time).toNanos();
    var millis = new ArrayList<Double>();
    do {
      long begun = System.nanoTime();
      step.run();
      millis.add(millisSince(begun));
    } while (System.nanoTime() - end < 0);
    return new Rounds(millis).median();
  }

  private static double millisSince(long nanos) {
    return 1_000 * Harness.secondsSince(nanos);
  }
}
