package io.roster.node.raftregistry.internal;

import com.google.common.collect.Streams;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.NamesMessage.ConfirmNode;
import io.roster.node.names.internal.NamesMessage.Confirmed;
import io.roster.node.names.internal.NamesMessage.Registered;
import io.roster.node.raftregistry.internal.state.RegistryData.NodeTenure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whose processes lookups may show.
 *
 * <p>The log can list a process long after its end: its node may have restarted, or have been cut
 * off when it exited. So a node's names are hidden when gossip declares it dead or knows a later
 * incarnation, and all names of others are hidden while this node's view is not current. They
 * return only when that node confirms that it has a tenure, and that the log has all its earlier
 * exits. A barrier then brings these exits here.
 */
final class PeerConfirmations {

  private static final Duration REPEAT = Duration.ofMillis(50);

  private final EngineParts parts;
  private final ShownNames shown;
  private final Set<NodeId> members;
  private final LongSupplier nextQuestion;
  private final Runnable onShown;

  /** For each hidden node. A reply counts only if it was asked for after the latest doubt. */
  private final Map<NodeId, Long> questions = new HashMap<>();

  /** The question of each peer, until the exits before it are in the log. */
  private final Map<NodeId, Asked> asked = new HashMap<>();

  private boolean isCurrent = true;
  private boolean isRepeatDue;

  private record Asked(long question, long exits) {}

  /** {@code members} is a live view of the other nodes that are up. */
  PeerConfirmations(
      EngineParts parts,
      ShownNames shown,
      Set<NodeId> members,
      LongSupplier nextQuestion,
      Runnable onShown) {
    this.parts = parts;
    this.shown = shown;
    this.members = members;
    this.nextQuestion = nextQuestion;
    this.onShown = onShown;
  }

  boolean isHidden(NodeId node) {
    return questions.containsKey(node);
  }

  /** The view is current from the start of this node's tenure until its loss. */
  void setCurrent(boolean next) {
    if (isCurrent && !next) {
      for (NodeTenure tenure : parts.data().tenures()) {
        shown.explainDoubt(tenure.node());
        hide(tenure.node());
      }
    }
    isCurrent = next;
    review();
  }

  /** Call it before the names of the tenure arrive. */
  void tenureSet(NodeId node) {
    if (!isCurrent || isReplaced(node, latestIncarnations())) {
      hide(node);
    }
  }

  void memberDown(NodeId node) {
    asked.remove(node);
    hide(node);
    review();
  }

  /** Call it after a change of the members or of the tenures. */
  void review() {
    Map<NodeName, Long> latest = latestIncarnations();
    for (NodeTenure tenure : parts.data().tenures()) {
      if (isReplaced(tenure.node(), latest)) {
        hide(tenure.node());
      }
    }
    for (NodeId node : List.copyOf(questions.keySet())) {
      boolean isUp = members.contains(node) && !isReplaced(node, latest);
      parts.replica().table.doubts.setUnconfirmed(node, isUp);
      if (parts.data().tenure(node).isEmpty()) {
        show(node);
      } else if (isCurrent && isUp) {
        ask(node);
      }
    }
  }

  private Map<NodeName, Long> latestIncarnations() {
    Stream<NodeId> inLog = parts.data().tenures().stream().map(NodeTenure::node);
    return Streams.concat(Stream.of(parts.self()), members.stream(), inLog)
        .collect(Collectors.toMap(NodeId::name, NodeId::incarnation, Math::max));
  }

  private static boolean isReplaced(NodeId node, Map<NodeName, Long> latest) {
    return node.incarnation() < latest.getOrDefault(node.name(), 0L);
  }

  private void hide(NodeId node) {
    if (!node.equals(parts.self()) && parts.data().tenure(node).isPresent()) {
      parts.replica().table.doubts.setUnconfirmed(node, members.contains(node));
      questions.put(node, nextQuestion.getAsLong());
      shown.hide(node);
    }
  }

  private void show(NodeId node) {
    questions.remove(node);
    shown.show(node);
    parts.replica().table.doubts.setUnconfirmed(node, false);
    onShown.run();
  }

  private void ask(NodeId node) {
    Optional<ProcessName> any = shown.namesOn(node).findFirst();
    if (any.isEmpty()) {
      show(node);
      return;
    }
    Claim held = Objects.requireNonNull(parts.data().row(any.get())).winner().orElseThrow();
    var claim = new Registered(held.name(), held.id());
    send(node, new ConfirmNode(Objects.requireNonNull(questions.get(node)), claim));
    if (!isRepeatDue) {
      isRepeatDue = true;
      parts.thread().after(REPEAT, this::repeat);
    }
  }

  private void repeat() {
    isRepeatDue = false;
    review();
  }

  /** The peer repeats its question until it gets the reply. */
  void asked(NodeId by, ConfirmNode it) {
    Asked first = asked.get(by);
    if (first == null || first.question != it.question()) {
      first = new Asked(it.question(), shown.exitCount());
      asked.put(by, first);
    }
    if (parts.queue().isOpen() && shown.hasFreedExits(first.exits)) {
      asked.remove(by);
      send(by, new Confirmed(it.question(), it.anyClaim()));
    }
  }

  void confirmed(NodeId by, Confirmed reply) {
    if (Objects.equals(questions.get(by), reply.question())) {
      parts
          .log()
          .barrier(
              TenureQueue.TIMEOUT,
              outcome -> {
                if (outcome instanceof LogOutcome.Applied
                    && Objects.equals(questions.get(by), reply.question())) {
                  show(by);
                }
              });
    }
  }

  private void send(NodeId to, NamesMessage message) {
    parts.effects().accept(new NamesEffect.Send(List.of(to), message));
  }
}
