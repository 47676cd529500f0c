package io.roster.junit;

import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.InMemoryDatabase;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.internal.Databases;
import java.util.Optional;
import java.util.UUID;

/** Where the workers of a test cluster are stored. Each node opens it. */
@FunctionalInterface
interface TestStore {

  /** Few shards keep a small cluster quick. */
  int SHARDS = 64;

  Optional<Database> open() throws StoreException;

  /** The store that these options name. */
  static TestStore of(NodeOptions options) {
    return options.storeUrl().isEmpty() && options.storeDataSource().isEmpty()
        ? of("")
        : () -> Databases.open(options);
  }

  /** See {@link RosterCluster#store}. */
  static TestStore of(String chosen) {
    String store = chosen.isEmpty() ? System.getProperty("roster.test.store", "") : chosen;
    if (store.isEmpty()) {
      return Optional::empty;
    }
    if (store.equals(RosterCluster.DATABASE)) {
      var database = new InMemoryDatabase(store, SHARDS);
      return () -> Optional.of(database);
    }
    return of(
        NodeOptions.loopback("test").withCluster("test-" + UUID.randomUUID()).withStore(store));
  }
}
