package io.roster.testkit.drill.workers;

import io.roster.testkit.drill.internal.workers.RelayedUrl;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The store that a drill was asked to use, and the faults that are possible with it.
 *
 * @param text {@code memory}, {@code postgres} for a server of the drill, or a JDBC URL
 */
public record StoreChoice(String text) {

  public static final StoreChoice MEMORY = new StoreChoice("memory");
  public static final StoreChoice POSTGRES = new StoreChoice("postgres");

  private static final String POSTGRES_URL = "jdbc:postgresql:";
  private static final String SQLITE_URL = "jdbc:sqlite:";

  public StoreChoice {
    if (!List.of("memory", "postgres").contains(text)
        && !text.startsWith(POSTGRES_URL)
        && !text.startsWith(SQLITE_URL)) {
      // The text is not repeated, because it may contain a password.
      throw new IllegalArgumentException(
          "--store: expected memory, postgres, jdbc:postgresql://HOST/DATABASE or jdbc:sqlite:FILE");
    }
  }

  boolean isDatabase() {
    return !equals(MEMORY);
  }

  boolean isServer() {
    return equals(POSTGRES) || text.startsWith(POSTGRES_URL);
  }

  public List<WorkerFault> possibleFaults() {
    return Arrays.stream(WorkerFault.values()).filter(fault -> obstacle(fault).isEmpty()).toList();
  }

  /** Why the fault is impossible with this store; empty if it is possible. */
  Optional<String> obstacle(WorkerFault fault) {
    if (fault == WorkerFault.KILL_ALL && !isDatabase()) {
      return Optional.of("needs a SQL store, such as --store postgres");
    }
    if (fault == WorkerFault.FILL && isDatabase()) {
      return Optional.of("needs the memory store");
    }
    if ((fault == WorkerFault.STORE_KILL || fault == WorkerFault.STORE_FAILOVER)
        && !equals(POSTGRES)) {
      return Optional.of("needs --store postgres, because the drill kills only its own server");
    }
    if (fault == WorkerFault.STORE_CUT && !isServer()) {
      return Optional.of("needs PostgreSQL, such as --store postgres");
    }
    if (fault.needsNetwork() && text.startsWith(POSTGRES_URL) && RelayedUrl.parse(text).isEmpty()) {
      return Optional.of(
          "needs a URL of the form jdbc:postgresql://HOST[:PORT]/DATABASE without"
              + " sslmode=verify-full, because the nodes reach the database through a relay");
    }
    return Optional.empty();
  }

  /** Omits a URL, which may contain a password. */
  @Override
  public String toString() {
    return text.startsWith(POSTGRES_URL)
        ? POSTGRES_URL + "…"
        : text.startsWith(SQLITE_URL) ? SQLITE_URL + "…" : text;
  }
}
