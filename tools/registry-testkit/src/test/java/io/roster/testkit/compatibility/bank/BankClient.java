package io.roster.testkit.compatibility.bank;

import static io.roster.testkit.compatibility.bank.Account.ask;
import static io.roster.testkit.compatibility.bank.Account.awaitChange;
import static org.awaitility.Awaitility.await;

import io.roster.net.client.RosterClient;
import io.roster.testkit.compatibility.bank.Account.Credit;
import io.roster.testkit.compatibility.bank.Account.Soon;
import io.roster.testkit.compatibility.bank.Account.Transfer;
import java.util.List;

/**
 * Moves money with exactly-once calls, timers and sends until it is killed, and prints the id of an
 * account after each of its rounds. It exits at the first failed call or wrong balance. Argument:
 * the addresses of the nodes.
 */
public final class BankClient {

  /** The first is a declared worker. */
  public static final List<String> ACCOUNTS = List.of("head", "1", "2", "3", "4");

  private BankClient() {}

  public static void main(String[] args) {
    var client =
        await()
            .atMost(Account.DEADLINE)
            .ignoreExceptions()
            .until(() -> RosterClient.connect(args[0], new Account.Types()), _ -> true);
    for (var id : ACCOUNTS) {
      Thread.ofPlatform()
          .uncaughtExceptionHandler(
              (_, failure) -> {
                failure.printStackTrace();
                System.exit(1);
              })
          .start(() -> pay(client, id));
    }
  }

  private static void pay(RosterClient client, String id) {
    var payer = client.worker(id.equals(ACCOUNTS.getFirst()) ? Account.DECLARED : Account.TYPE, id);
    var payee = "payee-" + id;
    for (long round = 0; ; round++) {
      expect(id + " " + (round + 2), ask(payer, new Credit(2)));
      ask(payer, new Soon("pay", new Transfer(payee, 1)));
      expect(
          payee + " " + (round + 1),
          awaitChange(client.worker(Account.TYPE, payee), payee + " " + round));
      System.out.println(id);
    }
  }

  private static void expect(String expected, String reply) {
    if (!reply.equals(expected)) {
      throw new IllegalStateException("expected " + expected + ", got: " + reply);
    }
  }
}
