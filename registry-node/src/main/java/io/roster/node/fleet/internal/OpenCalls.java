package io.roster.node.fleet.internal;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.HostedProcess;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a worker's unanswered calls outlast a restart. All do, unless the worker has
 * certainly lost their reply address. Confined to the worker's process, except for {@link #fail}.
 */
final class OpenCalls implements Consumer<Alias> {

  private final WorkerRuntime fleet;

  /**
   * Calls that came with a state or a backlog. Their callers may have followed a move, and their
   * monitors then do not look like those of calls. Null while there are none.
   */
  private @Nullable Set<Alias> restored;

  /** Calls that a worker without a stored state has handled but not answered. */
  private @Nullable List<Ref> deferred;

  private int pruneAt = 16;

  OpenCalls(WorkerRuntime fleet) {
    this.fleet = fleet;
  }

  /** A caller's monitor has the id of its reply address. */
  static Alias addressOf(Ref monitor) {
    return new Alias(monitor.node(), monitor.id());
  }

  /** Adds a restored call. */
  @Override
  public void accept(Alias call) {
    if (restored == null) {
      restored = new HashSet<>();
    }
    restored.add(call);
  }

  boolean isRestored(Ref monitor) {
    return restored != null && restored.contains(addressOf(monitor));
  }

  /** After a restart, the monitors are marked as calls. */
  void forgetRestored() {
    restored = null;
  }

  /** Notes a handled message of a worker whose state does not outlast its process. */
  void addIfDeferred(Object item, HostedProcess process) {
    Ref call = item instanceof Signal.Message message ? message.monitor() : null;
    if (call == null || !process.isAwaited(call)) {
      return;
    }
    if (deferred == null) {
      deferred = new ArrayList<>();
    }
    deferred.add(call);
    if (deferred.size() >= pruneAt) {
      deferred.removeIf(known -> !process.isAwaited(known));
      pruneAt = 16 + 2 * deferred.size();
    }
  }

  /** A message without a monitor has come with a move, or another process has passed it on. */
  Optional<Alias> callerOf(Object item) {
    if (!(item instanceof Signal.Message message)) {
      return Optional.empty();
    }
    Ref monitor = message.monitor();
    return monitor == null
        ? fleet.ports.messages().replyAddressOf(message.body())
        : Optional.of(addressOf(monitor));
  }

  /** The call in a message that ends with the process, unless the state has it too. */
  Optional<Alias> lostWith(Object body) {
    return fleet
        .ports
        .messages()
        .replyAddressOf(body)
        .filter(call -> restored == null || !restored.contains(call));
  }

  /** Removes and returns the deferred calls that still wait. */
  List<Alias> takeDeferred(HostedProcess process) {
    List<Ref> calls = deferred == null ? List.of() : deferred;
    deferred = null;
    return calls.stream().filter(process::isAwaited).map(OpenCalls::addressOf).toList();
  }

  void fail(HostedProcess process, Alias call, ExitReason reason) {
    if (!process.fail(call, reason)) {
      fleet.probes.failUnmonitored(call, reason);
    }
  }
}
