package io.roster.node.common.internal;

/**
 * The tables that remember what has ended, each with its part of the heap. Together they stay below
 * a tenth. A large heap counts as 2 GiB, because longer tables would only slow a heal.
 */
public enum EndedShare {
  /** In the name store, with the backups. */
  TOMBSTONES(25),
  RECENT_LEASE_ENDS(10),
  MISSED_LEASE_ENDS(10),
  MISSED_LEASE_KEYS(20),
  LEASE_RELEASES(5),
  NAME_CHANGES(12),
  FORMER_OWNERS(5),
  LOST_CLAIMS(3);

  private static final long HEAP_BYTES = Math.min(Runtime.getRuntime().maxMemory(), 2L << 30);

  private final int thousandths;

  EndedShare(int thousandths) {
    this.thousandths = thousandths;
  }

  public int bytes() {
    return (int) (HEAP_BYTES * thousandths / 1_000);
  }
}
