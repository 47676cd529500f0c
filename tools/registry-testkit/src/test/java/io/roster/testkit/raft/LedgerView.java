package io.roster.testkit.raft;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** One node's view of a {@link Ledger}, checked against what all nodes have seen. */
final class LedgerView implements LogView {
  final List<Long> items = new ArrayList<>();
  int restores;
  private final History history;
  private final Map<NodeId, Long> lastOfProposer = new HashMap<>();

  static final class History {
    /** The longest view of each log. */
    final Map<Long, List<Long>> logs = new HashMap<>();

    /** For each number that was not refused. */
    final Map<Long, NodeId> proposers = new HashMap<>();

    long lastNumber;

    /** Whether a test makes a state diverge, so that views can be wrong. */
    boolean mayDiverge;
  }

  LedgerView(History history) {
    this.history = history;
  }

  @Override
  public void restore(List<ByteString> chunks, boolean isNewLog) {
    boolean knowsLog = items.contains(Ledger.number(chunks.getFirst()));
    require(isNewLog != knowsLog || (isNewLog && history.mayDiverge), "a wrong isNewLog");
    require(isNewLog || chunks.size() >= items.size(), "a view went back");
    restores++;
    items.clear();
    lastOfProposer.clear();
    chunks.forEach(this::apply);
  }

  @Override
  public void apply(ByteString change) {
    long number = Ledger.number(change);
    items.add(number);
    if (history.mayDiverge) {
      return;
    }
    var longest = history.logs.computeIfAbsent(items.getFirst(), _ -> new ArrayList<>());
    if (longest.size() < items.size()) {
      longest.add(number);
    }
    require(longest.get(items.size() - 1) == number, "a confirmed entry changed");
    if (number > 0) {
      NodeId proposer = Objects.requireNonNull(history.proposers.get(number), "it was refused");
      Long last = lastOfProposer.put(proposer, number);
      require(last == null || last < number, "a command was repeated or overtaken");
    }
  }

  Consumer<LogOutcome> checkWrite(NodeId proposer, long number) {
    history.proposers.put(number, proposer);
    return outcome -> {
      if (outcome instanceof LogOutcome.Applied(var reply)) {
        require(
            history.mayDiverge || items.lastIndexOf(number) == Ledger.number(reply),
            "a view lacks its own write");
      } else if (outcome instanceof LogOutcome.Refused) {
        require(
            history.logs.values().stream().noneMatch(it -> it.contains(number)), "it was applied");
        history.proposers.remove(number);
      }
    };
  }

  Consumer<LogOutcome> checkBarrier() {
    var sizes = new HashMap<Long, Integer>();
    history.logs.forEach((log, longest) -> sizes.put(log, longest.size()));
    return outcome ->
        require(
            !(outcome instanceof LogOutcome.Applied)
                || items.size() >= sizes.getOrDefault(items.getFirst(), 0),
            "a stale read");
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
