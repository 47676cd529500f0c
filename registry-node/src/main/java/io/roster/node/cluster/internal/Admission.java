package io.roster.node.cluster.internal;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.net.transport.internal.netty.LinkProblem;
import io.roster.net.transport.internal.netty.NettyTransport;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Detects that the other members refuse the links of a newly started node.
 *
 * <p>Gossip needs only the cluster secret, but links also need a certificate. A node with a wrong
 * certificate becomes a member without links, and no other node is ready until it leaves.
 *
 * <p>A node also stays out of a cluster with a member that is too old for a link, even if the other
 * members accept both. The two would not see each other's names.
 */
public final class Admission {

  /** When nodes start together, a valid node may reach the refused one before the others. */
  private static final Duration REFUSED_FOR = Duration.ofSeconds(1);

  private static final Duration INTERVAL = Duration.ofMillis(100);

  private Admission() {}

  /**
   * Blocks until the node has a link or is refused, or until {@code isOver} returns true. Returns
   * the reason if refused.
   */
  public static Optional<String> awaitRefusal(
      NettyTransport transport, Membership membership, BooleanSupplier isOver)
      throws InterruptedException {
    var self = transport.self().name();
    long notRefusedNanos = System.nanoTime();
    while (true) {
      boolean isIn = isOver.getAsBoolean() || !transport.peers().isEmpty();
      List<Member> others =
          membership.members().stream()
              .filter(member -> member.isUp() && !member.id().name().equals(self))
              .toList();
      Optional<String> tooOld = OldNodes.refusal(others.stream());
      if (isIn || tooOld.isPresent()) {
        return tooOld;
      }
      var refusal =
          refusal(others.stream().map(member -> member.id().name()).toList(), transport.problems());
      if (refusal.isEmpty()) {
        notRefusedNanos = System.nanoTime();
      } else if (System.nanoTime() - notRefusedNanos >= REFUSED_FOR.toNanos()) {
        return refusal;
      }
      Thread.sleep(INTERVAL);
    }
  }

  /** A node is refused if links to all {@code others} failed, at least one by a refusal. */
  static Optional<String> refusal(
      Collection<NodeName> others, Map<NodeName, LinkProblem> problems) {
    if (!problems.keySet().containsAll(others)) {
      return Optional.empty();
    }
    var refusals =
        problems.entrySet().stream()
            .filter(entry -> others.contains(entry.getKey()) && entry.getValue().isRefusal())
            .map(entry -> "no link to " + entry.getKey() + " (" + entry.getValue().reason() + ")")
            .sorted()
            .collect(Collectors.joining("; "));
    return Optional.of(refusals).filter(text -> !text.isEmpty());
  }
}
