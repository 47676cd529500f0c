package io.roster.node.names;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;

/**
 * A resolved conflict between two owners of a name.
 *
 * @param atMillis when this node learned of it, in milliseconds since 1970
 */
public record Conflict(ProcessName name, Claim loser, Claim winner, long atMillis) {}
