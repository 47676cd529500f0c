package io.roster.net.internal.remote;

import io.roster.core.identity.NodeId;
import io.roster.core.process.Report;
import io.roster.core.process.SendResult;

/** Warnings about signals between nodes. */
public sealed interface RemoteReport extends Report {

  @Override
  default Severity severity() {
    return Severity.WARNING;
  }

  /** This node refused a message and notified the sender's node. */
  record MessageNotTaken(NodeId from, String type, SendResult why) implements RemoteReport {}

  /** Another node refused a cast from this node. */
  record MessageRefused(NodeId by, String type, SendResult why) implements RemoteReport {}

  /** An invalid frame was dropped. The link stays up. */
  record BadSignal(NodeId from, String detail) implements RemoteReport {}
}
