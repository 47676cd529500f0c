package io.roster.bench.names;

import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Requests;
import io.roster.bench.store.Once;
import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A JVM outside the cluster, whose clients register names through leases. */
final class LeaseClients {

  private static final int HOLDERS = 120;

  private LeaseClients() {}

  /** Arguments: the address of a node for each client. */
  public static void main(String[] addresses) throws IOException {
    List<RosterClient> clients = Stream.of(addresses).map(RosterClient::connect).toList();
    var requests = new Requests();
    var holders =
        new Once<>(
            () ->
                IntStream.range(0, HOLDERS)
                    .mapToObj(i -> clients.get(i % clients.size()).lease(Duration.ofHours(1)))
                    .toList());
    requests.act("hold", words -> hold(holders.get(), words.split(" ", -1)));
    requests.serve("");
  }

  /** The words are names, and the number of labels for each. */
  private static void hold(List<Lease> leases, String[] words) throws Exception {
    var names = NameRange.parse(words[0]);
    Map<String, String> labels =
        IntStream.range(0, Integer.parseInt(words[1]))
            .boxed()
            .collect(Collectors.toMap(i -> "k" + i, _ -> "0123456789"));
    try (var threads = Executors.newFixedThreadPool(HOLDERS, Thread.ofVirtual().factory())) {
      var results = new ArrayList<Future<Boolean>>();
      for (int i = 0; i < names.size(); i++) {
        Lease lease = leases.get(i % leases.size());
        String name = names.get(i).value();
        results.add(threads.submit(() -> NameRounds.require(lease.register(name, labels), name)));
      }
      for (Future<Boolean> result : results) {
        var _ = result.get();
      }
    }
  }
}
