package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Agenda;
import io.roster.core.internal.pace.Doubling;
import io.roster.core.naming.Registration;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Change;
import io.roster.net.wire.RegistryRequest.Holding;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.table.NameSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Grants, updates and releases the names and locks of a lease on its host, one change per name at a
 * time.
 */
final class LeaseNames {
  static final int NAMES_MAX = 10_000;
  private static final int DEFERRED_MAX = 1_024;

  /** For the list of locks. */
  private static final Map<String, String> LOCK_OWNER = Map.of("owner", "lease");

  private final LeaseWriter writer;
  private final LeaseRecord record;
  private final Pid process;
  private final NameRequests table;
  private final LeaseResources resources;
  private final Agenda agenda;
  private final Consumer<ProcessName> onLost;

  /** The names that the process has claimed. */
  private final NameSet claimed = new NameSet();

  /** The names that it has yet to take over from an earlier process. */
  private final Map<ProcessName, Missing> missing = new LinkedHashMap<>();

  /** The names with a registration under way, and the changes that wait for it. */
  private final Map<ProcessName, List<Runnable>> busy = new HashMap<>();

  private final List<Runnable> awaitingRestore = new ArrayList<>();
  private final BooleanSupplier restorer = this::restoreNext;
  private int deferred;
  private int acquiring;
  private int failedRestores;
  private boolean isBackingOff;

  private record Missing(Mode mode, long token, Map<String, String> metadata) {}

  /** {@code onLost} gets a name of the record that another process has taken. */
  LeaseNames(
      LeaseWriter writer,
      NameRequests table,
      LeaseResources resources,
      Agenda agenda,
      Consumer<ProcessName> onLost) {
    this.writer = writer;
    this.table = table;
    this.resources = resources;
    this.agenda = agenda;
    this.onLost = onLost;
    record = writer.record;
    process = writer.term.process();
  }

  boolean isClaimed(ProcessName name) {
    return claimed.contains(name);
  }

  /** Whether the record has every name that the lease has or may get, and every update. */
  boolean isSettled() {
    return busy.keySet().stream()
            .allMatch(name -> record.names.containsKey(name) && !isClaimed(name))
        && record.names.keySet().containsAll(missing.keySet());
  }

  /** Fails if the name was released after the version {@code since}. */
  void change(Change change, long since, Consumer<RegistryReply> reply) {
    ProcessName name = LeasedName.of(change);
    List<Runnable> waiting = busy.get(name);
    if (writer.isOver()) {
      reply.accept(LeaseReplies.NOT_HERE);
    } else if (change.generation() < record.generation) {
      reply.accept(new Failed(Problem.UNAVAILABLE, "a later request came first"));
    } else if (writer.isReleasedAfter(name, since)) {
      reply.accept(LeaseReplies.CANCELLED);
    } else if (waiting != null && deferred >= DEFERRED_MAX) {
      reply.accept(LeaseReplies.limit(DEFERRED_MAX, "queued requests of a lease"));
    } else {
      record.generation = change.generation();
      if (waiting != null) {
        deferred++;
        waiting.add(() -> change(change, since, reply));
      } else if (change instanceof Acquire acquire) {
        boolean isPlainLock = acquire.isLock() && acquire.metadata().isEmpty();
        // Packed here, so that the claim and the record share it.
        acquire(
            name,
            Claim.checkedMetadata(name, isPlainLock ? LOCK_OWNER : acquire.metadata()),
            acquire.waitMillis() == Acquire.OUT_OF_TURN,
            reply);
      } else {
        release(name, false);
        writer.replyWhenConfirmed(LeaseReplies.DONE, reply);
      }
    }
  }

  private void acquire(
      ProcessName name,
      Map<String, String> metadata,
      boolean isOutOfTurn,
      Consumer<RegistryReply> reply) {
    LeasedName held = record.names.get(name);
    if (held != null && isClaimed(name)) {
      repeat(held, metadata, reply);
    } else if (held != null || isClaimed(name) || missing.containsKey(name)) {
      Optional.ofNullable(missing.get(name)).ifPresent(it -> restore(name, it)); // out of turn
      reply.accept(LeaseReplies.NOT_HERE); // until it is restored
    } else if (claimed.size() + missing.size() + acquiring >= NAMES_MAX) {
      reply.accept(LeaseReplies.limit(NAMES_MAX, "names and locks of a lease"));
    } else if (isOutOfTurn) {
      writer.refuse(new Taken(process), reply); // the sender fills in the owner
    } else if (admit(name, metadata, reply)) {
      acquiring++;
      int pauses = writer.pauses();
      register(
          name,
          metadata,
          new Mode.Unique(),
          result -> {
            acquiring--;
            if (writer.isOver() || writer.pauses() != pauses) {
              table.unregister(name, process);
              reply.accept(LeaseReplies.NOT_HERE);
            } else {
              registered(name, metadata, result, reply);
            }
          });
    }
  }

  /** Replies and returns false if the cluster has no room. */
  private boolean admit(
      ProcessName name, Map<String, String> metadata, Consumer<RegistryReply> reply) {
    Optional<String> refusal = resources.refusal(name, metadata, isClaimed(name));
    refusal.map(LeaseReplies::noRoom).ifPresent(reply);
    return refusal.isEmpty();
  }

  private void repeat(
      LeasedName held, Map<String, String> metadata, Consumer<RegistryReply> reply) {
    if (!held.metadata().equals(metadata)) {
      update(held, metadata, reply);
      return;
    }
    if (writer.mayMeetRelease(held)) {
      writer.grant(held.name(), held.token(), held.since(), metadata);
    }
    writer.replyWhenConfirmed(new Granted(held.token()), reply);
  }

  /** Like a registration, it changes the claim and then the record. The token stays. */
  private void update(
      LeasedName held, Map<String, String> metadata, Consumer<RegistryReply> reply) {
    ProcessName name = held.name();
    if (!admit(name, metadata, reply)) {
      return;
    }
    register(
        name,
        metadata,
        new Mode.Update(),
        result -> updated(name, metadata, result.result(), reply));
  }

  private void updated(
      ProcessName name,
      Map<String, String> metadata,
      Registration result,
      Consumer<RegistryReply> reply) {
    LeasedName held = record.names.get(name);
    if (held == null || !isClaimed(name)) {
      reply.accept(LeaseReplies.NOT_HERE);
    } else if (result instanceof Registration.Registered) {
      writer.grant(name, held.token(), held.since(), metadata);
      writer.replyWhenConfirmed(new Granted(held.token()), reply);
    } else {
      reply.accept(
          result instanceof Registration.Refused(_, String why)
              ? new Failed(
                  why.startsWith(Mode.Update.UNSUPPORTED) ? Problem.INVALID : Problem.UNAVAILABLE,
                  why)
              : LeaseReplies.NOT_HERE);
    }
  }

  private void registered(
      ProcessName name,
      Map<String, String> metadata,
      ClientLeaseInput.Registered result,
      Consumer<RegistryReply> reply) {
    Optional<Claim> claim = ownClaim(result);
    if (claim.isPresent()) {
      claimed.add(name);
      missing.remove(name);
      writer.grant(name, claim.get().epoch(), claim.get().since(), metadata);
      writer.replyWhenConfirmed(new Granted(claim.get().epoch()), reply);
      return;
    }
    switch (result.result()) {
      case Registration.AlreadyRegistered(_, Pid owner) -> writer.refuse(new Taken(owner), reply);
      case Registration.Refused(_, String why) ->
          reply.accept(new Failed(Problem.UNAVAILABLE, why));
      // The node withdraws the claim of a local process.
      case Registration.Unknown(_, String why) ->
          reply.accept(new Failed(Problem.UNAVAILABLE, why));
      case Registration.Registered _, Registration.NotAlive _ ->
          reply.accept(LeaseReplies.NOT_HERE);
    }
  }

  /**
   * Withdraws the grants that the holder does not know of. The other nodes may have declared this
   * one dead, and granted the names again.
   */
  void paused() {
    writer.paused().forEach(name -> release(name, false));
  }

  private Optional<Claim> ownClaim(ClientLeaseInput.Registered result) {
    return result
        .holder()
        .filter(
            claim ->
                claim.owner().equals(process)
                    && result.result() instanceof Registration.Registered);
  }

  void release(ProcessName name, boolean isLost) {
    writer.drop(name, isLost);
    forget(name);
    restoreMore();
  }

  /** Makes the claims follow the record, after an adoption or a merge. */
  void reconcile() {
    claimed.stream().filter(name -> !record.names.containsKey(name)).forEach(this::forget);
    missing
        .entrySet()
        .removeIf(it -> isInRecord(it.getValue()) && !record.names.containsKey(it.getKey()));
    for (LeasedName name : record.names.values()) {
      if (!isClaimed(name.name())) {
        missing.put(
            name.name(),
            new Missing(
                new Mode.Restore(name.reservation(process)), name.token(), name.metadata()));
      }
    }
    restoreMore();
  }

  private static boolean isInRecord(Missing name) {
    return name.mode instanceof Mode.Restore;
  }

  /** Takes over the names of a lease on an older node, which has no record. */
  void inherit(Pid from, List<Holding> holdings) {
    for (Holding holding : holdings) {
      var name = new ProcessName(holding.name());
      missing.put(name, new Missing(new Mode.Transfer(from), holding.token(), Map.of()));
    }
    restoreMore();
  }

  /** Runs {@code task} when no name is missing, or the term is over. */
  void whenRestored(Runnable task) {
    awaitingRestore.add(task);
    restoreMore();
  }

  private void restoreMore() {
    if (missing.isEmpty() && !awaitingRestore.isEmpty()) {
      var tasks = List.copyOf(awaitingRestore);
      awaitingRestore.clear();
      tasks.forEach(Runnable::run);
    }
    if (!missing.isEmpty()) {
      table.restoreInTurn(restorer);
    }
  }

  private boolean restoreNext() {
    if (isBackingOff) {
      return false;
    }
    var next = missing.entrySet().stream().filter(it -> !busy.containsKey(it.getKey())).findFirst();
    next.ifPresent(it -> restore(it.getKey(), it.getValue()));
    return next.isPresent();
  }

  private void restore(ProcessName name, Missing wanted) {
    Runnable done = table.startRestoring(LeasedName.bytes(name.value(), wanted.metadata));
    register(
        name,
        wanted.metadata,
        wanted.mode,
        result -> {
          restored(name, result);
          done.run();
        });
  }

  private void backOff() {
    if (!isBackingOff) {
      isBackingOff = true;
      agenda.after(
          Doubling.delay(LeaseTimes.RETRY, LeaseTimes.RESTORE_RETRY_MAX, failedRestores++),
          () -> {
            isBackingOff = false;
            restoreMore();
          });
    }
  }

  private void restored(ProcessName name, ClientLeaseInput.Registered result) {
    Missing wanted = missing.get(name);
    Optional<Claim> claim = ownClaim(result);
    if (wanted == null) {
      table.unregister(name, process);
    } else if (claim.isPresent()) {
      failedRestores = 0;
      missing.remove(name);
      claimed.add(name);
      if (!isInRecord(wanted)) {
        writer.put(
            new LeasedName(
                name,
                wanted.token,
                claim.get().since(),
                claim.get().metadata(),
                record.nextVersion()));
      } else if (!claim.get().metadata().equals(wanted.metadata)) {
        // A merge has changed the record meanwhile.
        Optional.ofNullable(record.names.get(name)).ifPresent(it -> table.reserve(it, process));
      }
    } else if (isLost(wanted, result)) {
      missing.remove(name);
      onLost.accept(name);
    } else {
      missing.remove(name);
      missing.put(name, wanted); // behind the others
      backOff();
    }
  }

  private static boolean isLost(Missing wanted, ClientLeaseInput.Registered result) {
    return wanted.mode instanceof Mode.Transfer(Pid from)
        ? result.holder().filter(claim -> claim.owner().equals(from)).isEmpty()
        : result.result() instanceof Registration.AlreadyRegistered;
  }

  private void register(
      ProcessName name,
      Map<String, String> metadata,
      Mode mode,
      Consumer<ClientLeaseInput.Registered> then) {
    var waiting = new ArrayList<Runnable>(0);
    busy.put(name, waiting);
    table.register(
        name,
        process,
        metadata,
        mode,
        result -> {
          then.accept(result);
          busy.remove(name);
          deferred -= waiting.size();
          waiting.forEach(Runnable::run);
          restoreMore();
        });
  }

  /** Drops the claims of a lease that is about to end. Its record still reserves the names. */
  void withdraw() {
    claimed.stream().forEach(name -> table.unregister(name, process));
    claimed.clear();
  }

  private void forget(ProcessName name) {
    missing.remove(name);
    if (claimed.remove(name)) {
      table.unregister(name, process);
    }
  }

  /** Call it when the term is over. The exit of the process releases the claims. */
  void close() {
    claimed.clear();
    missing.clear();
    restoreMore();
  }
}
