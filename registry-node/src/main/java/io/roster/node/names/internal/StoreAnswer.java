package io.roster.node.names.internal;

import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;

/** The result of a {@link StoreOperation}. */
public sealed interface StoreAnswer {

  /** The claim is stored, possibly with a higher epoch. */
  record Granted(Claim claim) implements StoreAnswer {}

  /** Another registration holds the name. */
  record Taken(Claim holder) implements StoreAnswer {}

  /** This registration was released. A write-back must exceed {@code epoch}. */
  record Ended(RegistrationId id, long epoch) implements StoreAnswer {}

  /** The registration no longer holds the name, or {@code Find} found no owner. */
  record Released() implements StoreAnswer {}

  /** The operation had no effect. */
  record Unavailable(String detail) implements StoreAnswer {}

  /** The operation may have had an effect. It can be retried. */
  record Indeterminate(String detail) implements StoreAnswer {}
}
