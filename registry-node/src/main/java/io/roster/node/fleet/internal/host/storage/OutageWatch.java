package io.roster.node.fleet.internal.host.storage;

import io.roster.core.internal.log.Loggers;
import io.roster.core.server.CallFailure;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.side.WorkingSide;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/** Finds out whether the store replies. Thread-safe, except for {@link #tick}. */
public final class OutageWatch {

  private static final Logger LOG = Loggers.of(OutageWatch.class);

  private final StoreHost store;
  private final WorkingSide side;
  private final LocalShards shards;
  private final BooleanSupplier isDrained;
  private final ShardLoop loop;
  private volatile Optional<String> outage = Optional.empty();
  private long sweptNanos;
  private boolean hasLoggedProblem;

  public OutageWatch(
      StoreHost store,
      WorkingSide side,
      LocalShards shards,
      BooleanSupplier isDrained,
      ShardLoop loop) {
    this.store = store;
    this.side = side;
    this.shards = shards;
    this.isDrained = isDrained;
    this.loop = loop;
    sweptNanos = loop.nowNanos();
  }

  /** Why the store does not answer, if it does not. */
  public Optional<String> reason() {
    return outage;
  }

  /** Like {@link #reason}, but only if a request to the database has failed or hangs. */
  public Optional<String> certainReason() {
    return side.isStoreAway() && store.problem().isPresent()
        ? outage.or(() -> Optional.of("the store cannot be reached"))
        : Optional.empty();
  }

  /** During an outage and once after it, every worker that waits for the store is woken. */
  public void tick() {
    Optional<String> before = outage;
    Optional<String> problem = store.problem();
    outage =
        problem.isPresent() || side.isStoreAway()
            ? Optional.of("the store cannot be reached: " + problem.orElse("no recent reply"))
            : Optional.empty();
    // A leaving node closes the memory store once it has no shards.
    if (problem.isPresent() != hasLoggedProblem && !isDrained.getAsBoolean()) {
      hasLoggedProblem = problem.isPresent();
      if (hasLoggedProblem) {
        LOG.warn("{}: {}", loop.self().name(), outage.orElseThrow());
      } else {
        LOG.info("{}: the store replies again", loop.self().name());
      }
    }
    if (outage.isPresent()
        ? loop.nowNanos() - sweptNanos >= ShardLoop.TICK.toNanos()
        : before.isPresent()) {
      sweptNanos = loop.nowNanos();
      Optional<CallFailure> failure = outage.map(CallFailure.NotSent::new);
      shards.activations().forEach(activation -> activation.expire(failure));
    }
  }
}
