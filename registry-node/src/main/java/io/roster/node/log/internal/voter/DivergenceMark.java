package io.roster.node.log.internal.voter;

import io.roster.node.log.internal.file.LogFolder;
import java.io.IOException;

/**
 * Whether a voter's state has differed from the majority's. An empty file beside the log keeps that
 * through a restart, which could load the same state again.
 */
final class DivergenceMark {
  private static final String FILE = "diverged";

  private final LogFolder folder;
  private boolean isSet;
  private boolean isStored;

  DivergenceMark(LogFolder folder) {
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
    if (isStored) {
      return;
    }
    if (isSet) {
      folder.open(FILE).close();
      folder.sync();
    }
    isSet = isSet || folder.exists(FILE);
    isStored = isSet;
  }

  /** The others may have lost their logs since, so the remedy has a condition. */
  String trouble() {
    return "it has stopped voting, because its state differs from that of the majority. While the other voters have a leader, stop it, rename %s, and start it again. Keep that folder"
        .formatted(folder.path());
  }
}
