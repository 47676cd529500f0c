package io.roster.node.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.core.identity.NodeName;
import io.roster.net.internal.PrivateFiles;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.memory.StatesFile;
import io.roster.node.fleet.internal.store.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps a node from starting on another store than the one that has its states. The data directory
 * has the id of the database, which stays the same at another URL and in a backup.
 */
public record StoreFile(Path directory, NodeName node) {

  /** Empty without a data directory. */
  public static Optional<StoreFile> of(NodeOptions options) {
    return options.dataDirectory().map(it -> new StoreFile(it, options.name()));
  }

  /** Refuses a change between a database and memory. It only reads the data directory. */
  public void check(NodeOptions options) throws IOException {
    if (options.storeUrl().isEmpty() && options.storeDataSource().isEmpty()) {
      if (Files.exists(file())) {
        throw refusal(remembered(), options.hasStore() ? "memory" : "none", file());
      }
      return;
    }
    var states = new StatesFile(directory, node);
    if (hasStates(states)) {
      throw refusal("memory, with states", "a database", states.path());
    }
  }

  private static boolean hasStates(StatesFile states) {
    try {
      return states.read().isPresent();
    } catch (IOException _) {
      return true; // it may have
    }
  }

  /** Refuses another database. */
  public void check(Database database) throws IOException {
    if (Files.exists(file()) && !read().startsWith(database.id() + " ")) {
      String got = "another or an emptied database, or another cluster name, at ";
      throw refusal(remembered(), got + database.location(), file());
    }
  }

  /**
   * Returns an action that undoes it if the node had no database before. The cluster may yet refuse
   * this one as a mistake.
   */
  public Runnable remember(Database database) throws IOException {
    boolean isFirst = !Files.exists(file());
    String line = database.id() + " " + database.location() + "\n";
    if (isFirst || !read().equals(line)) {
      PrivateFiles.replace(file(), line.getBytes(UTF_8));
    }
    return () -> {
      var _ = isFirst && file().toFile().delete();
    };
  }

  private Path file() {
    return directory.resolve("store-" + node + ".txt");
  }

  private String read() throws IOException {
    return new String(Files.readAllBytes(file()), UTF_8);
  }

  private String remembered() throws IOException {
    String line = read().strip();
    return line.substring(line.indexOf(' ') + 1);
  }

  private static IOException refusal(String expected, String got, Path file) {
    return new IOException(
        ("expected the store of the node's last run (%s), got: %s. Correct roster.store. To change"
                + " the store on purpose, take the workers along with 'roster export' and 'roster"
                + " import', and delete %s")
            .formatted(expected, got, file));
  }
}
