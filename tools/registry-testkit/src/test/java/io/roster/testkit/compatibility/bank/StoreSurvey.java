package io.roster.testkit.compatibility.bank;

import io.roster.node.config.NodeOptions;
import io.roster.testkit.compatibility.program.JsonKeys;
import io.roster.testkit.compatibility.program.NameSurvey;
import java.nio.file.Path;
import java.util.List;

/** Like {@link NameSurvey}, for the names that need a database, a quorum or stored messages. */
public record StoreSurvey(BankNode bank) {

  private static final String LETTERS = "/dead-letters/account%2Fada/";

  public static void main(String[] args) throws Exception {
    var options =
        NodeOptions.loopback("a")
            .withStore("jdbc:sqlite:bank.db")
            .withQuorum("a")
            .withDataDirectory(Path.of("survey-data"));
    try (var bank = BankNode.start(options)) {
      new StoreSurvey(bank).run();
    }
  }

  private void run() throws Exception {
    command("export", "empty.roster");
    command("import", "empty.roster");
    command("import --check", "empty.roster");
    for (var method : List.of("POST", "GET", "DELETE")) {
      route(method + " /stored-workers/freeze");
    }
    command("unfreeze", "");

    bank.write();
    List.of("GET /quorum", "GET /members", "GET /dead-letters").forEach(this::route);
    route("GET /workers/{}", "GET /workers/account%2Fada");
    command("workers show", "account/ada");
    command("dead-letters", "");
    route("GET /dead-letters/{}/{}", "GET " + LETTERS + bank.awaitDeadLetter());
    command("dead-letters read", "account/ada " + bank.awaitDeadLetter());
    route("DELETE /dead-letters/{}/{}", "DELETE " + LETTERS + bank.awaitDeadLetter());
    bank.admin().awaitRows("/dead-letters", List::isEmpty);
    Account.ask(bank.account("ada"), new Account.Soon("fee", new Account.Fee(1)));
    route("POST /dead-letters/{}/{}/retry", "POST " + LETTERS + bank.awaitDeadLetter() + "/retry");
    NameSurvey.metrics(bank.admin()).forEach(System.out::println);
  }

  private void route(String request) {
    route(request, request);
  }

  private void route(String route, String request) {
    JsonKeys.of(route, bank.admin().json(request, "")).forEach(System.out::println);
  }

  private void command(String command, String arguments) {
    JsonKeys.of("roster " + command, bank.roster(command + " " + arguments))
        .forEach(System.out::println);
  }
}
