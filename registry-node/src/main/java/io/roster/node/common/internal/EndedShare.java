package io.roster.node.common.internal;

import io.roster.core.identity.ProcessName;
import io.roster.net.codec.internal.collection.PackedMetadata;
import java.util.Map;

/**
 * The tables that remember what has ended, each with its part of the heap. Together they stay below
 * a tenth. A large heap counts as 2 GiB, because longer tables would only slow a heal.
 */
public enum EndedShare {
  /** In the name store, with the backups. */
  TOMBSTONES(22),
  RECENT_LEASE_ENDS(10),
  MISSED_LEASE_ENDS(10),
  MISSED_LEASE_KEYS(15),
  LEASE_RELEASES(5),
  NAME_CHANGES(12),
  FORMER_OWNERS(5),
  LOST_CLAIMS(3),
  CONFLICTS(10),
  HISTORY(6),
  /** What the history knows of ended leases and of children that stay down. */
  HISTORY_OWNERS(1);

  private static final long HEAP_BYTES = Math.min(Runtime.getRuntime().maxMemory(), 2L << 30);

  private final int thousandths;

  EndedShare(int thousandths) {
    this.thousandths = thousandths;
  }

  /** At least the heap of a table's entry with this name. */
  public static int bytesOf(ProcessName name) {
    return 144 + 2 * name.value().length();
  }

  /** The same for a claim, whose metadata is packed or empty. */
  public static int bytesOf(ProcessName name, Map<String, String> metadata) {
    return bytesOf(name)
        + 96
        + (metadata instanceof PackedMetadata packed ? 64 + 2 * packed.texts().length() : 0);
  }

  public int bytes() {
    return (int) (HEAP_BYTES / 1_000_000) * thousandths * 1_000;
  }
}
