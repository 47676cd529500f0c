package io.roster.testkit.drill.workers;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.net.HostAndPort;
import io.roster.testkit.drill.internal.workers.RelayedUrl;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.network.PortRelay;
import io.roster.testkit.postgres.LocalPostgres;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The database of a running drill, if it has one. In namespaces, the nodes reach a server through a
 * relay on a host that belongs to no side of a split. Not thread-safe.
 */
final class DrillDatabase implements AutoCloseable {

  private Optional<String> url = Optional.empty();
  private @Nullable LocalPostgres server;
  private @Nullable LocalPostgres standby;
  private final List<PortRelay> relays = new ArrayList<>();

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
      relays.add(PortRelay.open(network.get(), options.storeHost(), direct.server(), logs));
      url = Optional.of(direct.through(network.get().address(options.storeHost())));
    }
    if (options.faults().contains(WorkerFault.STORE_FAILOVER)) {
      standby = server().startStandby();
      server().replicateSynchronouslyTo(standby());
      var direct = RelayedUrl.parse(standby().url()).orElseThrow().server();
      String host = direct.getHostString();
      if (network.isPresent()) {
        relays.add(PortRelay.open(network.get(), options.storeHost(), direct, logs));
        host = HostAndPort.fromHost(network.get().address(options.storeHost())).toString();
      }
      url = Optional.of(server().url(host, standby()));
    }
  }

  /** The URL for the nodes, which may contain a password. Empty for the memory store. */
  Optional<String> url() {
    return url;
  }

  LocalPostgres server() {
    return requireNonNull(server, "the drill has not started a server");
  }

  LocalPostgres standby() {
    return requireNonNull(standby, "the drill has not started a standby");
  }

  /** Promotes the standby, and makes the killed primary its synchronous standby. */
  void switchRoles() {
    LocalPostgres promoted = standby();
    standby = server();
    server = promoted;
    promoted.promote();
    standby().follow(promoted);
    promoted.replicateSynchronouslyTo(standby());
  }

  /** No fault loses a write. A node that thinks so records it in a count without a type. */
  void requireNotGoneBack() {
    checkState(
        server == null || server.sql("SELECT ids FROM roster_counts WHERE type = ''").isEmpty(),
        "a node has reported that the database has gone back");
  }

  @Override
  public void close() {
    try (var _ = server;
        var _ = standby) {
      relays.forEach(PortRelay::close);
    }
  }
}
