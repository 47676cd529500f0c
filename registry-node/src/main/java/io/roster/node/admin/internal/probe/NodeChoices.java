package io.roster.node.admin.internal.probe;

import com.google.gson.JsonParser;
import io.roster.node.admin.Json;
import io.roster.node.config.internal.StoreUrl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The mode and store that a local cluster runs. A node in a user's application leaves them beside
 * its log, because only that node sees the application's configuration.
 *
 * @param store {@code memory}, or a URL without parameters
 * @param spared the application's database if the node keeps away from it, or empty
 */
public record NodeChoices(boolean hasVoters, String store, String spared) {

  /** {@code store} is the value of {@code --store}, or empty. */
  public static NodeChoices of(boolean hasVoters, String store) {
    String chosen = store.isEmpty() ? StoreUrl.MEMORY : store;
    return new NodeChoices(
        hasVoters, StoreUrl.ofDatabase(chosen).map(StoreUrl::location).orElse(StoreUrl.MEMORY), "");
  }

  /** Call it once the node with this log has opened a port. */
  public static NodeChoices readBeside(Path log) throws IOException {
    return Json.read(JsonParser.parseString(Files.readString(fileOf(log))), NodeChoices.class);
  }

  void writeBeside(Path log) {
    try {
      Files.writeString(fileOf(log), Json.line(this));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path fileOf(Path log) {
    return log.resolveSibling("." + log.getFileName() + ".choices");
  }

  public String describe() {
    return "mode: %s voters; store: %s%s"
        .formatted(
            hasVoters ? "with" : "without",
            store,
            spared.isEmpty()
                ? ""
                : ", because %s may be a real cluster's database. Pass a test database with --store"
                    .formatted(spared));
  }
}
