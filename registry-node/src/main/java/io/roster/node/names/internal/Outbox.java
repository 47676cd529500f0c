package io.roster.node.names.internal;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeId;
import io.roster.node.names.internal.NamesMessage.Dispute;
import io.roster.node.names.internal.NamesMessage.Registered;
import io.roster.node.names.internal.NamesMessage.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Orders effects: lookups change first, then peers receive the changes, then the messages that
 * refer to them. Callers and losers are notified last.
 */
final class Outbox {

  private final List<NamesEffect> ready = new ArrayList<>();
  private final List<NamesEffect> last = new ArrayList<>();
  private final Map<NodeId, List<Registered>> verifications = new LinkedHashMap<>();
  private final Map<NodeId, List<Dispute>> disputes = new LinkedHashMap<>();
  private final Map<NodeId, List<Verdict>> verdicts = new LinkedHashMap<>();
  private final List<NamesEffect> messages = new ArrayList<>();
  private boolean followsChanges;

  void effect(NamesEffect effect) {
    ready.add(effect);
  }

  /** Adds an effect that runs at the end of the next flush. */
  void afterwards(NamesEffect effect) {
    last.add(effect);
  }

  void verify(NodeId peer, Registered registration) {
    verifications.computeIfAbsent(peer, _ -> new ArrayList<>()).add(registration);
  }

  void contest(NodeId peer, Dispute dispute) {
    disputes.computeIfAbsent(peer, _ -> new ArrayList<>()).add(dispute);
  }

  void decide(NodeId peer, Verdict verdict) {
    verdicts.computeIfAbsent(peer, _ -> new ArrayList<>()).add(verdict);
  }

  void send(NodeId peer, NamesMessage message) {
    send(List.of(peer), message);
  }

  void send(List<NodeId> peers, NamesMessage message) {
    messages.add(new NamesEffect.Send(peers, message));
  }

  boolean needsFlush() {
    return !last.isEmpty() || needsChanges();
  }

  /** Whether an effect waits that must follow the changes. Only local callers need not. */
  boolean needsChanges() {
    return followsChanges
        || !(messages.isEmpty()
            && verifications.isEmpty()
            && verdicts.isEmpty()
            && disputes.isEmpty());
  }

  /** Makes the next flush include the changes. */
  void hurry() {
    followsChanges = true;
  }

  /** Makes the changes and all deferred effects available to {@link #take}. */
  void flush(List<NamesMessage> changes, List<NodeId> peers) {
    changes.forEach(delta -> ready.add(new NamesEffect.Send(peers, delta)));
    sendBatches(verifications, NamesMessage.Verify::new);
    sendBatches(verdicts, NamesMessage.Verdicts::new);
    sendBatches(disputes, NamesMessage.Contest::new);
    ready.addAll(messages);
    ready.addAll(last);
    messages.clear();
    last.clear();
    followsChanges = false;
  }

  List<NamesEffect> take() {
    var effects = List.copyOf(ready);
    ready.clear();
    return effects;
  }

  private <T> void sendBatches(
      Map<NodeId, List<T>> byPeer, Function<List<T>, NamesMessage> message) {
    byPeer.forEach(
        (peer, all) ->
            Lists.partition(all, OwnStream.BATCH_MAX)
                .forEach(batch -> send(peer, message.apply(batch))));
    byPeer.clear();
  }
}
