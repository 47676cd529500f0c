package io.roster.node.names.internal.history;

import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.conflict.LockOwners;

/**
 * The code that has a name or lock, for operators. The pid of a lease's claim does not tell that,
 * because it is on whichever node hosts the lease at the moment. What is unknown is empty.
 *
 * @param name a process or thread, or the label of a lease
 * @param node where the code runs; empty for a program outside the cluster
 * @param address the IP address of such a program
 * @param lease the key of the lease, which stays the same when that changes its host
 */
public record ClaimHolder(String name, String node, String address, String lease) {

  /** For a claim that belongs to no lease. */
  public static ClaimHolder ofProcess(Claim claim) {
    String pid = claim.owner().toString();
    String name =
        Claim.isLock(claim.name()) ? claim.metadata().getOrDefault(LockOwners.OWNER, pid) : pid;
    return new ClaimHolder(name, claim.owner().nodeName().value(), "", "");
  }

  /** Its name, or else the key of its lease. */
  public String label() {
    return name.isEmpty() ? lease : name;
  }

  /** Its label, with the address of a program outside the cluster. */
  public String describe() {
    return address.isEmpty() || address.equals(name) ? label() : label() + " at " + address;
  }

  /** Where it runs, in a sentence: its node, or else the program. */
  public String place() {
    return node.isEmpty() ? "client '" + describe() + "'" : node;
  }
}
