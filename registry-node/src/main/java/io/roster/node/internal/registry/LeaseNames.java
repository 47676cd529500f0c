package io.roster.node.internal.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessSystem;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Holding;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NameReleases;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The names and locks of one lease. Confined to the executor of that lease. */
final class LeaseNames {
  static final int NAMES_MAX = 10_000;
  private static final Duration RETRY = Duration.ofMillis(100);

  private final ProcessSystem system;
  private final GlobalNames names;
  private final Pid pid;
  private final Executor serial;
  private final Allowance room;
  private final Map<String, Holding> held = new HashMap<>();

  /** Each future completes when the registration, release or transfer of its name is over. */
  private final Map<String, CompletableFuture<?>> changing = new HashMap<>();

  LeaseNames(ProcessSystem system, GlobalNames names, Pid pid, Executor serial, Allowance room) {
    this.system = system;
    this.names = names;
    this.pid = pid;
    this.serial = serial;
    this.room = room;
  }

  /** No other change of the name may begin before this one is over. */
  Optional<CompletableFuture<?>> changeOf(ProcessName name) {
    return Optional.ofNullable(changing.get(name.value()));
  }

  CompletableFuture<?> allChanges() {
    return CompletableFuture.allOf(changing.values().toArray(CompletableFuture<?>[]::new));
  }

  /** Any thread may call it. */
  int size() {
    return room.count();
  }

  List<Holding> holdings() {
    return List.copyOf(held.values());
  }

  /** A name whose transfer has failed, or that code in a node has taken away. */
  Optional<String> lost() {
    return held.keySet().stream()
        .filter(name -> !changing.containsKey(name) && !isOwner(name, pid))
        .findAny();
  }

  private boolean isOwner(String name, Pid owner) {
    return names.whereis(name).equals(Optional.of(owner));
  }

  private Optional<Claim> ownClaim(ProcessName name) {
    return names.claim(name).filter(claim -> claim.owner().equals(pid));
  }

  CompletableFuture<RegistryReply> acquire(ProcessName name, Map<String, String> metadata) {
    Holding holding = held.get(name.value());
    if (holding != null) {
      return completedFuture(
          ownClaim(name)
              .map(claim -> repeated(holding, claim, metadata))
              .orElseGet(() -> justLost(name)));
    }
    int bytes = RegistryInput.bytes(name.value(), metadata);
    Optional<Failed> refusal = room.take(bytes);
    if (refusal.isPresent()) {
      return completedFuture(refusal.get());
    }
    return change(
        name, names.registerAsync(name, pid, metadata), result -> registered(name, bytes, result));
  }

  private static RegistryReply repeated(
      Holding holding, Claim claim, Map<String, String> metadata) {
    return claim.metadata().equals(metadata)
        ? new Granted(holding.token())
        : new Failed(
            Problem.INVALID,
            "the lease has " + claim.name() + " with other metadata; release it first");
  }

  private RegistryReply registered(ProcessName name, int bytes, Registration result) {
    Optional<Claim> claim = ownClaim(name);
    if (claim.isPresent()) {
      held.put(name.value(), new Holding(name.value(), claim.get().epoch(), bytes));
      return new Granted(claim.get().epoch());
    }
    room.giveBack(bytes);
    return switch (result) {
      case Registration.AlreadyRegistered(_, Pid owner) -> new Taken(owner);
      case Registration.Refused(_, String why) -> new Failed(Problem.UNAVAILABLE, why);
      // The node withdraws the claim of a local process.
      case Registration.Unknown(_, String why) -> new Failed(Problem.UNAVAILABLE, why);
      case Registration.Registered _, Registration.NotAlive _ -> justLost(name);
    };
  }

  private static RegistryReply justLost(ProcessName name) {
    return new Failed(Problem.UNAVAILABLE, "the lease has just lost " + name);
  }

  CompletableFuture<RegistryReply> release(ProcessName name) {
    Holding holding = held.remove(name.value());
    if (holding == null) {
      return completedFuture(new Done());
    }
    room.giveBack(holding.bytes());
    return change(name, NameReleases.of(system).release(name, pid), _ -> new Done());
  }

  /** Starts the transfer of all the names, or of none if they do not fit. */
  Optional<Failed> inherit(Pid from, List<Holding> holdings) {
    for (Holding holding : holdings) {
      Optional<Failed> refusal = room.take(holding.bytes());
      if (refusal.isPresent()) {
        return refusal;
      }
      held.put(holding.name(), holding);
    }
    for (Holding holding : holdings) {
      var name = new ProcessName(holding.name());
      var over = new CompletableFuture<RegistryReply>();
      var _ = change(name, over, reply -> reply);
      transfer(name, from, () -> over.complete(new Done()));
    }
    return Optional.empty();
  }

  private void transfer(ProcessName name, Pid from, Runnable onEnd) {
    var _ =
        names
            .transferAsync(name, from, pid)
            .thenAccept(
                result -> {
                  if (!(result instanceof Registration.Registered)
                      && system.isAlive(pid)
                      && isOwner(name.value(), from)) {
                    system.timers().after(RETRY, () -> transfer(name, from, onEnd));
                  } else {
                    onEnd.run();
                  }
                });
  }

  private <T> CompletableFuture<RegistryReply> change(
      ProcessName name, CompletableFuture<T> step, Function<T, RegistryReply> toReply) {
    var reply =
        step.thenApplyAsync(
            result -> {
              changing.remove(name.value());
              return toReply.apply(result);
            },
            serial);
    changing.put(name.value(), reply);
    return reply;
  }

  /** Call it after the exit of the process, which has released the names. */
  void forget() {
    held.values().forEach(holding -> room.giveBack(holding.bytes()));
    held.clear();
  }
}
