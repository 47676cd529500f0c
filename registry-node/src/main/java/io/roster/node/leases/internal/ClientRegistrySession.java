package io.roster.node.leases.internal;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.roster.core.time.Timers;
import io.roster.net.internal.entry.RegistrySession;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The registry for one connection of a Java client. Thread-safe and non-blocking. */
public final class ClientRegistrySession implements RegistrySession {
  private final RegistryService registry;
  private final List<String> ownable;
  private final String address;
  private final BooleanSupplier isSilent;
  private final ClientWatches watches;
  private final GroupMembers.OfClient groups;
  private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();

  /** {@code ownable} has the prefixes of the names and locks that clients may own, or "*". */
  public ClientRegistrySession(
      RegistryService registry,
      List<String> ownable,
      Timers timers,
      String address,
      BooleanSupplier isSilent) {
    this.isSilent = isSilent;
    this.address = address;
    watches = new ClientWatches(registry.directory(), timers);
    groups = registry.directory().groups.new OfClient();
    this.registry = registry;
    this.ownable = ownable;
  }

  @Override
  public void serve(ByteString request, Consumer<ByteString> respond) {
    Consumer<RegistryReply> reply = it -> respond.accept(RegistryWire.REPLIES.encode(it));
    try {
      dispatch(RegistryWire.REQUESTS.decode(request), reply, respond);
    } catch (WireException | IllegalArgumentException e) {
      reply.accept(new Failed(Problem.INVALID, String.valueOf(e.getMessage())));
    }
  }

  private void dispatch(
      RegistryRequest request, Consumer<RegistryReply> reply, Consumer<ByteString> respond) {
    switch (request) {
      case RegistryRequest.Group group -> {
        var _ =
            groups
                .list(group)
                .exceptionally(e -> RegistryWire.REPLIES.encode(failureOf(e)))
                .thenAccept(respond);
      }
      case RegistryRequest.FindCurrent(String name) ->
          answer(registry.directory().currentNameAsync(name), RegistryReply.Found::new, reply);
      case RegistryRequest.Poll poll -> watches.poll(poll, reply);
      case RegistryRequest.PollAll poll -> watches.pollAll(poll, reply);
      case RegistryRequest.Unwatch(long watch) -> {
        watches.unwatch(watch);
        reply.accept(new Done());
      }
      case RegistryRequest.RenewAll all -> {
        var _ = registry.renewAll(all).thenAccept(reply);
      }
      case Open _ when ownable.isEmpty() -> reply.accept(forbidden("anything"));
      case Open open -> {
        var _ = registry.open(open, "", address).thenAccept(reply);
      }
      case Acquire acquire when !mayOwn(acquire.name()) ->
          reply.accept(forbidden(RegistryInput.name(acquire.name()).value()));
      case OfLease forLease -> {
        var result = registry.submit(forLease, isSilent);
        if (forLease instanceof Acquire acquire && acquire.waitMillis() > 0) {
          Runnable cancel = () -> result.cancel(false);
          cancellations.add(cancel);
          var _ = result.whenComplete((_, _) -> cancellations.remove(cancel));
        }
        var _ = result.thenAccept(reply);
      }
    }
  }

  private static <T> void answer(
      CompletableFuture<T> lookup,
      Function<T, RegistryReply> toReply,
      Consumer<RegistryReply> reply) {
    var _ =
        lookup.thenApply(toReply).exceptionally(ClientRegistrySession::failureOf).thenAccept(reply);
  }

  private static Failed failureOf(Throwable thrown) {
    return switch (Throwables.getRootCause(thrown)) {
      case CannotKnowException e -> e.refusal();
      case IllegalArgumentException e ->
          new Failed(Problem.INVALID, String.valueOf(e.getMessage()));
      default -> new Failed(Problem.UNKNOWN, thrown.toString());
    };
  }

  private boolean mayOwn(String name) {
    return ownable.stream().anyMatch(prefix -> prefix.equals("*") || name.startsWith(prefix));
  }

  private static Failed forbidden(String what) {
    return new Failed(
        Problem.FORBIDDEN,
        "clients may not own "
            + what
            + "; set the prefixes that they may own with roster.cluster.client-owns on the nodes");
  }

  @Override
  public void close() {
    watches.close();
    groups.close();
    cancellations.forEach(Runnable::run);
  }
}
