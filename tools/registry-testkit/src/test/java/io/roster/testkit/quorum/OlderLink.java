package io.roster.testkit.quorum;

import io.roster.node.names.internal.NamesMessage;
import io.roster.node.quorum.internal.protocol.QuorumMessage;
import java.util.Optional;
import java.util.Set;

/** Removes the fields that a node of link protocol 6 or less neither writes nor reads. */
final class OlderLink {
  private OlderLink() {}

  static QuorumMessage pass(QuorumMessage message) {
    return switch (message) {
      case QuorumMessage.Renew it -> new QuorumMessage.Renew(it.round(), it.extensions(), false);
      case QuorumMessage.Grant it -> new QuorumMessage.Grant(it.round(), it.holders(), Set.of());
      case QuorumMessage.Tell it ->
          new QuorumMessage.Tell(it.ownerships().stream().map(OlderLink::pass).toList(), 0);
      default -> message;
    };
  }

  private static QuorumMessage.Ownership pass(QuorumMessage.Ownership it) {
    return new QuorumMessage.Ownership(it.question(), it.owner(), it.reserved(), Optional.empty());
  }

  static NamesMessage pass(NamesMessage message) {
    return message instanceof NamesMessage.Digest it
        ? new NamesMessage.Digest(it.sequence(), it.hash(), it.answer())
        : message;
  }
}
