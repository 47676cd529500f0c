package io.roster.node.names.internal.search;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Timers;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.NamesMessage.Registered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Shows that this node reaches a majority of the voters now. In the first seconds of a cut, it
 * still has its quorum lease, and its own part of the name store still replies. Confined to the
 * thread of the timers.
 *
 * <p>A round asks the voters to verify a registration of the sender, which nodes of every release
 * deny. All who ask during one round share the next.
 */
final class RollCall {

  private static final ProcessName NAME = new ProcessName("$roll-call");
  private static final Duration ROUND_MAX = Duration.ofMillis(500);

  private final NodeId self;
  private final OwnerSearch.Ports ports;
  private final Timers timers;
  private final Set<NodeName> present = new HashSet<>();
  private List<Consumer<Boolean>> current = List.of();
  private List<Consumer<Boolean>> next = new ArrayList<>();
  private Timers.Scheduled timeout = () -> false;
  private long round;

  RollCall(NodeId self, OwnerSearch.Ports ports, Timers timers) {
    this.self = self;
    this.ports = ports;
    this.timers = timers;
  }

  static boolean isRoundOf(NodeId node, List<Registered> asked) {
    return asked.size() == 1
        && asked.getFirst().name().equals(NAME)
        && asked.getFirst().id().node().equals(node);
  }

  void ask(Consumer<Boolean> hasMajority) {
    next.add(hasMajority);
    proceed();
  }

  private void proceed() {
    if (!current.isEmpty() || next.isEmpty()) {
      return;
    }
    current = next;
    next = new ArrayList<>();
    present.clear();
    timeout = timers.after(ROUND_MAX, () -> end(false));
    var question =
        new NamesMessage.Verify(List.of(new Registered(NAME, new RegistrationId(self, ++round))));
    for (NodeName voter : ports.voters()) {
      if (!voter.equals(self.name())) {
        ports.members().member(voter).ifPresent(it -> ports.send().accept(it.id(), question));
      }
    }
    onReply(self.name(), round);
  }

  void onReply(NodeName from, long toRound) {
    if (toRound == round
        && ports.voters().contains(from)
        && present.add(from)
        && present.size() > ports.voters().size() / 2) {
      end(true);
    }
  }

  private void end(boolean hasMajority) {
    timeout.cancel();
    var askers = current;
    current = List.of();
    askers.forEach(asker -> asker.accept(hasMajority));
    proceed();
  }
}
