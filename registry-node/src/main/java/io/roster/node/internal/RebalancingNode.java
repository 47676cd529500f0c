package io.roster.node.internal;

import io.roster.core.identity.NodeId;
import io.roster.net.internal.entry.ClientRebalancer;
import io.roster.node.cluster.internal.MemberLinks;
import io.roster.node.groups.internal.PublicationTap;
import io.roster.node.names.internal.engine.LeasedNames;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** What the rebalancing of clients needs of the names, topics and workers of a node. */
public record RebalancingNode(NodeServices services, MemberLinks links, BooleanSupplier readiness)
    implements ClientRebalancer.Node {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(1);

  @Override
  public boolean isReady() {
    return readiness.getAsBoolean() && !services.ports().membership().self().metadata().leaving();
  }

  @Override
  public Optional<InetSocketAddress> addressOf(NodeId peer) {
    return links.addressesOf(Set.of(peer)).stream().findFirst();
  }

  @Override
  public CompletableFuture<Long> flush() {
    var names = LeasedNames.of(services.ports().system());
    names.sendChanges();
    return PublicationTap.of(services.ports().system())
        .whenSent()
        .thenApplyAsync(serial -> serial, names.part());
  }

  /** Without voters, the engine has no log to ask, and only finishes its earlier inputs. */
  @Override
  public CompletableFuture<Boolean> catchUp() {
    var done = new CompletableFuture<Boolean>();
    boolean hasVoters = services.quorum().isEnabled();
    services.handover().catchUp(CATCH_UP_TIMEOUT, it -> done.complete(it || !hasVoters));
    return done;
  }

  @Override
  public BooleanSupplier watchHeldMessages() {
    return services.fleet().refs().casts().envelopes().watchHeld();
  }
}
