package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.NamesMessage.CheckLock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Asks a majority whether it knows another holder of a lock. The name store cannot decide that
 * alone, because a split can take its record away.
 *
 * <p>A grant needs two checks. The second follows the claim, so a majority has the claim before the
 * caller gets the lock, and every later check meets a {@link LockWitness} that knows it. The first
 * precedes the name store, because a claim with a higher token would take the lock from its holder.
 */
final class LockChecks {
  private record Pending(CheckLock question, Set<NodeId> agreed, Consumer<Boolean> then) {}

  private final TableState state;
  private final LockWitness witness;

  /** At most one for each pending registration. */
  private final Map<ProcessName, Pending> pending = new LinkedHashMap<>();

  LockChecks(TableState state, LockWitness witness) {
    this.state = state;
    this.witness = witness;
  }

  /** {@code then} gets true if a majority agrees, or false if this node learns of a rival. */
  void start(CheckLock question, Consumer<Boolean> then) {
    var check = new Pending(question, new HashSet<>(), then);
    pending.put(question.claim().name(), check);
    ask(check);
  }

  void cancel(ProcessName lock) {
    pending.remove(lock);
  }

  void agreed(NodeId from, CheckLock question) {
    Pending check = pending.get(question.claim().name());
    if (check != null && check.question.equals(question)) {
      check.agreed.add(from);
      review(question.claim().name());
    }
  }

  /** Must precede the disputes, so that an unconfirmed claim yields instead of winning. */
  void reviewChanged() {
    if (!pending.isEmpty()) {
      List.copyOf(state.changed).forEach(this::review);
    }
  }

  void tick() {
    List.copyOf(pending.values()).forEach(this::ask);
  }

  private void ask(Pending check) {
    var silent = new ArrayList<>(state.peers.reachable());
    silent.removeIf(it -> check.agreed.contains(it) || !state.majority.list().contains(it.name()));
    state.outbox.send(silent, check.question);
    review(check.question.claim().name());
  }

  private void review(ProcessName lock) {
    Pending check = pending.get(lock);
    if (check == null) {
      return;
    }
    if (witness.isInformed()) {
      check.agreed.add(state.self);
    }
    boolean isBeaten =
        witness.knowsRival(lock, state.self)
            || (check.question.isClaimed() && !state.own.holds(lock, check.question.claim().id()));
    if (isBeaten
        || (!state.majority.standing().lacksMajority()
            && state.majority.isMajority(check.agreed))) {
      pending.remove(lock);
      check.then.accept(!isBeaten);
    }
  }
}
