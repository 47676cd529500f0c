package greeter;

import io.roster.core.server.CallException;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.ClientRef;
import io.roster.net.client.RosterClient;
import io.roster.worker.RosterModule;
import java.time.Duration;

/** Calls the process "greeter" from outside the cluster, and prints its reply. */
public class GreeterClient {

  static final String NODES = "127.0.0.1:7101,127.0.0.1:7102,127.0.0.1:7103";

  public static void main(String[] args) throws InterruptedException {
    String who = args.length > 0 ? args[0] : "stranger";
    String addresses = System.getenv().getOrDefault("ROSTER_CONNECT", NODES);
    RosterModule messages = context -> context.message("greet", Greet.class);

    try (RosterClient client = RosterClient.connect(addresses, messages)) {
      ClientRef<Greet> greeter = client.ref("greeter");
      System.out.println(greet(greeter, who));
    }
  }

  /** Repeats a failed call, because the name has no owner for a moment after a failure. */
  static String greet(ClientRef<Greet> greeter, String who) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return greeter.call((ReplyTo<String> replyTo) -> new Greet(who, replyTo));
      } catch (CallException e) {
        if (attempt == 60) {
          throw e;
        }
        System.err.println("trying again after " + e.failure());
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
  }
}
