package io.roster.node.names.internal.budget;

import io.roster.core.identity.NodeId;
import io.roster.net.codec.internal.collection.PackedMetadata;
import io.roster.node.names.internal.table.ClaimRow;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap that something takes. The constants are measured with the JVM options of {@code roster
 * node}.
 *
 * @param everywhere bytes on each node, with half of what only the owner's node keeps
 * @param stored bytes of each of the name store's copies
 * @param logged bytes on a voter, which has two tables and no name store
 */
record Footprint(long everywhere, long stored, long logged) {
  static final Footprint NONE = new Footprint(0, 0, 0);
  static final int LEASE_BYTES = 2_400;

  /** On a voter, for each process with names. */
  static final int OWNER_BYTES = 210;

  /** A voter has two tables, and a copy of one index while it takes a snapshot. */
  private static final int LOGGED_BYTES = 170;

  private static final int LOGGED_NAME_COPIES = 6;
  private static final int LOGGED_LEASED_BYTES = 40;
  private static final int LOGGED_UNPACKED_BYTES = 250;
  private static final int LOGGED_METADATA_BYTES = 220;

  /** The tables share labels whose two copies would take more. */
  private static final int COPIED_LABEL_BYTES_MAX = 144;

  private static final int COPIES = 3;

  /** Partitions are not spread evenly. */
  private static final double SKEW = 1.1;

  private static final int ROW_BYTES = 100;
  private static final int STORED_BYTES = 200;
  private static final int METADATA_BYTES = 100;
  private static final int STORED_LABEL_BYTES = 4;

  /** Room for the objects that some labels become during a join or a write-back. */
  private static final int MOVING_LABEL_BYTES = 10;

  /** A row that is objects and not bytes. */
  private static final int UNPACKED_BYTES = 150;

  /** The entry in the lease's record, and room to move it to another node. */
  private static final int LEASED_BYTES = 280;

  static Footprint of(String name, NodeId node, Map<String, String> metadata, boolean isLeased) {
    int text = bytes(name);
    long everywhere = ROW_BYTES + 4L * text + (isLeased ? LEASED_BYTES + text : 0);
    long logged =
        LOGGED_BYTES + (long) LOGGED_NAME_COPIES * text + (isLeased ? LOGGED_LEASED_BYTES : 0);
    if (text != name.length() || name.contains("?")) {
      everywhere += UNPACKED_BYTES;
      logged += LOGGED_UNPACKED_BYTES;
    }
    long stored = STORED_BYTES + 2L * (text + node.name().value().length());
    if (metadata instanceof PackedMetadata packed) {
      // An eighth more, for the parts of snapshots and the partitions that are under way.
      int labels = bytes(packed.texts()) * 9 / 8;
      everywhere += METADATA_BYTES + labels + (long) MOVING_LABEL_BYTES * packed.size();
      stored += labels + (long) STORED_LABEL_BYTES * packed.size();
      logged += LOGGED_METADATA_BYTES + Math.clamp(COPIED_LABEL_BYTES_MAX, labels, 2 * labels);
    }
    return new Footprint(everywhere, stored, logged);
  }

  /** Rival claims do not count, because they are brief. */
  static Footprint of(@Nullable ClaimRow row) {
    return switch (row) {
      case null -> NONE;
      case ClaimRow.Packed it ->
          of(it.name(), it.rest().node(), it.rest().metadata(), it.token() != 0);
      case ClaimRow.Full it ->
          of(it.name(), it.any().owner().node(), it.any().metadata(), !it.reservations().isEmpty());
    };
  }

  /** The greater of its sizes in UTF-8 and in a string. */
  private static int bytes(String text) {
    int utf8 = text.length();
    int width = 1;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        utf8 += c < 0x800 ? 1 : 2;
        width = c > 0xff ? 2 : width;
      }
    }
    return Math.max(utf8, width * text.length());
  }

  Footprint plus(Footprint other) {
    return new Footprint(
        everywhere + other.everywhere, stored + other.stored, logged + other.logged);
  }

  Footprint minus(Footprint other) {
    return new Footprint(
        everywhere - other.everywhere, stored - other.stored, logged - other.logged);
  }

  /** The bytes on the fullest of so many nodes. */
  long onOneOf(int nodes) {
    return everywhere + (nodes <= COPIES ? stored : (long) (stored * SKEW * COPIES / nodes));
  }
}
