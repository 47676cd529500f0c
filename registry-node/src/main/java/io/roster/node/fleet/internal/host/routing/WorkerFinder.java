package io.roster.node.fleet.internal.host.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Comparators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.named.NameCalls;
import io.roster.core.server.CallResult;
import io.roster.core.server.ServerRef;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.store.ShardId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds workers for the operations by global name, because the name store has none. It wakes an
 * idle worker, but creates none. Thread-safe.
 */
public record WorkerFinder(ShardAddresses addresses, WorkerLocator locator, StoreHost store) {

  /** Short, because such a name is probably free. */
  private static final Duration UNKNOWN_WAIT = Duration.ofMillis(500);

  public void install() {
    NameCalls calls = NameCalls.of(locator.system(), addresses.global());
    if (calls != null) {
      calls.searchWorkers(this::findKnown, this::findNewlyDeclared);
    }
  }

  private CompletionStage<Optional<Pid>> findKnown(
      ProcessName name, Optional<Pid> gone, Duration budget) {
    Duration limit = Comparators.min(budget.dividedBy(4), ServerRef.DEFAULT_TIMEOUT);
    return addresses
        .shardOf(name)
        .map(shard -> find(shard, name, gone, limit))
        .orElseGet(() -> completedFuture(Optional.empty()));
  }

  /** The router looks an unknown declared worker up in the store, unless the node is joining. */
  private CompletionStage<Optional<Pid>> findNewlyDeclared(
      ProcessName name, Optional<Pid> gone, Duration budget) {
    return store.isJoining()
            || addresses.types().aliases().stream()
                .map(addresses.types()::get)
                .allMatch(type -> type == null || type.isPerId())
        ? completedFuture(Optional.empty())
        : find(
            ShardId.declared(name), name, gone, Comparators.min(budget.dividedBy(8), UNKNOWN_WAIT));
  }

  private CompletionStage<Optional<Pid>> find(
      ShardId shard, ProcessName name, Optional<Pid> gone, Duration limit) {
    if (!limit.isPositive() || addresses.otherOwner(name).isPresent()) {
      return completedFuture(Optional.empty());
    }
    var located = new CompletableFuture<CallResult<Pid>>();
    // Outside the calling process, which may exit meanwhile.
    locator
        .system()
        .guarded(
            "a search for a worker",
            () -> locator.find(new Envelopes.Address(shard, name, ""), located, limit));
    // The answer can come under the lock of a shard.
    return located.thenApplyAsync(
        result ->
            result instanceof CallResult.Replied<Pid>(Pid pid) && !gone.equals(Optional.of(pid))
                ? Optional.of(pid)
                : Optional.empty(),
        locator.part());
  }
}
