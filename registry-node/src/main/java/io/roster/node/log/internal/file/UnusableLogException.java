package io.roster.node.log.internal.file;

import java.io.IOException;

/**
 * The log is damaged, has a newer format, or belongs to another node or cluster. It is left as it
 * is, and opening it again does not help. The message names the file and the remedy.
 */
public final class UnusableLogException extends IOException {
  private static final long serialVersionUID = 1;

  UnusableLogException(String message) {
    super(message);
  }

  static UnusableLogException damaged(String finding) {
    return new UnusableLogException(
        "the log is damaged: "
            + finding
            + ". Check the disk. Then stop this node, move the file's folder away, and start the"
            + " node, which rejoins the other voters as an empty voter. Do not restore an earlier copy");
  }
}
