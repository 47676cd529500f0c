package io.roster.node.hazelcast;

import com.hazelcast.config.Config;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.common.internal.FreeAddress;
import io.roster.node.hazelcast.internal.Founding;
import io.roster.node.hazelcast.internal.GossipDiscovery;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Agrees through gossip on when and where the member starts. Only the arbiter's thread decides; any
 * thread may use the volatile fields.
 */
final class MemberOffer {

  private static final Logger LOG = Loggers.of(HazelcastArbiter.class);
  static final long START_CHECK_MILLIS = 25;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long FOUND_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LOOKING_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);
  private static final long COMPANIONS_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final HazelcastOptions options;
  private final InetSocketAddress listen;
  private final Membership membership;
  private final Ticker ticker;
  private final NodeId self;
  final HazelcastVersion version = HazelcastVersion.local();
  private volatile InetSocketAddress bound;
  volatile boolean isUnknown;
  volatile BooleanSupplier isLooking = () -> false;
  volatile boolean isWaitingForVersion;
  boolean hasStarted;
  private long notBeforeNanos;

  /** When this node last offered to found. */
  private long offeredNanos;

  MemberOffer(
      HazelcastOptions options, InetSocketAddress listen, Membership membership, Ticker ticker)
      throws IOException {
    this.options = options;
    this.listen = listen;
    this.membership = membership;
    this.ticker = ticker;
    self = membership.self().id();
    bound = FreeAddress.of(listen);
    offeredNanos = ticker.nowNanos();
    notBeforeNanos = offeredNanos;
  }

  InetSocketAddress address() {
    return options.advertised(bound);
  }

  Config config(GossipDiscovery discovery) {
    return HazelcastConfigs.config(options, self, bound, discovery);
  }

  void announce(boolean isReady) {
    membership.updateMetadata(
        current ->
            version
                .announcedIn(current)
                .withArbiter(address())
                .withArbiterReady(isReady)
                .withArbiterOutnumbered(false));
  }

  void startIfAllowed(Runnable start, Runnable onOtherVersion) {
    if (ticker.nowNanos() - notBeforeNanos < 0) {
      return;
    }
    switch (Founding.decide(self, version, membership.members())) {
      case WAIT -> {}
      case OFFER -> {
        offeredNanos = ticker.nowNanos();
        announce(false);
      }
      case FOUND -> {
        // Wait for other offers, because two founders would have to merge. A cluster that
        // knows this address from an earlier start also pings it within that time.
        long waited = ticker.nowNanos() - offeredNanos;
        if (waited >= (isLooking.getAsBoolean() ? LOOKING_NANOS_MAX : FOUND_AFTER_NANOS)
            || (isUnknown && !hasStarted && membership.members().size() == 1)) {
          attempt("founding", start);
        }
      }
      case JOIN -> attempt("joining", start);
      case OTHER_VERSION -> {
        isWaitingForVersion = true;
        offeredNanos = ticker.nowNanos();
        onOtherVersion.run();
      }
    }
  }

  private void attempt(String how, Runnable start) {
    notBeforeNanos = ticker.nowNanos() + RETRY_NANOS;
    LOG.info(
        "name store: {} the Hazelcast cluster of {} at {}", how, options.clusterName(), address());
    start.run();
  }

  /**
   * The first use of a new cluster assigns its partitions. If the nodes that start together have
   * joined by then, none has to migrate, which would take longer than the rest of their start.
   */
  void awaitCompanions(HazelcastInternals member, BooleanSupplier isEnding) {
    hasStarted = true;
    BooleanSupplier isEarly =
        () ->
            !isEnding.getAsBoolean()
                && !member.hasPartitions()
                && Founding.expectsMore(version, membership.members(), member.members());
    if (isEarly.getAsBoolean()) {
      announce(true);
      long start = System.nanoTime();
      while (isEarly.getAsBoolean() && System.nanoTime() - start < COMPANIONS_NANOS_MAX) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(START_CHECK_MILLIS));
      }
    }
  }

  /** Lets another node found the cluster after a failed start. */
  void withdraw() {
    notBeforeNanos = ticker.nowNanos() + RETRY_NANOS;
    membership.updateMetadata(NodeMetadata::withoutArbiter);
    if (listen.getPort() != 0) {
      return;
    }
    try {
      // Another process may have taken the port.
      bound = FreeAddress.of(listen);
    } catch (IOException e) {
      LOG.warn("{}, trying {} again", e.getMessage(), bound);
    }
  }
}
