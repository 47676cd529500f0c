package io.roster.node.internal.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Adopt;
import io.roster.net.wire.RegistryRequest.Settle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands the leases of a leaving node to the other nodes. */
record LeaseMoves(Membership membership, LeaseLinks links) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseMoves.class);

  /**
   * The leases and names that move at a time, which bounds the load on links and the name store.
   */
  private static final int WINDOW = LeaseNames.NAMES_MAX + 1;

  /** Blocks for at most {@code timeout}. The leases that have not moved by then end. */
  void moveAll(List<HostedLease> leases, Duration timeout) {
    var spent = Stopwatch.createStarted();
    var window = new Semaphore(WINDOW);
    IntPredicate take =
        count ->
            Uninterruptibles.tryAcquireUninterruptibly(
                window, count, timeout.minus(spent.elapsed()));
    var lost = new AtomicInteger(leases.size());
    for (HostedLease lease : leases) {
      int weight = 1 + lease.size();
      if (!take.test(weight)) {
        break;
      }
      var _ =
          lease
              .offer()
              .thenCompose(
                  offer ->
                      offer.map(it -> move(lease, it, targets())).orElse(completedFuture(true)))
              .thenAccept(
                  isDone -> {
                    lost.addAndGet(isDone ? -1 : 0);
                    window.release(weight);
                  });
    }
    if (!take.test(WINDOW) || lost.get() > 0) {
      LOG.warn(
          "{}: {} leases of clients end, because no node took them over",
          membership.self().id(),
          lost);
      leases.forEach(HostedLease::abandon);
    }
  }

  private Iterator<NodeName> targets() {
    var others = new ArrayList<>(membership.members());
    others.removeIf(member -> !member.isUp() || member.id().equals(membership.self().id()));
    Collections.shuffle(others);
    others.sort(
        Comparator.comparing(
            it ->
                it.state() != MemberState.ALIVE
                    || it.metadata().leaving()
                    || !it.metadata().arbiterReady()));
    return others.stream().map(member -> member.id().name()).iterator();
  }

  private CompletableFuture<Boolean> move(
      HostedLease lease, Adopt offer, Iterator<NodeName> targets) {
    if (!targets.hasNext()) {
      return completedFuture(false);
    }
    NodeName target = targets.next();
    return links
        .ask(target, offer)
        .thenCompose(
            reply -> {
              if (reply instanceof Opened(_, Pid successor)) {
                var settled = links.ask(target, new Settle(lease.id));
                lease.movedTo(successor, settled);
                return settled.thenApply(_ -> true);
              }
              // Without a reply the node may have the lease, and two nodes must not.
              return reply instanceof Failed failed && failed.problem() == Problem.UNKNOWN
                  ? completedFuture(false)
                  : move(lease, offer, targets);
            });
  }
}
