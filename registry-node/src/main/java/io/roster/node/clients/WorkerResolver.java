package io.roster.node.clients;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.entry.NameResolver;
import io.roster.node.fleet.Fleet;
import io.roster.node.names.GlobalNames;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Resolves names for clients without blocking. An unregistered name fails at once, unless a worker
 * of that name should run: then the client waits for it to start. Thread-safe.
 */
public final class WorkerResolver implements NameResolver {

  private final GlobalNames names;
  private final Fleet fleet;

  public WorkerResolver(GlobalNames names, Fleet fleet) {
    this.names = names;
    this.fleet = fleet;
  }

  @Override
  public CompletionStage<Optional<Pid>> resolve(ProcessName name, Duration timeout) {
    var present = names.whereis(name);
    return present.isPresent() || !fleet.isDesired(name)
        ? CompletableFuture.completedFuture(present)
        : await(name, Optional.empty(), timeout);
  }

  @Override
  public CompletionStage<Optional<Pid>> resolveAnew(ProcessName name, Pid gone, Duration timeout) {
    var present = names.whereis(name).filter(pid -> !pid.equals(gone));
    return present.isPresent() || !fleet.isDesired(name)
        ? CompletableFuture.completedFuture(present)
        : await(name, Optional.of(gone), timeout);
  }

  private CompletionStage<Optional<Pid>> await(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    var found = new CompletableFuture<Optional<Pid>>();
    Runnable lookup =
        () ->
            names
                .whereis(name)
                .filter(pid -> !gone.equals(Optional.of(pid)))
                .ifPresent(pid -> found.complete(Optional.of(pid)));
    var watch = names.watch(name, _ -> lookup.run());
    // The name may have been registered before the watch began.
    lookup.run();
    var _ = found.completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    return found.whenComplete((_, _) -> watch.close());
  }
}
