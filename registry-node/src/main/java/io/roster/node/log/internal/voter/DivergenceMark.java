package io.roster.node.log.internal.voter;

import io.roster.node.log.internal.file.LogFolder;
import java.io.IOException;
import java.util.Optional;

/**
 * Whether a voter's state has differed from the majority's. An empty file beside the log keeps that
 * through a restart, which could load the same state again.
 */
final class DivergenceMark {
  private static final String FILE = "diverged";

  private final Optional<LogFolder> folder;
  private boolean isSet;
  private boolean isStored;

  DivergenceMark(Optional<LogFolder> folder) {
    this.folder = folder;
  }

  boolean isSet() {
    return isSet;
  }

  void set() {
    isSet = true;
  }

  /** Reads the mark, or stores it if it is set. Repeat it after a failure. */
  void sync() throws IOException {
    if (folder.isEmpty() || isStored) {
      return;
    }
    if (isSet) {
      folder.get().open(FILE).close();
      folder.get().sync();
    }
    isSet = isSet || folder.get().exists(FILE);
    isStored = isSet;
  }

  /** The others may have lost their logs since, so the remedy has a condition. */
  String trouble() {
    return "it has stopped voting, because its state differs from that of the majority. While the other voters have a leader, "
        + folder
            .map(
                it ->
                    "stop it, rename %s, and start it again. Keep that folder".formatted(it.path()))
            .orElse("restart it");
  }
}
