package io.roster.node.internal.clients;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.entry.NameResolver;
import io.roster.node.fleet.Fleet;
import io.roster.node.names.GlobalNames;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Resolves names for clients without blocking. An unregistered name fails at once, unless a worker
 * of that name should run: then the client waits for it to start. Thread-safe.
 */
public record WorkerResolver(GlobalNames names, Fleet fleet) implements NameResolver {

  @Override
  public CompletionStage<Optional<Pid>> resolve(ProcessName name, Duration timeout) {
    return find(name, _ -> true, timeout);
  }

  @Override
  public CompletionStage<Optional<Pid>> resolveAnew(ProcessName name, Pid gone, Duration timeout) {
    return find(name, pid -> !pid.equals(gone), timeout);
  }

  private CompletionStage<Optional<Pid>> find(
      ProcessName name, Predicate<Pid> isUsable, Duration timeout) {
    var present = names.whereis(name).filter(isUsable);
    if (present.isPresent() || !fleet.isDesired(name)) {
      return CompletableFuture.completedFuture(present);
    }
    var found = new CompletableFuture<Optional<Pid>>();
    Runnable lookup =
        () ->
            names.whereis(name).filter(isUsable).ifPresent(pid -> found.complete(Optional.of(pid)));
    var watch = names.watch(name, _ -> lookup.run());
    // The name may have been registered before the watch began.
    lookup.run();
    var _ = found.completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    return found.whenComplete((_, _) -> watch.close());
  }
}
