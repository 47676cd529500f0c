package io.roster.node.log.internal.file;

import java.io.IOException;

/**
 * The log is damaged, has a newer format, or belongs to another node or cluster. It is left as it
 * is, and opening it again does not help. The message names the file and the remedy.
 */
public final class UnusableLogException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean isDamage;

  UnusableLogException(String message) {
    this(message, false);
  }

  private UnusableLogException(String message, boolean isDamage) {
    super(message);
    this.isDamage = isDamage;
  }

  static UnusableLogException damaged(String finding) {
    return new UnusableLogException("the log is damaged: " + finding, true);
  }

  /** Completes the message. Other nodes show it too, so the remedy names the voter. */
  UnusableLogException at(String prefix, String voter) {
    String remedy =
        ". Check the disk. If another voter has a sound log, stop voter %s, rename the file's folder, and start it again as an empty voter. Keep that folder, and do not restore an earlier copy. If none has, see 'When most voters have lost their logs' in docs/operations/voters.md"
            .formatted(voter);
    return new UnusableLogException(prefix + getMessage() + (isDamage ? remedy : ""));
  }
}
