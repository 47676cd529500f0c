package io.roster.testkit.drill.internal.sick;

import io.roster.core.server.CallResult;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import io.roster.testkit.agent.AgentEchoServer;
import io.roster.testkit.agent.AgentInput;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.drill.internal.LeaseStage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One client for each healthy node, in a JVM of their own. Requests begin on a schedule, whatever
 * became of earlier ones, so that a stall counts as often as users would meet it.
 */
public final class SickUsers {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(6);
  private static final Duration STEP = Duration.ofMillis(100);

  /** The time from the start of the fault in which requests are not judged. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** A step has seven requests, so that over 1,000 are judged. */
  private static final int STEPS_MIN = 150;

  private record User(String node, RosterClient client, Lease lease, Arrivals arrivals) {}

  private final List<User> users = new ArrayList<>();
  private final Queue<SickVerdict.Sample> samples = new ConcurrentLinkedQueue<>();

  private SickUsers() {}

  /** The arguments are the file of the client secret, and the healthy nodes' gossip addresses. */
  public static void main(String[] args) throws IOException {
    String secret = Files.readString(Path.of(args[0])).strip();
    var all = new SickUsers();
    for (int i = 1; i < args.length; i++) {
      all.connect(HostPort.parse(args[i]), secret);
    }
    AgentInput.readAll(line -> AgentLine.print("reply", line.word(0), all.perform(line)));
  }

  private Object perform(AgentLine line) {
    return switch (line.verb()) {
      case "open" -> users.size();
      case "measure" -> measure(Duration.ofMillis(line.longNumber(1))).toJson();
      case "close" -> close();
      default ->
          throw new IllegalArgumentException("expected open, measure or close, got: " + line);
    };
  }

  private void connect(HostPort gossip, String secret) {
    RosterClient client =
        LeaseStage.client(gossip, secret)
            .withoutDiscovery()
            .types(AgentEchoServer.types())
            .connect();
    String node = client.node().orElseThrow().name().value();
    var user = new User(node, client, client.lease(TTL), new Arrivals());
    var _ = user.lease().register("kept/" + node, Map.of());
    var _ = client.watch("new/", user.arrivals());
    users.add(user);
  }

  private SickVerdict.Times measure(Duration hold) {
    long steps = Math.max(STEPS_MIN, hold.dividedBy(STEP));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long dueNanos = System.nanoTime();
      for (long number = -GRACE.dividedBy(STEP); number < steps; number++) {
        var step = new Step(number);
        List.<Runnable>of(step::register, step::lock, step::list, step::call)
            .forEach(threads::execute);
        dueNanos += STEP.toNanos();
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
    }
    return SickVerdict.Times.of(List.copyOf(samples));
  }

  /** Returns the number of leases that had ended. */
  private int close() {
    var lost = users.stream().filter(user -> !user.lease().isAlive()).toList();
    lost.forEach(
        it -> System.err.println(it.node() + " lost a lease: " + it.lease().ended().join()));
    users.forEach(user -> user.client().close());
    return lost.size();
  }

  /** One request of each kind. Steps with a negative number are not judged. */
  private final class Step {
    private final long number;
    private final User user;
    private final User other;

    Step(long number) {
      this.number = number;
      user = users.get(Math.floorMod(number, users.size()));
      other = users.get(Math.floorMod(number + 1, users.size()));
    }

    void register() {
      String name = "new/" + number;
      time("register", () -> user.lease().register(name, Map.of()));
      time("watch", () -> other.arrivals().of(name).await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      time("unregister", Executors.callable(() -> user.lease().unregister(name), true));
    }

    void lock() {
      String name = "job/" + number;
      time("lock", () -> user.lease().lock(name, Duration.ZERO).isPresent());
      time("unlock", Executors.callable(() -> user.lease().unlock(name), true));
    }

    void list() {
      time("list", () -> user.client().names("kept/").size() == users.size());
    }

    void call() {
      var echo = ClientTarget.global(AgentEchoServer.nameOn(other.node()));
      time(
          "call",
          () ->
              user.client().<Long>call(echo, to -> new AgentEchoServer.Ask(number, to), TIMEOUT)
                  instanceof CallResult.Replied<Long>);
    }

    private void time(String kind, Callable<Boolean> request) {
      long begun = System.nanoTime();
      String failure;
      try {
        failure = request.call() ? "" : "the result is wrong or missing";
      } catch (Exception e) {
        failure = e.toString();
      }
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
      var sample = new SickVerdict.Sample(millis, !failure.isEmpty());
      if (sample.isLate()) {
        System.err.printf(
            "step %d on %s: %s took %d ms %s%n", number, user.node(), kind, millis, failure);
      }
      if (number >= 0) {
        samples.add(sample);
      }
    }
  }

  private static final class Arrivals implements NameWatch.Listener {
    private final Map<String, CountDownLatch> names = new ConcurrentHashMap<>();

    CountDownLatch of(String name) {
      return names.computeIfAbsent(name, _ -> new CountDownLatch(1));
    }

    @Override
    public void onSnapshot(List<NameEntry> entries) {
      entries.forEach(this::onRegistered);
    }

    @Override
    public void onRegistered(NameEntry entry) {
      of(entry.name()).countDown();
    }

    @Override
    public void onUnregistered(String name) {
      names.remove(name);
    }
  }
}
