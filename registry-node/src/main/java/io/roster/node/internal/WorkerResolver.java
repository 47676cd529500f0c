package io.roster.node.internal;

import com.google.common.base.Throwables;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallException;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.internal.entry.NameResolver;
import io.roster.net.internal.entry.WorkerRoute;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.node.fleet.internal.WorkerRefs;
import io.roster.node.fleet.internal.query.WorkerSearch;
import io.roster.node.leases.internal.CannotKnowException;
import io.roster.node.leases.internal.NameDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Resolves names for clients; only {@link #find} blocks. An unregistered name fails, unless it is
 * the name of a worker: then the client waits for it to start. Thread-safe.
 */
public record WorkerResolver(NameDirectory names, WorkerRefs refs, WorkerSearch stored)
    implements NameResolver {

  @Override
  public CompletionStage<Optional<Pid>> resolve(
      ProcessName name, String workerType, Optional<Pid> gone, Duration timeout) {
    var located =
        workerType.isEmpty()
            ? locate(name, gone, timeout)
            : refs.locateDeclared(name, workerType, gone, timeout);
    return located.thenApply(WorkerResolver::owner);
  }

  private CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    return refs.route(name, "").isPresent()
        ? refs.locate(name, gone, timeout)
        : names.recipient(name, gone, timeout);
  }

  @Override
  public Optional<WorkerRoute> route(ProcessName name, String workerType) {
    return refs.route(name, workerType);
  }

  @Override
  public CompletionStage<Optional<Pid>> whereis(ProcessName name, Duration timeout) {
    return names
        .whereis(name, timeout)
        .exceptionallyCompose(
            thrown ->
                CompletableFuture.failedFuture(
                    Throwables.getRootCause(thrown) instanceof CannotKnowException e
                        ? new CallException(new CallFailure.NotSent(e.refusal().detail()))
                        : thrown));
  }

  @Override
  public List<String> find(Operation.Find search) {
    String type = search.type();
    String text = search.text();
    return switch (search.by()) {
      case NAME -> stored.exists(type, new ProcessName(text)) ? List.of(text) : List.of();
      case PREFIX -> stored.ids(type, text, search.after(), search.limit());
      case TAG -> stored.idsTagged(type, text, search.after(), search.limit());
    };
  }

  private static Optional<Pid> owner(CallResult<Pid> located) {
    return located instanceof CallResult.Failed<Pid>(CallFailure.NoSuchName _)
        ? Optional.empty()
        : Optional.of(located.orElseThrow());
  }
}
