package io.roster.node.fleet.internal.host.storage;

import io.roster.core.server.CallFailure;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.shard.ShardNode;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether the store replies. Thread-safe, except for {@link #tick}. */
public final class OutageWatch {

  private static final Logger LOG = LoggerFactory.getLogger(OutageWatch.class);

  private final StoreHost store;
  private final ShardNode node;
  private final ShardLoop loop;
  private final Membership membership;
  private volatile Optional<String> outage = Optional.empty();
  private long sweptNanos;
  private boolean hasLoggedProblem;

  public OutageWatch(StoreHost store, ShardNode node, ShardLoop loop, Membership membership) {
    this.store = store;
    this.node = node;
    this.loop = loop;
    this.membership = membership;
    sweptNanos = loop.nowNanos();
  }

  /** Why the store does not answer, if it does not. */
  public Optional<String> reason() {
    return outage;
  }

  /** Like {@link #reason}, but only if a request to the database has failed or hangs. */
  public Optional<String> certainReason() {
    return node.side.isStoreAway() && store.problem().isPresent()
        ? outage.or(() -> Optional.of("the store cannot be reached"))
        : Optional.empty();
  }

  /** During an outage and once after it, every worker that waits for the store is woken. */
  public void tick() {
    Optional<String> before = outage;
    Optional<String> problem = store.problem();
    outage =
        problem.isPresent() || node.side.isStoreAway()
            ? Optional.of("the store cannot be reached: " + problem.orElse("no recent reply"))
            : Optional.empty();
    // A leaving node closes the memory store once it has no shards.
    boolean isDone = node.isEmpty() && membership.self().metadata().leaving();
    if (problem.isPresent() != hasLoggedProblem && !isDone) {
      hasLoggedProblem = problem.isPresent();
      if (hasLoggedProblem) {
        LOG.warn("{}: {}", node.self.name(), outage.orElseThrow());
      } else {
        LOG.info("{}: the store replies again", node.self.name());
      }
    }
    if (outage.isPresent()
        ? loop.nowNanos() - sweptNanos >= ShardLoop.TICK.toNanos()
        : before.isPresent()) {
      sweptNanos = loop.nowNanos();
      Optional<CallFailure> failure = outage.map(CallFailure.NotSent::new);
      node.activations().forEach(activation -> activation.expire(failure));
    }
  }
}
