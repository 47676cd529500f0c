package io.roster.testkit.drill.workers;

import static java.util.Objects.requireNonNull;

import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.network.PortRelay;
import io.roster.testkit.postgres.LocalPostgres;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The database of a running drill, if it has one. In namespaces, the nodes reach a server through a
 * relay on a host that belongs to no side of a split. Not thread-safe.
 */
final class DrillDatabase implements AutoCloseable {

  private Optional<String> url = Optional.empty();
  private @Nullable LocalPostgres server;
  private @Nullable PortRelay relay;

  private DrillDatabase() {}

  static DrillDatabase open(WorkerDrillOptions options, Optional<NetnsNetwork> network, Path logs)
      throws InterruptedException {
    var database = new DrillDatabase();
    try {
      database.start(options, network, logs);
      return database;
    } catch (InterruptedException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private void start(WorkerDrillOptions options, Optional<NetnsNetwork> network, Path logs)
      throws InterruptedException {
    var store = options.store();
    if (store.equals(StoreChoice.POSTGRES)) {
      server = LocalPostgres.start();
      url = Optional.of(server.url());
    } else if (store.isDatabase()) {
      url = Optional.of(store.text());
    }
    if (store.isServer() && network.isPresent()) {
      var direct = url.flatMap(RelayedUrl::parse).orElseThrow();
      relay = PortRelay.open(network.get(), options.storeHost(), direct.server(), logs);
      url = Optional.of(direct.through(network.get().address(options.storeHost())));
    }
  }

  /** The URL for the nodes, which may contain a password. Empty for the memory store. */
  Optional<String> url() {
    return url;
  }

  LocalPostgres server() {
    return requireNonNull(server, "the drill has not started a server");
  }

  @Override
  public void close() {
    try (var _ = server) {
      if (relay != null) {
        relay.close();
      }
    }
  }
}
