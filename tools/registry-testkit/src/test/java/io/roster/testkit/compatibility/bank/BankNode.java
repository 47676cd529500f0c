package io.roster.testkit.compatibility.bank;

import static io.roster.testkit.compatibility.bank.Account.ask;
import static io.roster.testkit.compatibility.bank.Account.awaitChange;

import com.google.gson.JsonElement;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.testkit.compatibility.bank.Account.Credit;
import io.roster.testkit.compatibility.bank.Account.Daily;
import io.roster.testkit.compatibility.bank.Account.Fee;
import io.roster.testkit.compatibility.bank.Account.Message;
import io.roster.testkit.compatibility.bank.Account.Save;
import io.roster.testkit.compatibility.bank.Account.Soon;
import io.roster.testkit.compatibility.bank.Account.Transfer;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.program.NameSurvey;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Starts a node on a store, takes some steps, and leaves. Arguments: the URL of the store, and any
 * of {@code write}, {@code grow}, {@code finish-upgrade}, {@code export}, {@code import} and {@code
 * read}.
 */
public record BankNode(RosterNode node, AdminPort admin) implements AutoCloseable {

  static BankNode start(NodeOptions options) throws Exception {
    var node = RosterNode.start(options.port(0).withPreset(Preset.LAN), new Account.Types());
    var admin = new AdminPort("127.0.0.1:" + node.adminAddress().getPort());
    admin.json("GET /health/ready", "");
    return new BankNode(node, admin);
  }

  public static void main(String[] args) throws Exception {
    var steps = List.of(args).subList(1, args.length);
    List<String> roles = steps.contains("read") ? List.of("vault") : List.of();
    try (var bank = start(NodeOptions.loopback("a").withStore(args[0]).withRoles(roles))) {
      for (var step : steps) {
        switch (step) {
          case "write" -> bank.write();
          case "grow" -> bank.grow();
          case "finish-upgrade" -> bank.roster(step);
          case "read" -> bank.read();
          default -> bank.roster(step + " bank.roster");
        }
      }
    }
  }

  void write() {
    System.setProperty(Account.CLOSED, "true");
    ask(account("ada").withKey("first"), new Credit(100));
    ask(account("ada"), new Credit(50));
    ask(account("ada"), new Daily(Instant.parse("2999-01-01T00:00:00Z"), new Credit(1)));
    ask(account("ada"), new Save(20));
    ask(account("ada"), new Soon("fee", new Fee(3)));
    ask(account("tenant"), new Transfer("landlord", 30));
    var _ = node.fleet().start("head", Account.DECLARED, "grace");
    ask(node.worker(Account.DECLARED, "head"), new Credit(7));
    awaitDeadLetter();
  }

  /** Repeats the keyed calls of earlier runs, and adds 60. That is too many to stay in a row. */
  private void grow() {
    String before = ask(account("bulk"), new Credit(0));
    int known = -Integer.parseInt(before.substring("bulk ".length()));
    for (int i = 0; i < known + 60; i++) {
      ask(account("bulk").withKey("key" + i), new Credit(-1));
      ask(account("ada").withKey("key" + i), new Save(0));
    }
    print("keys", ask(account("bulk"), new Credit(0)));
  }

  /** The senders must start by themselves, so it asks the receivers first. */
  private void read() throws Exception {
    print("tags", node.idsTagged(Account.TYPE, "rich", "", 10));
    print("timer", awaitChange(account("landlord"), "landlord 0"));
    print("outbox", awaitChange(node.worker(Account.VAULT, "main"), "main 0"));
    print("key", ask(account("ada").withKey("first"), new Credit(100)));
    print("state", ask(account("ada"), new Credit(0)));
    print("state", ask(account("tenant"), new Credit(0)));
    admin.json("GET /names/head", "");
    print("declared", ask(node.worker(Account.DECLARED, "head"), new Credit(0)));
    var timers = roster("workers show account/ada").getAsJsonObject().getAsJsonObject("timers");
    var daily = timers.getAsJsonArray("rows").get(0).getAsJsonObject();
    print(
        "repeating timer",
        Instant.ofEpochMilli(daily.get("dueMs").getAsLong())
            + " "
            + Duration.ofMillis(daily.get("periodMs").getAsLong()));
    var _ = admin.send("POST /dead-letters/account%2Fada/" + awaitDeadLetter() + "/retry", "");
    print("dead letter", awaitChange(account("ada"), "ada 130"));
  }

  /** Returns the id of the only one. */
  String awaitDeadLetter() {
    var letters = admin.awaitRows("/dead-letters", rows -> rows.size() == 1).getAsJsonArray();
    return letters.get(0).getAsJsonObject().get("id").getAsString();
  }

  JsonElement roster(String command) {
    return NameSurvey.run(command + " --json --admin " + admin.address());
  }

  WorkerRef<Message> account(String id) {
    return node.worker(Account.TYPE, id);
  }

  private static void print(String what, Object found) {
    System.out.println(what + ": " + found);
  }

  @Override
  public void close() {
    node.close();
  }
}
