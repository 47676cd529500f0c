package io.roster.node.names.internal.history;

import com.google.gson.annotations.SerializedName;

/**
 * Why an owner no longer has its name. If nodes disagree, the earlier constant counts. Nodes
 * exchange the JSON values, so they must not change.
 */
public enum OwnerEnd {
  @SerializedName("merged")
  MERGED(Shelf.SPLITS, "ran on both sides: its state from NODE was merged"),
  @SerializedName("kept")
  KEPT(Shelf.SPLITS, "ran on both sides: its state from NODE was kept"),
  @SerializedName("conflict")
  CONFLICT(Shelf.SPLITS, "NameConflict: lost "),
  @SerializedName("transferred")
  TRANSFERRED(Shelf.FAILURES, "transferred to "),
  @SerializedName("taken-over")
  TAKEN_OVER(Shelf.FAILURES, "taken over by "),
  @SerializedName("crashed")
  CRASHED(Shelf.FAILURES, "exited with "),
  @SerializedName("exited")
  EXITED(Shelf.ROUTINE, "exited with "),
  @SerializedName("quorum-lost")
  QUORUM_LOST(Shelf.SPLITS, "QuorumLost: its node lost the quorum"),
  @SerializedName("lease-ended")
  LEASE_ENDED(Shelf.FAILURES, "its lease ended: "),
  @SerializedName("lease-closed")
  LEASE_CLOSED(Shelf.ROUTINE, "released with its lease: "),
  @SerializedName("released")
  RELEASED(Shelf.ROUTINE, "released"),
  /** A node that is cut off can report this of a lease that ends later in another way. */
  @SerializedName("expired")
  EXPIRED(Shelf.FAILURES, "its lease expired: "),
  @SerializedName("node-left")
  NODE_LEFT(Shelf.NODES, "its node was leaving"),
  @SerializedName("unreachable")
  UNREACHABLE(Shelf.NODES, "its node became unreachable"),
  @SerializedName("unknown")
  UNKNOWN(Shelf.ROUTINE, "ended; its node has not reported why"),
  @SerializedName("none")
  NONE(Shelf.ROUTINE, "still the owner");

  /** Ends displace only those of the same shelf. */
  enum Shelf {
    SPLITS,
    /** Displaced losses of names that resemble few others, such as a singleton among sessions. */
    RARE,
    NODES,
    FAILURES,
    ROUTINE
  }

  final Shelf shelf;

  /** {@code NODE} stands for the owner's node. The detail of a note follows. */
  final String text;

  OwnerEnd(Shelf shelf, String text) {
    this.shelf = shelf;
    this.text = text;
  }

  /** Whether a node has only seen the name disappear. Its owner may still run. */
  boolean isGuess() {
    return this == UNREACHABLE || this == UNKNOWN;
  }
}
