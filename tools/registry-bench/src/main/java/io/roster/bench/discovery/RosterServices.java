package io.roster.bench.discovery;

import io.roster.bench.Harness;
import io.roster.bench.load.BenchTls;
import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Uses Roster's Java client. */
record RosterServices(RosterClient client) implements ServiceClient {

  static RosterServices connect(String server) {
    return new RosterServices(
        BenchTls.ofThisJvm()
            .map(tls -> RosterClient.builder("roster", tls.client()).addresses(server).connect())
            .orElseGet(() -> RosterClient.connect(server)));
  }

  @Override
  public Owner lease(Duration timeToLive) {
    Lease lease = client.lease(timeToLive);
    return new Owner() {
      @Override
      public CompletableFuture<Boolean> register(String name) {
        return lease.registerAsync(name, Map.of("at", ADDRESS));
      }

      @Override
      public void unregister(String name) {
        lease.unregister(name);
      }

      @Override
      public Runnable lock(String name) {
        var _ = lease.lock(name, Harness.TIMEOUT).orElseThrow();
        return () -> lease.unlock(name);
      }

      @Override
      public void end() {
        lease.close();
      }
    };
  }

  @Override
  public int list(String prefix) {
    return client.names(prefix).size();
  }

  @Override
  public CompletableFuture<Runnable> watch(String prefix, Consumer<String> onName) {
    var synced = new CompletableFuture<Boolean>();
    NameWatch watch =
        client.watch(
            prefix,
            new NameWatch.Listener() {
              @Override
              public void onSnapshot(List<NameEntry> names) {
                names.forEach(this::onRegistered);
                synced.complete(true);
              }

              @Override
              public void onRegistered(NameEntry entry) {
                onName.accept(entry.name());
              }

              @Override
              public void onUnregistered(String name) {}
            });
    return synced.thenApply(_ -> watch::close);
  }
}
