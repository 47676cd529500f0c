package io.roster.testkit.compatibility.service;

import static com.google.common.base.Preconditions.checkState;
import static io.roster.testkit.compatibility.service.ServiceClient.patiently;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.net.client.Election;
import io.roster.net.client.LiveNames;
import io.roster.net.client.RosterClient;
import io.roster.testkit.compatibility.subscription.Customer;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps an announcement, an election and a live copy across stops of the whole cluster. After a
 * line that begins with {@code down}, it waits until its lease has run out. After any other, all
 * three must be back, and a worker must have each earlier payment. It then prints the line.
 */
public final class ReturningClient {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(8);

  private final AtomicLong token = new AtomicLong();
  private final RosterClient client;
  private final Election election;
  private final LiveNames copy;
  private long formerToken;
  private long paid;

  private ReturningClient(RosterClient client) {
    this.client = client;
    var _ = client.announce("shop/web", Map.of(), TIME_TO_LIVE);
    election =
        client.elect(
            "shop/leader",
            Map.of(),
            TIME_TO_LIVE,
            next -> {
              token.set(next);
              new CountDownLatch(1).await();
            });
    copy = client.follow("shop/");
  }

  public static void main(String[] args) {
    try {
      var service =
          new ReturningClient(
              patiently("a node")
                  .ignoreExceptions()
                  .until(() -> RosterClient.connect(args[0], new Customer.Types()), _ -> true));
      var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String step = input.readLine(); step != null; step = input.readLine()) {
        service.check(step);
        System.out.println(step);
      }
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void check(String step) {
    if (step.startsWith("down")) {
      patiently("the end of the term").until(() -> !election.isLeader() && !copy.isCurrent());
      formerToken = token.get();
      return;
    }
    patiently("a higher token").until(() -> election.isLeader() && token.get() > formerToken);
    patiently("both names").until(() -> copy.isCurrent() && copy.entries().size() == 2);
    long total = Customer.ask(client.worker(Customer.TYPE, "ada"), new Customer.Pay(1));
    paid++;
    checkState(total == paid, "expected %s payments, got: %s", paid, total);
  }
}
