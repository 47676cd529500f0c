package io.roster.bench.names;

import io.roster.bench.Harness;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Requests;
import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A JVM outside the cluster, whose clients register names through leases. */
final class LeaseClients {

  private LeaseClients() {}

  /** Arguments: the address of a node for each client. */
  public static void main(String[] addresses) throws IOException {
    List<RosterClient> clients = Stream.of(addresses).map(RosterClient::connect).toList();
    var requests = new Requests();
    requests.on("single", time -> single(clients.getFirst(), Duration.parse(time)));
    requests.on(
        "many",
        time -> {
          double rate = many(clients, Duration.parse(time));
          // These registrations queue behind the releases, which would delay the next round.
          var _ = many(clients, Duration.ZERO);
          return rate;
        });
    requests.serve("");
  }

  private static double single(RosterClient client, Duration time) {
    try (Lease lease = client.lease(Harness.TIMEOUT)) {
      return NameRounds.single(
          time,
          name -> {
            boolean isRegistered = lease.register(name, Map.of());
            lease.unregister(name);
            return NameRounds.require(isRegistered, name);
          });
    }
  }

  private static double many(List<RosterClient> clients, Duration time)
      throws InterruptedException {
    List<Lease> leases = clients.stream().map(client -> client.lease(Harness.TIMEOUT)).toList();
    try {
      return NameRounds.many(
          time, (caller, name) -> leases.get(caller % leases.size()).register(name, Map.of()));
    } finally {
      leases.forEach(Lease::close);
    }
  }
}
