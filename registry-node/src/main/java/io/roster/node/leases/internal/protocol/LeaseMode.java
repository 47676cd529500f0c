package io.roster.node.leases.internal.protocol;

/** The variant of the protocol that a node runs. It follows from the voters and the members. */
enum LeaseMode {
  /** A majority of the voters confirms each change, renewal and end, so holders never overlap. */
  QUORUM,

  /** There are no voters. Each side of a split serves its holders, and a heal joins the records. */
  AVAILABLE,

  /** There are voters, but a member keeps no records. So a round cannot demand a majority. */
  MIXED_QUORUM,

  /** There are no voters, and a member keeps no records. */
  MIXED_AVAILABLE;

  /**
   * Whether a lease outlives its host. A node without records frees the names of a failed host at
   * once, so an adopter could not vouch for them.
   */
  boolean hasFailover() {
    return this == QUORUM || this == AVAILABLE;
  }

  /**
   * Whether only one side of a split changes a lease, so that a later record replaces an earlier
   * one. Otherwise both may have confirmed changes, and are joined.
   */
  boolean isLinear() {
    return this == QUORUM || this == MIXED_QUORUM;
  }
}
