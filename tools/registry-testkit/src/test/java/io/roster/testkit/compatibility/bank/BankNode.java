package io.roster.testkit.compatibility.bank;

import static io.roster.testkit.compatibility.bank.Account.ask;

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
import java.time.Instant;

/** A node with the {@link Account} types. */
public record BankNode(RosterNode node, AdminPort admin) implements AutoCloseable {

  static BankNode start(NodeOptions options) throws Exception {
    var node = RosterNode.start(options.port(0).withPreset(Preset.LAN), new Account.Types());
    var admin = new AdminPort("127.0.0.1:" + node.adminAddress().getPort());
    admin.json("GET /health/ready", "");
    return new BankNode(node, admin);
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

  @Override
  public void close() {
    node.close();
  }
}
