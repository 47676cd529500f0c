package io.roster.node.names.internal.gate;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.table.Doubts;
import io.roster.node.names.internal.table.Doubts.Reach;
import io.roster.node.quorum.internal.protocol.GateInput;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Keeps the table's {@link Doubts} current. */
final class DoubtUpkeep {
  private final NodeId self;
  private final Set<NodeName> voters;
  private final NameTable table;
  private final Doubts doubts;
  private GateInput.Held tenure = new GateInput.Held(Long.MIN_VALUE, Set.of(), Set.of());

  DoubtUpkeep(NodeId self, Set<NodeName> voters, NameTable table) {
    this.self = self;
    this.voters = voters;
    this.table = table;
    doubts = table.table().doubts;
  }

  /** Call it after the table has handled the input. */
  void follow(NamesInput input, long nowNanos) {
    switch (input) {
      case NamesInput.ForGate(GateInput.Held held) -> {
        tenure = held;
        doubts.setReach(reach());
        doubts.renewed(held.untilNanos(), held.otherHolders());
      }
      case NamesInput.ForGate(GateInput.Lost _) -> doubts.quorumLost();
      case NamesInput.Merged _ -> doubts.setReach(reach());
      case NamesInput.MemberDown(NodeId node) -> {
        doubts.memberDown(node, nowNanos);
        doubts.setReach(reach());
      }
      case NamesInput.Received(NodeId from, NamesMessage.Digest digest)
          when table.matches(from, digest) -> {
        doubts.caughtUp(from);
        if (doubts.reach() == Reach.MINORITY) {
          doubts.setReach(reach());
        }
      }
      default -> {}
    }
  }

  private Reach reach() {
    if (!isEnough(this::hasLeasesOf) || !isEnough(table::follows)) {
      return Reach.MINORITY;
    }
    return tenure.otherHolders().stream().allMatch(table::follows) ? Reach.ALL : Reach.MAJORITY;
  }

  /**
   * Only its record shows the names of a lease that waits for its adoption. A node of an older
   * release may have no leases of clients.
   */
  private boolean hasLeasesOf(NodeId holder) {
    return table.table().reservations.isMerged(holder) || !tenure.skippable().contains(holder);
  }

  /** Whether the test holds for all holders, or with this node for a majority of the voters. */
  private boolean isEnough(Predicate<NodeId> test) {
    Set<NodeId> holders = tenure.otherHolders();
    return holders.stream().allMatch(test)
        || Stream.concat(Stream.of(self), holders.stream().filter(test))
                .map(NodeId::name)
                .filter(voters::contains)
                .distinct()
                .count()
            > voters.size() / 2;
  }
}
