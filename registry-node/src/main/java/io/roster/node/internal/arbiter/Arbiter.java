package io.roster.node.internal.arbiter;

import static io.roster.net.membership.NodeMetadata.MEMORY_STORE_ROLE;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.common.internal.FreeAddress;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.memory.LatePartitions;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.store.StoreDemand;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.names.internal.NameStore;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Starts the node's Hazelcast member at the first {@link MemberDemand}, and loads none of
 * Hazelcast's classes before. A member that has started runs until the node stops. Thread-safe.
 */
public final class Arbiter implements StoreDemand, AutoCloseable {
  private static final Logger LOG = Loggers.of(Arbiter.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

  /** Creates the member, and throws if its port is in use. */
  public interface Starter {
    HazelcastArbiter start() throws IOException;
  }

  private final Membership membership;
  private final Starter starter;
  private final boolean hasVoters;
  private final boolean hasDatabase;
  private final InetSocketAddress plannedAddress;
  private final ThreadFactory threads;
  private final CompletableFuture<HazelcastArbiter> started = new CompletableFuture<>();

  // They change under the lock of this.
  private volatile HandoverStage stage;
  private volatile boolean keepsWorkers;
  private volatile boolean isWanted;
  private volatile boolean wasDormant;
  private boolean hasAnnounced;

  /** A start loads many classes, so it has a lock of its own. */
  private final Object startLock = new Object();

  // Guarded by startLock.
  private boolean isClosed;

  /** Throws if the member's port is in use, even if no member may ever listen on it. */
  public Arbiter(NodeOptions options, Membership membership, boolean hasDatabase, Starter starter)
      throws IOException {
    this.membership = membership;
    this.hasDatabase = hasDatabase;
    this.starter = starter;
    hasVoters = !options.quorumVoters().isEmpty();
    stage = hasVoters ? HandoverStage.EMPTY : HandoverStage.DEFAULT_MODE;
    var free = FreeAddress.of(new InetSocketAddress(options.bind(), options.arbiterPort()));
    plannedAddress = options.advertised(free.getPort());
    var starts = Thread.ofPlatform().daemon().name("arbiter-start@" + options.name());
    threads = ContextLoader.current().threads(starts.factory());
  }

  public NameStore names() {
    return new LateNameStore(started.thenApply(HazelcastArbiter::store));
  }

  public MemoryPartitions partitions() {
    return new LatePartitions(started.thenApply(HazelcastArbiter::partitions), this);
  }

  /** Empty until the member has been started. It may not have joined yet. */
  public Optional<HazelcastArbiter> member() {
    return Optional.ofNullable(started.getNow(null));
  }

  /** Runs {@code action} at once if the member has been started, and otherwise when it is. */
  public void whenStarted(Consumer<HazelcastArbiter> action) {
    var _ = started.thenAccept(action);
  }

  /** Where the member listens, or would. A port that was chosen as any free one can change. */
  public InetSocketAddress address() {
    return member().map(HazelcastArbiter::address).orElse(plannedAddress);
  }

  /** The node ids of Hazelcast's members; empty until this node's has joined. */
  public List<String> members() {
    return member().map(HazelcastArbiter::members).orElse(List.of());
  }

  public boolean hasAllCopies() {
    return member().map(HazelcastArbiter::hasAllCopies).orElseGet(() -> !isNeeded());
  }

  /** A member that is no longer needed has too few peers, and nothing to lose. */
  public Optional<Integer> fewestCopies() {
    return member().filter(_ -> isNeeded()).flatMap(HazelcastArbiter::fewestCopies);
  }

  // The demand

  /** Whether names or workers depend on Hazelcast at this moment. */
  public boolean isNeeded() {
    return MemberDemand.exists(stage, hasDatabase, keepsWorkers, membership.members());
  }

  public boolean decidesNames() {
    return stage == HandoverStage.DEFAULT_MODE;
  }

  /** Before the move to the log, a node cannot know that its cluster has no workers. */
  @Override
  public boolean isDormant() {
    return wasDormant && !isWanted;
  }

  @Override
  public boolean wasDormant() {
    return wasDormant;
  }

  @Override
  public synchronized void require() {
    keepsWorkers = true;
    review();
  }

  public synchronized void onStage(HandoverStage next) {
    stage = next;
    review();
  }

  /** Call it after each change of the members. */
  public synchronized void review() {
    // Without voters, every node runs a member anyway.
    if (keepsWorkers && !hasAnnounced && (hasVoters || !decidesNames())) {
      hasAnnounced = true;
      membership.updateMetadata(Arbiter::withRole);
    }
    if (isWanted) {
      return;
    }
    if (isNeeded()) {
      isWanted = true;
      threads.newThread(this::keepStarting).start();
    } else if (stage == HandoverStage.ON_LOG) {
      wasDormant = true;
    }
  }

  private static NodeMetadata withRole(NodeMetadata metadata) {
    var roles = ImmutableSortedSet.<String>naturalOrder().addAll(metadata.roles());
    return metadata.withRoles(roles.add(MEMORY_STORE_ROLE).build());
  }

  // The member

  /** For a node that is starting, and should fail if its member cannot start. */
  public void startIfNeeded() throws IOException {
    if (isNeeded()) {
      isWanted = true;
      start();
    }
  }

  /**
   * Whether a node has yet to follow the demand. It may turn out to be the founder, and two
   * founders would have to merge.
   */
  public boolean awaitsOffers() {
    return hasVoters
        && membership.members().stream()
            .filter(it -> it.isUp() && !it.metadata().leaving())
            .anyMatch(it -> it.metadata().arbiterAddress().isEmpty());
  }

  private void keepStarting() {
    while (true) {
      try {
        start();
        return;
      } catch (IOException e) {
        LOG.warn("{}; trying again", e.getMessage());
      }
      Uninterruptibles.sleepUninterruptibly(RETRY_DELAY);
    }
  }

  private void start() throws IOException {
    synchronized (startLock) {
      if (!isClosed && !started.isDone()) {
        started.complete(starter.start());
      }
    }
  }

  @Override
  public boolean isStarted() {
    return started.isDone();
  }

  /** See {@link HazelcastArbiter#leave}. */
  public void leave() {
    startNoMore()
        .ifPresentOrElse(
            HazelcastArbiter::leave, () -> membership.updateMetadata(NodeMetadata::asLeaving));
  }

  @Override
  public void close() {
    startNoMore().ifPresent(HazelcastArbiter::close);
  }

  private Optional<HazelcastArbiter> startNoMore() {
    synchronized (startLock) {
      isClosed = true;
      return member();
    }
  }
}
