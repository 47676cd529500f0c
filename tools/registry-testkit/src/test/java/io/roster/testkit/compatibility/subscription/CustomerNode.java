package io.roster.testkit.compatibility.subscription;

import static io.roster.testkit.compatibility.subscription.Customer.ask;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.program.NameSurvey;
import io.roster.testkit.compatibility.subscription.Customer.Charge;
import io.roster.testkit.compatibility.subscription.Customer.Daily;
import io.roster.testkit.compatibility.subscription.Customer.Message;
import io.roster.testkit.compatibility.subscription.Customer.Pay;
import io.roster.testkit.compatibility.subscription.Customer.Refund;
import io.roster.testkit.compatibility.subscription.Customer.Subscribe;
import io.roster.worker.WorkerRef;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Starts a node on a store, takes some steps, and leaves. Arguments: the URL of the store, and any
 * of {@code write}, {@code export}, {@code import} and {@code read}.
 */
public record CustomerNode(RosterNode node, AdminPort admin, String store)
    implements AutoCloseable {

  private static final String IN_VIEW =
      "SELECT coalesce(sum(CAST(state ->> 'paid' AS bigint)), -1) FROM roster_states"
          + " WHERE type = 'customer' AND id = 'keys' AND changed_at IS NOT NULL";

  static CustomerNode start(NodeOptions options, String store) throws Exception {
    var node =
        RosterNode.start(
            options.port(0).withPreset(Preset.LAN).withStore(store), new Customer.Types());
    var admin = new AdminPort("127.0.0.1:" + node.adminAddress().getPort());
    admin.json("GET /health/ready", "");
    return new CustomerNode(node, admin, store);
  }

  public static void main(String[] args) throws Exception {
    var steps = List.of(args).subList(1, args.length);
    List<String> roles = steps.contains("read") ? List.of("refunds") : List.of();
    try (var shop = start(NodeOptions.loopback("a").withRoles(roles), args[0])) {
      for (var step : steps) {
        switch (step) {
          case "write" -> shop.write();
          case "read" -> shop.read();
          default -> shop.roster(step + " customers.roster");
        }
      }
    }
    if (steps.contains("write")) {
      print("has patches", number(args[0], "SELECT count(*) FROM roster_patches") > 0);
    }
  }

  private void write() {
    System.setProperty(Customer.CLOSED, "true");
    payWithKeys();
    ask(customer("leap"), new Subscribe("0 9 29 2 *", "Asia/Tokyo"));
    ask(customer("daily"), new Daily(Instant.parse("2999-01-01T00:00:00Z")));
    ask(customer("ticks"), new Subscribe("* * * * * *", "UTC"));
    ask(customer("refund"), new Refund(20));
    ask(customer("charge"), new Charge(100));
    // The second attempt begins after the first failure is stored.
    await("two attempts").atMost(Customer.DEADLINE).until(() -> Customer.FAILED_CHARGES.get() > 1);
  }

  private void read() throws SQLException {
    print("view", awaitInView(paid -> paid >= 0));
    print("state", ask(customer("keys"), new Pay(0)));
    payWithKeys();
    print("keys", ask(customer("keys"), new Pay(1)));
    print("view after a write", number(store, IN_VIEW));
    print("calendar timer", timer("leap", "cron", "zone", "latestOnly"));
    print("latest only", timer("daily", "dueMs", "periodMs", "latestOnly"));
    long ticks = ask(customer("ticks"), new Pay(0));
    awaitPaid("ticks", paid -> paid >= ticks + 2);
    print("failed job", awaitPaid("charge", paid -> paid != 0));
    print("waiting job", awaitPaid("refund", paid -> paid != 0));
  }

  /** These are too many keys to stay in a row, so they become patches. */
  private void payWithKeys() {
    for (int i = 0; i < 100; i++) {
      ask(customer("keys").withKey("key" + i), new Pay(1));
    }
  }

  private long awaitPaid(String id, LongPredicate condition) {
    return await(id)
        .atMost(Customer.DEADLINE)
        .until(() -> ask(customer(id), new Pay(0)), condition::test);
  }

  private long awaitInView(LongPredicate condition) {
    return await("the view")
        .atMost(Customer.DEADLINE)
        .until(() -> number(store, IN_VIEW), condition::test);
  }

  private List<String> timer(String id, String... keys) {
    JsonObject timers =
        roster("workers show customer/" + id).getAsJsonObject().getAsJsonObject("timers");
    JsonObject timer = timers.getAsJsonArray("rows").get(0).getAsJsonObject();
    return Stream.of(keys).map(key -> timer.get(key).getAsString()).toList();
  }

  private static long number(String store, String query) throws SQLException {
    try (var connection = DriverManager.getConnection(store);
        var statement = connection.createStatement();
        var row = statement.executeQuery(query)) {
      row.next();
      return row.getLong(1);
    }
  }

  JsonElement roster(String command) {
    return NameSurvey.run(command + " --json --admin " + admin.address());
  }

  WorkerRef<Message> customer(String id) {
    return node.worker(Customer.TYPE, id);
  }

  private static void print(String what, Object found) {
    System.out.println(what + ": " + found);
  }

  @Override
  public void close() {
    node.close();
  }
}
