package io.roster.node.names.internal.gate;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesMessage.Checkpoint;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Question;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers which other nodes may have or want a name.
 *
 * <p>A node that has asked about a name is a <em>rival</em> for it while that registration is open
 * and while its owner runs. First the question shows that, then the claim in the table, and then
 * the claim's removal. Only the node's own checkpoint or the end of its tenure ends it.
 */
final class Interests {
  private static final int BYTES_MAX = 16 << 20;
  private static final long UNKNOWN_TICKET = Long.MAX_VALUE;

  private final ClaimTable table;
  private final NameHashes.Room room;
  private final Map<NodeId, Notes> byNode = new LinkedHashMap<>();
  private boolean hasHeld;
  private long era;

  Interests(ClaimTable table) {
    this.table = table;
    room = new NameHashes.Room(table.limits.of(BYTES_MAX, 4_096));
  }

  /** Grows when this node stops listing a rival whose client's lease may still have the name. */
  long era() {
    return era;
  }

  /** The rivals that a vote lists. Before its first lease, this node cannot know them all. */
  Optional<Set<NodeId>> listed(ProcessName name, NodeId asker) {
    return hasHeld ? Optional.of(rivals(name, asker, true)) : Optional.empty();
  }

  /** Without those that are only listed because they may have asked an earlier run. */
  Set<NodeId> seen(ProcessName name, NodeId asker) {
    return rivals(name, asker, false);
  }

  private Set<NodeId> rivals(ProcessName name, NodeId asker, boolean withUnseen) {
    int hash = NameHashes.hash(name);
    ClaimRow row = table.row(name.value());
    var rivals = new LinkedHashSet<NodeId>();
    byNode.forEach(
        (node, notes) -> {
          boolean isRival =
              notes.contains(hash)
                  || (row != null && row.hasClaimOf(node))
                  || (withUnseen && notes.isBlind);
          if (isRival && !node.equals(asker)) {
            rivals.add(node);
          }
        });
    return rivals.isEmpty() ? Set.of() : rivals;
  }

  void asked(NodeId by, Question question) {
    Notes notes = notesOf(by);
    notes.newer.add(NameHashes.hash(question.name()));
    notes.newerTicket = Math.max(notes.newerTicket, question.ticket());
  }

  /** The owner may still run: gossip can be wrong, and a lock's holder outlives its claim. */
  void removed(Claim claim) {
    Notes notes = byNode.get(claim.owner().node());
    if (notes != null && !isReserved(claim)) {
      notes.removed.add(NameHashes.hash(claim.name()));
    }
  }

  /** Then the owner is a client, and this node reports the reservation while that has the name. */
  private boolean isReserved(Claim claim) {
    return table
        .reservations
        .of(claim.name().value())
        .filter(it -> it.since() == claim.since())
        .filter(
            it -> it.owner().equals(claim.owner()) || table.reservations.isRetired(claim.owner()))
        .isPresent();
  }

  /** The table must have exactly the claims that {@code node} had at the checkpoint. */
  void settle(NodeId node, Checkpoint checkpoint) {
    Notes notes = hasHeld ? byNode.get(node) : notesOf(node);
    if (notes != null) {
      notes.settle(checkpoint);
    }
  }

  /** Only a node whose owners have ended since its last question is missing from the holders. */
  void follow(Set<NodeId> holders) {
    if (!hasHeld) {
      holders.forEach(this::notesOf);
      hasHeld = true;
      era++;
    }
    for (NodeId ended : List.copyOf(Sets.difference(byNode.keySet(), holders))) {
      Optional.ofNullable(byNode.remove(ended)).ifPresent(Notes::clear);
      era++;
    }
  }

  private Notes notesOf(NodeId node) {
    return byNode.computeIfAbsent(node, _ -> new Notes());
  }

  private final class Notes {
    final NameHashes removed = new NameHashes(room);

    // The questions, with their highest tickets. The older ones can settle under a steady flow.
    NameHashes older = new NameHashes(room);
    NameHashes newer = new NameHashes(room);
    long olderTicket;
    long newerTicket;

    /** Whether the node may have asked an earlier run, with tickets up to {@link #unseenTicket}. */
    boolean isBlind = !hasHeld;

    long unseenTicket = UNKNOWN_TICKET;
    long handovers;

    boolean contains(int hash) {
      return newer.contains(hash) || older.contains(hash) || removed.contains(hash);
    }

    void settle(Checkpoint checkpoint) {
      removed.clear();
      unseenTicket = Math.min(unseenTicket, checkpoint.latest());
      isBlind &= checkpoint.settled() < unseenTicket;
      for (int i = 0; i < 2 && olderTicket <= checkpoint.settled(); i++) {
        NameHashes settled = older;
        settled.clear();
        older = newer;
        olderTicket = newerTicket;
        newer = settled;
      }
      if (handovers != checkpoint.handovers()) {
        handovers = checkpoint.handovers();
        era++;
      }
    }

    void clear() {
      List.of(removed, older, newer).forEach(NameHashes::clear);
    }
  }
}
