package io.roster.node.names.internal.gate;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeId;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.quorum.internal.protocol.GateEffect;
import io.roster.node.quorum.internal.protocol.QuorumMessage;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Ownership;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Question;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Collects the questions and replies of a {@link NameGate}, so that a burst shares frames. */
final class GateOutbox {
  private static final int BATCH_MAX = 500;

  private final Map<NodeId, List<Question>> questions = new LinkedHashMap<>();
  private final Map<NodeId, List<Ownership>> ownerships = new LinkedHashMap<>();
  private final int batchMax;

  GateOutbox(ProtocolLimits limits) {
    batchMax = limits.of(BATCH_MAX, 1);
  }

  void ask(NodeId peer, Question question) {
    questions.computeIfAbsent(peer, _ -> new ArrayList<>()).add(question);
  }

  void tell(NodeId peer, Ownership ownership) {
    ownerships.computeIfAbsent(peer, _ -> new ArrayList<>()).add(ownership);
  }

  boolean reportsOwner() {
    return !ownerships.isEmpty()
        && ownerships.values().stream()
            .flatMap(List::stream)
            .anyMatch(it -> it.owner().isPresent());
  }

  boolean isEmpty() {
    return questions.isEmpty() && ownerships.isEmpty();
  }

  void flushTo(List<NamesEffect> effects, long era) {
    flush(ownerships, batch -> new QuorumMessage.Tell(batch, era), effects);
    flush(questions, QuorumMessage.Ask::new, effects);
  }

  private <T> void flush(
      Map<NodeId, List<T>> byPeer,
      Function<List<T>, QuorumMessage> message,
      List<NamesEffect> effects) {
    byPeer.forEach(
        (peer, all) ->
            Lists.partition(all, batchMax).stream()
                .map(batch -> new GateEffect.Send(peer, message.apply(batch)))
                .forEach(send -> effects.add(new NamesEffect.OfGate(send))));
    byPeer.clear();
  }
}
