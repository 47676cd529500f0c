package io.roster.net.membership.internal.udp;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Logs membership changes and local pauses. Confined to the gossip thread. */
final class MembershipLog {

  private static final Logger LOG = Loggers.of(GossipMembership.class);

  /** Shorter pauses and suspicions are logged at DEBUG. */
  private static final Duration NOTABLE = Duration.ofSeconds(1);

  private final NodeId self;

  private final Map<NodeId, Long> suspectedAtNanos = new HashMap<>();
  private final Map<NodeName, NodeId> lastCopies = new HashMap<>();

  MembershipLog(NodeId self) {
    this.self = self;
  }

  void onEvent(MemberEvent event) {
    var who = event.member().id();
    switch (event) {
      case MemberEvent.Up(Member up) ->
          LOG.info("{}: {} at {} is up", self, who, up.gossipAddress());
      case MemberEvent.Down(Member down) -> {
        suspectedAtNanos.remove(who);
        LOG.info("{}: {} {}", self, who, down.state() == MemberState.LEFT ? "has left" : "is dead");
      }
      case MemberEvent.Suspected suspected -> {
        suspectedAtNanos.put(who, System.nanoTime());
        LOG.debug("{}: {} does not reply and is suspected to be dead", self, who);
      }
      case MemberEvent.Refuted refuted -> answered(who);
      case MemberEvent.Updated(Member updated) -> LOG.debug("{}: now {}", self, updated);
    }
  }

  private void answered(NodeId who) {
    var since = suspectedAtNanos.remove(who);
    long nanos = since == null ? 0 : System.nanoTime() - since;
    LOG.atLevel(level(nanos))
        .log("{}: {} replies again after {} ms", self, who, Duration.ofNanos(nanos).toMillis());
  }

  void paused(Duration time) {
    LOG.atLevel(level(time.toNanos()))
        .log("{}: this process did not run for {} ms", self, time.toMillis());
  }

  void declaredDead(Duration paused) {
    LOG.warn(
        "{}: other nodes declared this node dead, because it did not run for {} ms: check garbage"
            + " collection, the CPU limit and the load of the machine",
        self,
        paused.toMillis());
  }

  /** Warns once, because a copy that other members have admitted keeps trying. */
  void copyFound(NodeId copy, InetSocketAddress address) {
    boolean isNew = !copy.equals(lastCopies.put(copy.name(), copy));
    LOG.atLevel(isNew ? Level.WARN : Level.DEBUG)
        .log(
            "{}: refused {} at {}, because the voter with that name still answers. Stop that copy",
            self,
            copy,
            address);
  }

  private static Level level(long nanos) {
    return nanos >= NOTABLE.toNanos() ? Level.INFO : Level.DEBUG;
  }
}
