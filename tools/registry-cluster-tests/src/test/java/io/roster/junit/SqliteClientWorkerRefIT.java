package io.roster.junit;

import io.roster.node.config.NodeOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A client of a node whose workers are in a database. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // JUnit sets the folder
final class SqliteClientWorkerRefIT extends ClientWorkerRefIT {

  @TempDir Path folder;

  @Override
  NodeOptions options() {
    return super.options().withStore("jdbc:sqlite:" + folder.resolve("workers.db"));
  }
}
