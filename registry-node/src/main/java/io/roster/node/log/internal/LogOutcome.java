package io.roster.node.log.internal;

import com.google.protobuf.ByteString;

/** The result of a command or a barrier. A cause is a phrase for an error message. */
public sealed interface LogOutcome {

  /** A majority has stored the command, and this node's view has its changes, or later ones too. */
  record Applied(ByteString reply) implements LogOutcome {}

  /** The command was never sent, so it will not be applied. */
  record Refused(String cause) implements LogOutcome {}

  /** The command may have been applied, or may still be. */
  record Unknown(String cause) implements LogOutcome {}
}
