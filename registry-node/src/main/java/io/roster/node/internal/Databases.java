package io.roster.node.internal;

import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.StoreException;
import java.util.Optional;
import java.util.ServiceLoader;

/** Opens the database that a node's options name. The drivers are in another artifact. */
public final class Databases {

  /** The service that {@code registry-sql} provides. */
  public interface Provider {

    /** The options have a URL or a data source. */
    Database open(NodeOptions options) throws StoreException;

    /** Finds what it can without a connection and without writing. */
    void check(NodeOptions options) throws StoreException;
  }

  private Databases() {}

  /**
   * Connects, and creates or upgrades the tables. Blocks for a bounded time.
   *
   * @return empty if the options name no store
   * @throws StoreException with one line for the operator
   */
  public static Optional<Database> open(NodeOptions options) throws StoreException {
    Optional<Provider> provider = check(options);
    return provider.isEmpty() ? Optional.empty() : Optional.of(provider.get().open(options));
  }

  /** The part of {@link #open} that needs no connection and writes nothing. */
  public static Optional<Provider> check(NodeOptions options) throws StoreException {
    if (options.storeUrl().isEmpty() && options.storeDataSource().isEmpty()) {
      if (options.storeShards() != 0 && options.storeShards() != 256) {
        throw new StoreException(
            "option roster.store-shards needs roster.store; the memory store has 256 shards",
            false,
            null);
      }
      return Optional.empty();
    }
    var provider = ServiceLoader.load(Provider.class, Provider.class.getClassLoader()).findFirst();
    if (provider.isEmpty()) {
      throw new StoreException(
          "option roster.store needs the artifact io.roster:registry-sql; add it to the"
              + " application's dependencies",
          false,
          null);
    }
    provider.get().check(options);
    return provider;
  }
}
