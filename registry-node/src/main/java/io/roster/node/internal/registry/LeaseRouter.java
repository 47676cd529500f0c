package io.roster.node.internal.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.cache.CacheBuilder;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Elsewhere;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Locate;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.node.quorum.internal.Leases;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds the node of a lease. Thread-safe and non-blocking.
 *
 * <p>An id names the lease's first node. If the lease is not there, all members are asked once. A
 * global name for each lease would be simpler, but a miss in a lagging replica proves nothing.
 */
final class LeaseRouter {
  private static final int SECRET_BYTES = 16;
  private static final int SECRET_CHARS = 2 * SECRET_BYTES;
  private static final int HOPS_MAX = 8;
  private static final int LOCATIONS_MAX = 16_384;

  /** For this long after its start, a node that knows no other may be about to join them. */
  private static final Duration JOIN_TIME = Duration.ofSeconds(10);

  private final ProcessSystem system;
  private final Membership membership;
  private final LeaseLinks links;
  private final long startNanos;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, NodeName> moved =
      CacheBuilder.newBuilder().maximumSize(LOCATIONS_MAX).<String, NodeName>build().asMap();

  LeaseRouter(ProcessSystem system, Membership membership, LeaseLinks links) {
    this.system = system;
    this.membership = membership;
    this.links = links;
    startNanos = system.ticker().nowNanos();
  }

  String newId() {
    var secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return HexFormat.of().formatHex(secret) + system.node().name();
  }

  CompletableFuture<RegistryReply> route(OfLease request) {
    String id = request.lease();
    NodeName first;
    try {
      var _ = HexFormat.of().parseHex(id, 0, SECRET_CHARS);
      first = new NodeName(id.substring(SECRET_CHARS));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return completedFuture(new Failed(Problem.ENDED, "this is not the id of a lease"));
    }
    return send(request, moved.getOrDefault(id, first), 0);
  }

  private CompletableFuture<RegistryReply> send(OfLease request, NodeName node, int hops) {
    return (links.reaches(node) ? links.ask(node, request) : search(request.lease()))
        .thenCompose(reply -> follow(request, reply, hops + 1));
  }

  private CompletableFuture<RegistryReply> follow(OfLease request, RegistryReply reply, int hops) {
    if (!(reply instanceof Elsewhere(Optional<String> hint))) {
      return completedFuture(reply);
    }
    if (hops > HOPS_MAX) {
      return completedFuture(new Failed(Problem.UNAVAILABLE, "the lease is moving"));
    }
    if (hint.isEmpty()) {
      return search(request.lease()).thenCompose(found -> follow(request, found, hops));
    }
    var node = new NodeName(hint.get());
    moved.put(request.lease(), node);
    return send(request, node, hops);
  }

  /** Returns where the lease is, or a failure. It has ended only if no member is in doubt. */
  private CompletableFuture<RegistryReply> search(String lease) {
    var result = new CompletableFuture<RegistryReply>();
    var otherwise = new AtomicReference<>(notFound());
    var replies = new ArrayList<CompletableFuture<?>>();
    for (Member member : membership.members().stream().filter(Member::isUp).toList()) {
      NodeName node = member.id().name();
      replies.add(
          links
              .ask(node, new Locate(lease))
              .thenAccept(
                  reply -> {
                    switch (reply) {
                      case Failed failed when failed.problem() == Problem.ENDED ->
                          result.complete(failed);
                      case Failed failed ->
                          otherwise.set(new Failed(Problem.UNAVAILABLE, failed.detail()));
                      case Elsewhere(var hint) -> hint.ifPresent(_ -> otherwise.set(reply));
                      default -> result.complete(new Elsewhere(Optional.of(node.value())));
                    }
                  }));
    }
    var _ =
        CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> result.complete(otherwise.get()));
    return result;
  }

  private RegistryReply notFound() {
    if (!Leases.of(system).isHeld()) {
      return HostedLease.NO_QUORUM;
    }
    boolean isJoining =
        membership.members().size() == 1
            && system.ticker().nowNanos() - startNanos < JOIN_TIME.toNanos();
    return isJoining || !membership.isInContact()
        ? new Failed(Problem.UNAVAILABLE, "this node may not know all members yet")
        : HostedLease.ended("it has expired, or its node has failed");
  }
}
