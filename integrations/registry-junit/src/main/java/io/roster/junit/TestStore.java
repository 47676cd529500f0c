package io.roster.junit;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.internal.Databases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/** Where the workers of a test cluster are stored. Each node opens it. */
@FunctionalInterface
interface TestStore {

  /** Few shards keep a small cluster quick. */
  int SHARDS = 64;

  Optional<Database> open() throws StoreException;

  default Optional<String> url() {
    return Optional.empty();
  }

  /** All nodes have stopped. */
  default void close() {}

  /** A real database, with the folder that only this test uses. */
  record Sql(NodeOptions options, Optional<Path> folder) implements TestStore {
    static Sql temporary() {
      try {
        Path folder = Files.createTempDirectory("roster-test");
        var options =
            NodeOptions.loopback("test").withStore("jdbc:sqlite:" + folder.resolve("roster.db"));
        return new Sql(
            options.withStoreShards(SHARDS).withStoreTimeout(ClusterLoop.TIMEOUT),
            Optional.of(folder));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public Optional<Database> open() throws StoreException {
      return Databases.open(options);
    }

    @Override
    public Optional<String> url() {
      return options.storeUrl();
    }

    @Override
    public void close() {
      try {
        if (folder.isPresent()) {
          MoreFiles.deleteRecursively(folder.get(), RecursiveDeleteOption.ALLOW_INSECURE);
        }
      } catch (IOException _) {
        // The test still has the file open, which is no reason to fail it.
      }
    }
  }

  /** The store that these options name. */
  static TestStore of(NodeOptions options) {
    if (!options.hasStore()) {
      return of("");
    }
    return options.storeUrl().isEmpty() && options.storeDataSource().isEmpty()
        ? Optional::empty
        : new Sql(options, Optional.empty());
  }

  /** See {@link RosterCluster#store}. */
  static TestStore of(String chosen) {
    String store = chosen.isEmpty() ? System.getProperty("roster.test.store", "") : chosen;
    if (store.isEmpty() || store.equals(StoreUrl.MEMORY)) {
      return Optional::empty;
    }
    if (store.equals(RosterCluster.SQLITE)) {
      return Sql.temporary();
    }
    if (store.equals(RosterCluster.DATABASE)) {
      var database = new InMemoryDatabase(store, SHARDS);
      return () -> Optional.of(database);
    }
    return of(
        NodeOptions.loopback("test").withCluster("test-" + UUID.randomUUID()).withStore(store));
  }
}
