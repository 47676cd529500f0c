package io.roster.sql.internal;

import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.fleet.internal.store.Database;
import java.util.HashMap;
import java.util.Map;

class InMemoryStoreTest extends StoreContract {

  private final Map<String, Database> clusters = new HashMap<>();

  @Override
  Database connect(String clusterName) {
    return clusters.computeIfAbsent(clusterName, id -> new InMemoryDatabase(id, 256));
  }
}
