package io.roster.node.names.internal.history;

import com.google.common.base.Ascii;
import com.google.common.collect.ComparisonChain;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.supervisor.DownChildren;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * What one node has seen of one owner of a name. Nodes exchange it as JSON.
 *
 * @param name begins with {@code Claim.LOCK_PREFIX} for a lock
 * @param staysDown whether the owner's supervisor does not restart it
 */
public record OwnerNote(
    String name, Grant grant, long atMs, OwnerEnd cause, String detail, boolean staysDown) {
  static final int DETAIL_CHARS_MAX = 300;

  /** Would control a terminal, reorder a line, or fail to encode. */
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Cs}\\u2028-\\u202e\\u2066-\\u2069]+");

  /**
   * One registration.
   *
   * @param number identifies it among those of the process, or among all of leases
   * @param holder the label of a lease or of a lock's owner, or empty
   * @param holderNode of a lease; see {@link ClaimHolder}, also for the address
   * @param sinceMs the start of the name's tenure, which continues across takeovers
   */
  public record Grant(
      Pid pid,
      long number,
      boolean isLease,
      String holder,
      String holderNode,
      String holderAddress,
      long token,
      long sinceMs) {

    /** It lacks the key of a lease. */
    public ClaimHolder claimHolder() {
      String name = holder.isEmpty() ? pid.toString() : holder;
      return new ClaimHolder(
          name, isLease ? holderNode : pid.nodeName().value(), holderAddress, "");
    }

    String owner() {
      return (isLease ? "lease " : "") + claimHolder().name();
    }
  }

  public OwnerNote {
    cause = Objects.requireNonNullElse(cause, OwnerEnd.UNKNOWN); // a value of a later release
    detail = Ascii.truncate(detail, DETAIL_CHARS_MAX, "…");
  }

  /** For the state that a worker has had on {@code node} since {@code sinceMs}. */
  public static Grant ofState(String id, NodeName node, long sinceMs) {
    return new Grant(
        Pid.outside(new NodeId(node, 1)), id.hashCode(), false, "state " + id, "", "", 0, sinceMs);
  }

  /** Equal for all notes of one owner. A lease stays the same owner when it gets another pid. */
  public List<?> key() {
    return grant.isLease ? List.of(name, grant.number) : List.of(name, grant.number, grant.pid);
  }

  public String reason() {
    if (grant.isLease && cause.isGuess()) {
      // What has happened to the lease's host says nothing about its holder.
      return "no longer listed, but no node has reported that its lease has lost it";
    }
    return printable(cause.text.replace("NODE", grant.pid.nodeName().value()) + detail);
  }

  /** Empty if there is none. */
  public String remedy() {
    if (cause == OwnerEnd.KEPT) {
      return "roster conflicts shows it, and a type with withMerge merges by itself";
    }
    return staysDown ? "it stays down, but " + DownChildren.REMEDY : "";
  }

  /** The note that says more, or else the earlier one. */
  public OwnerNote orBetter(OwnerNote other) {
    int order =
        ComparisonChain.start()
            .compare(cause, other.cause)
            .compareTrueFirst(staysDown, other.staysDown)
            .compare(atMs, other.atMs)
            .result();
    return order <= 0 ? this : other;
  }

  OwnerNote withCause(OwnerEnd other) {
    return new OwnerNote(name, grant, atMs, other, detail, staysDown);
  }

  OwnerNote forReaders(boolean isDown) {
    var shown =
        new Grant(
            grant.pid,
            grant.number,
            grant.isLease,
            printable(grant.holder),
            grant.holderNode,
            grant.holderAddress,
            grant.token,
            grant.sinceMs);
    return new OwnerNote(name, shown, atMs, cause, printable(detail), isDown);
  }

  /** At least its heap, with its place on a shelf. */
  int bytes() {
    return 488 + 2 * (name.length() + grant.holder.length() + detail.length());
  }

  private static String printable(String text) {
    return UNPRINTABLE.matcher(text).replaceAll(" ");
  }
}
