import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.Election;
import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Tests the client on Java 21, with only its own jars. It is also the module of the nodes. The
 * script .ci/examples runs it. Arguments: ADDRESSES CERTIFICATES
 */
public final class ClientSuite implements RosterModule {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final WorkerType<Integer, Send, String> ECHO =
      WorkerType.perId("echo", Echo.class, Echo::new);
  private static final Order ORDER =
      new Order(
          "Zoë",
          Instant.EPOCH,
          Optional.of(Set.of(1, 2)),
          Collections.unmodifiableMap(new TreeMap<>(Map.of("book", BigDecimal.TEN))));

  record Order(
      String customer, Instant at, Optional<Set<Integer>> codes, Map<String, BigDecimal> prices) {}

  record Send(Order order, ReplyTo<Order> reply) {}

  record Echo(WorkerContext context) implements Worker<Integer, Send> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Send send, Integer count) {
      context.publish("customers", send.order().customer());
      send.reply().reply(send.order());
      return Next.proceed(count + 1);
    }
  }

  @Override
  public void install(ModuleContext context) {
    context.worker(ECHO);
  }

  public static void main(String[] args) throws Exception {
    try (var client =
        RosterClient.builder("roster", Path.of(args[1]))
            .addresses(args[0])
            .module(new ClientSuite())
            .open()) {
      expect(true, client.awaitConnected(WAIT));
      // Some block while others work, so a wait that pins the only carrier would never end.
      var threads = Executors.newVirtualThreadPerTaskExecutor();
      var runs = new ArrayList<Future<?>>();
      for (int i = 0; i < 8; i++) {
        String id = "suite-" + i;
        runs.add(
            threads.submit(
                () -> {
                  a_call_returns_its_reply(client, id);
                  names_and_locks_have_one_owner(client, id);
                  a_watch_follows_an_announcement(client, id);
                  the_next_candidate_leads_with_a_greater_token(client, id);
                  return null;
                }));
      }
      for (Future<?> run : runs) {
        run.get(2, TimeUnit.MINUTES);
      }
      a_subscriber_gets_publications(client);
    }
    System.out.println("the client works on Java " + Runtime.version().feature());
  }

  private static void a_call_returns_its_reply(RosterClient client, String id) {
    expect(
        ORDER,
        client.worker(ECHO, id).<Order>call(reply -> new Send(ORDER, reply), WAIT).orElseThrow());
  }

  private static void a_subscriber_gets_publications(RosterClient client) throws Exception {
    var customers = new LinkedBlockingQueue<String>();
    try (var subscription = client.subscribe("customers", String.class, customers::add)) {
      // The other node may not know the subscription yet.
      Instant deadline = Instant.now().plus(WAIT);
      while (customers.isEmpty() && Instant.now().isBefore(deadline)) {
        a_call_returns_its_reply(client, "publisher");
      }
      expect(ORDER.customer(), customers.poll());
    }
  }

  private static void names_and_locks_have_one_owner(RosterClient client, String id) {
    try (Lease second = client.lease(WAIT)) {
      try (Lease first = client.lease(WAIT)) {
        expect(true, first.register(id, Map.of()));
        expect(false, second.register(id, Map.of()));
        expect(true, first.lock(id, WAIT).isPresent());
        expect(false, second.lock(id, Duration.ZERO).isPresent());
      }
      expect(true, second.lock(id, WAIT).isPresent());
    }
  }

  private static void a_watch_follows_an_announcement(RosterClient client, String id)
      throws Exception {
    String name = id + "/service";
    var ports = new LinkedBlockingQueue<String>();
    try (var watch =
        client.follow(
            name,
            names ->
                ports.add(names.get(name).map(it -> it.metadata().get("port")).orElse("none")))) {
      try (var announcement = client.announce(name, Map.of("port", "1"), WAIT)) {
        skipTo("1", ports);
        announcement.update(Map.of("port", "2"));
        skipTo("2", ports);
      }
      skipTo("none", ports);
    }
  }

  private static void the_next_candidate_leads_with_a_greater_token(RosterClient client, String id)
      throws Exception {
    var tokens = new LinkedBlockingQueue<Long>();
    Election.Leader leader =
        token -> {
          tokens.add(token);
          new CountDownLatch(1).await();
        };
    var first = client.elect(id + "/leader", Map.of(), WAIT, leader);
    long token = next(tokens);
    try (var second = client.elect(id + "/leader", Map.of(), WAIT, leader)) {
      expect(false, second.isLeader());
      first.close();
      expect(true, next(tokens) > token);
      expect(true, second.isLeader());
    }
  }

  private static void skipTo(String wanted, BlockingQueue<String> events) throws Exception {
    while (!next(events).equals(wanted)) {
      // An earlier state.
    }
  }

  private static <T> T next(BlockingQueue<T> events) throws Exception {
    return Optional.ofNullable(events.poll(WAIT.toSeconds(), TimeUnit.SECONDS)).orElseThrow();
  }

  private static void expect(Object wanted, Object got) {
    if (!wanted.equals(got)) {
      throw new AssertionError("expected " + wanted + ", got: " + got);
    }
  }
}
