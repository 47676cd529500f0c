package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.quorum.internal.protocol.TenureInput;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An effect of a {@link NameTable}. */
public sealed interface NamesEffect {
  /** Sends a message on the control lane. It is dropped if a link is down or full. */
  record Send(List<NodeId> to, NamesMessage message) implements NamesEffect {}

  /** Reports that the result of lookups has changed. */
  record Publish(ProcessName name, Optional<Claim> before, Optional<Claim> now)
      implements NamesEffect {}

  /** A local claim was released or replaced on purpose, and not by the exit of its process. */
  record Displaced(Claim claim) implements NamesEffect {}

  /** Tells the history why the log has freed a name. */
  record Ended(Claim claim, OwnerEnd cause, String detail) implements NamesEffect {}

  /** Tells the history that some names of the process that is exiting will be published later. */
  record KeepExit() implements NamesEffect {}

  /** A request waits for this name, so the exit of its local owner must not stay in a backlog. */
  record Wanted(ProcessName name) implements NamesEffect {}

  record Submit(long ticket, StoreOperation operation) implements NamesEffect {}

  /** Scans the store and reports the records as {@link NamesInput.Scanned}. */
  record Scan() implements NamesEffect {}

  record Reply(long request, Registration registration) implements NamesEffect {}

  record ToTenure(TenureInput input) implements NamesEffect {}

  /** These processes must end with the lost quorum, even if the table has no claim of theirs. */
  record EndOwners(Set<Pid> owners) implements NamesEffect {}

  record Unregistered(long request, boolean held) implements NamesEffect {}

  /** Notifies a local process that lost its name, and kills it after the grace period. */
  record StopLoser(Claim lost, Claim winner) implements NamesEffect {}

  /** Records a resolved conflict. May be repeated. */
  record Resolved(Claim lost, Claim winner) implements NamesEffect {}
}
