package io.roster.testkit.overload;

import com.google.common.base.Preconditions;
import io.roster.net.client.RosterClient;
import io.roster.testkit.agent.ClientAgent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;

/** Twenty subscribed clients in one JVM, which the drill pauses. */
public final class SubscribersMain {
  private static final int CLIENTS = 20;

  private SubscribersMain() {}

  /** Takes the arguments of {@link ClientAgent}. */
  public static void main(String[] arguments) throws IOException {
    var clients = new ArrayList<RosterClient>();
    while (clients.size() < CLIENTS) {
      var client = ClientAgent.builder(arguments).module(OverloadModule::installTypes).open();
      clients.add(client);
      Preconditions.checkState(
          client.awaitConnected(Duration.ofMinutes(1)), "cannot connect to a node");
      var _ = client.subscribe(LoadWorker.TOPIC, LoadWorker.Message.class, _ -> {});
    }
    ClientAgent.serve(clients.getLast(), _ -> {});
  }
}
