package io.roster.testkit.drill.workers;

import io.roster.testkit.drill.internal.workers.RelayedUrl;
import io.roster.testkit.network.LoopbackRelay;
import io.roster.testkit.postgres.LocalPostgres;
import java.io.Closeable;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The store of an overload drill. A server that is not the drill's own is paused through a relay.
 */
final class OverloadStore implements Closeable {
  private final StoreChoice choice;
  private final String url;
  private @Nullable LocalPostgres server;
  private @Nullable LoopbackRelay relay;

  OverloadStore(StoreChoice choice) throws IOException {
    this.choice = choice;
    var direct = RelayedUrl.parse(choice.text());
    if (choice.equals(StoreChoice.POSTGRES)) {
      server = LocalPostgres.start();
      url = server.url();
    } else if (direct.isPresent()) {
      relay = new LoopbackRelay(direct.get().server());
      url = direct.get().through(relay.address());
    } else {
      url = choice.text();
    }
  }

  /** Empty for the memory store. */
  Optional<String> url() {
    return choice.isDatabase() ? Optional.of(url) : Optional.empty();
  }

  /** Closing the result ends the outage. */
  Closeable pause() {
    return server != null ? server.pause() : Objects.requireNonNull(relay).pause();
  }

  /**
   * The position of the write-ahead log, or 0 unless the server is the drill's own: others may
   * write to it too.
   */
  long logBytes() {
    return server == null
        ? 0
        : Long.parseLong(server.sql("SELECT pg_current_wal_insert_lsn() - '0/0'").strip());
  }

  @Override
  public void close() throws IOException {
    if (server != null) {
      server.close();
    }
    if (relay != null) {
      relay.close();
    }
  }
}
