package io.roster.node.raftregistry.internal.format;

import io.roster.core.identity.Pid;
import java.util.List;
import java.util.Map;

/** The reply to a {@link RegistryCommand}. {@link RegistryFormat} has the rules for changing it. */
public sealed interface RegistryDecision {

  record Done() implements RegistryDecision {}

  record Granted(long token) implements RegistryDecision {}

  /** {@code releases} counts those of all leases so far. */
  record Taken(Pid owner, long releases) implements RegistryDecision {}

  /**
   * The reply to renewals.
   *
   * @param ended the positions in the command of the leases that have ended, by their reason
   * @param keptToken zero, except while grants wait after a founding: higher tokens were lost
   */
  record Renewed(Map<String, List<Integer>> ended, long keptToken) implements RegistryDecision {}

  /** The lease had ended before. */
  record Ended(String reason) implements RegistryDecision {}

  record Full(String cause) implements RegistryDecision {}

  /** Grants wait after a founding, and a long lease waits until all voters know its length. */
  record TooEarly(String cause) implements RegistryDecision {}

  record Refused(String cause) implements RegistryDecision {}

  /**
   * The lease has released the name since the wait began. A log of version 8 or 9 replies {@link
   * Refused} instead.
   */
  record Cancelled() implements RegistryDecision {}

  /** Only the proposer's node gives this: the command may have been applied, or may still be. */
  record Unknown(String cause) implements RegistryDecision {}
}
