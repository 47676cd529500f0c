package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.StoreClient;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A shard that this node has opened, with the workers that run in it. Thread-safe. Its lock also
 * guards its {@link Slot}s, so a parcel either reaches a worker before that decides to exit, or
 * waits for the next process.
 */
public final class Shard {

  /** What a shard needs of its node. Thread-safe and non-blocking; called under the lock. */
  public interface Host {

    StoreClient store();

    /** Starts the process of a slot. Throws {@link IllegalStateException} if the node is full. */
    Slot.Body spawn(Slot slot);

    /** Why a worker must not start now. */
    Optional<String> refusal(ProcessName worker);

    /** Whether a handler of this node seems to wait for a reply of this process. */
    default boolean isAwaited(Pid process) {
      return false;
    }

    WorkingSide side();

    /** Stores the unsaved state of a worker that has lost its lease. */
    void keep(Header lease, Kept state);

    /** Calls {@link ShardNode#onChanged} on that node's thread. */
    void onChanged(Shard shard);
  }

  /** The life of a shard on one node. */
  public enum Phase {
    /** Its workers wait for the messages of their predecessors. */
    ARRIVING,
    OPEN,
    /** It takes parcels, but its workers begin nothing new. */
    PAUSED,
    /** Paused, with all states stored. It takes no parcels. */
    SEALED,
    /** It takes no parcels, and its workers exit. */
    ENDING,
    /** The store has fenced it, or its declared worker has ended. */
    LOST
  }

  private static final int UNCERTAIN_MAX = 1_000;

  final Host host;
  final boolean holdsAnswers;
  private final Map<ProcessName, Slot> slots = new LinkedHashMap<>();

  /** While it is paused: the slots that still run code or write. */
  private final Set<Slot> restless = new HashSet<>();

  private Predicate<Slot> heldBack = _ -> false;

  private volatile Header lease;
  private volatile Phase phase = Phase.ARRIVING;

  /** The workers with a write of unknown result under this lease. If it is full, all count. */
  private final Set<ProcessName> uncertain = new HashSet<>();

  /** {@code holdsAnswers} is that of its type's durability. */
  public Shard(Header lease, boolean holdsAnswers, Host host) {
    this.lease = lease;
    this.holdsAnswers = holdsAnswers;
    this.host = host;
  }

  public Header lease() {
    return lease;
  }

  public Phase phase() {
    return phase;
  }

  public synchronized List<Slot> slots() {
    return List.copyOf(slots.values());
  }

  public synchronized int size() {
    return slots.size();
  }

  public synchronized Optional<Slot> find(ProcessName worker) {
    return Optional.ofNullable(slots.get(worker));
  }

  /** Takes a parcel, unless {@code term} is closed. */
  public synchronized boolean offer(long term, Parcel parcel) {
    if (term != lease.term() || !takesParcels()) {
      return false;
    }
    if (!failIfOtherType(parcel, lease.type())) {
      dispatch(parcel);
    }
    return true;
  }

  boolean takesParcels() {
    return phase == Phase.OPEN || phase == Phase.PAUSED;
  }

  private void dispatch(Parcel parcel) {
    ProcessName worker = parcel.worker();
    Slot slot = slots.get(worker);
    if (slot == null) {
      Optional<String> refusal = parcel.kind().isStop() ? Optional.empty() : host.refusal(worker);
      if (refusal.isPresent()) {
        parcel.fail(cannotStart(worker, refusal.get()));
        return;
      }
      try {
        slot = add(worker, false);
      } catch (IllegalStateException full) {
        parcel.fail(cannotStart(worker, String.valueOf(full.getMessage())));
        return;
      }
    }
    slot.take(parcel);
  }

  /** Fails a parcel that expects another type than its worker has. Returns whether it did. */
  public static boolean failIfOtherType(Parcel parcel, String type) {
    if (parcel.type().isEmpty() || parcel.type().equals(type)) {
      return false;
    }
    parcel.fail(
        new CallFailure.NotSent(
            "expected worker %s to have type %s, got: %s"
                .formatted(parcel.worker(), parcel.type(), type)));
    return true;
  }

  public static CallFailure.NotSent cannotStart(ProcessName worker, String reason) {
    return new CallFailure.NotSent("worker " + worker + " cannot start: " + reason);
  }

  public static CallFailure unreachable(ProcessName worker) {
    return new CallFailure.ServerDown(null, new ExitReason.StateUnreachable(worker));
  }

  private Slot add(ProcessName worker, boolean hasMoved) {
    var slot = new Slot(this, worker, hasMoved);
    slots.put(worker, slot);
    slot.load();
    return slot;
  }

  /** Starts the declared worker if it has no process. Returns false if it has to wait. */
  synchronized boolean startDeclared() {
    ProcessName worker = lease.shard().key();
    if (phase != Phase.OPEN || !slots.isEmpty()) {
      return true;
    }
    try {
      if (host.refusal(worker).isEmpty()) {
        var _ = add(worker, false);
      }
    } catch (IllegalStateException _) {
      // The node is full. Senders learn that.
    }
    return !slots.isEmpty();
  }

  /** Creates the successors of workers that move here. Empty if the node is full. */
  synchronized Optional<List<Pid>> receive(List<ProcessName> workers) {
    try {
      return Optional.of(workers.stream().map(worker -> add(worker, true).pid()).toList());
    } catch (IllegalStateException _) {
      return Optional.empty();
    }
  }

  /** Whether all workers that have moved here run. */
  synchronized boolean hasSettled() {
    return slots.values().stream().noneMatch(Slot::isArriving);
  }

  /** Opens or continues, perhaps under a new lease that has followed the last one directly. */
  void open(Header current) {
    open(current, _ -> false);
  }

  /** Workers that {@code isHeldBack} matches begin nothing new. It is called under the lock. */
  synchronized void open(Header current, Predicate<Slot> isHeldBack) {
    if (phase != Phase.LOST && phase != Phase.ENDING) {
      if (current.term() != lease.term()) {
        uncertain.clear();
      }
      lease = current;
      heldBack = isHeldBack;
      enter(Phase.OPEN);
    }
  }

  synchronized void pause() {
    if (phase == Phase.OPEN) {
      enter(Phase.PAUSED);
    }
  }

  private void enter(Phase next) {
    phase = next;
    restless.clear();
    slots().forEach(Slot::advance);
  }

  /** Stops taking parcels if every worker is at rest. Returns the workers then. */
  synchronized Optional<List<ProcessName>> seal() {
    if (phase != Phase.PAUSED || !restless.isEmpty()) {
      return Optional.empty();
    }
    phase = Phase.SEALED;
    return Optional.of(List.copyOf(slots.keySet()));
  }

  /** Sends each worker of a sealed shard to its successor. */
  synchronized void moveTo(List<ProcessName> workers, List<Pid> successors) {
    phase = Phase.ENDING;
    for (int i = 0; i < workers.size(); i++) {
      Slot slot = slots.get(workers.get(i));
      if (slot != null) {
        slot.moveTo(successors.get(i));
      }
    }
  }

  /** Each worker handles its messages, stores its state and exits. */
  synchronized void shutDown(ExitReason reason) {
    if (phase != Phase.LOST) {
      enter(Phase.ENDING);
      slots().forEach(slot -> slot.requestStop(reason));
    }
  }

  /** Each worker exits without another write. */
  public synchronized void lose(ExitReason reason) {
    if (phase != Phase.LOST) {
      phase = Phase.LOST;
      slots().forEach(slot -> slot.lose(reason));
      host.onChanged(this);
    }
  }

  /** Whether workers may run their code. */
  boolean isRunning() {
    return phase == Phase.OPEN || phase == Phase.ENDING;
  }

  /** Whether a worker that has work must leave it for its successor. */
  boolean holdsBack(Slot slot) {
    return phase == Phase.OPEN && heldBack.test(slot);
  }

  /** The workers that keep a paused shard from being sealed. */
  synchronized List<ProcessName> restless() {
    return restless.stream().map(Slot::name).toList();
  }

  /** Whether an earlier attempt to write may still be on its way to the store. */
  boolean hasUncertainWrite(ProcessName worker) {
    return uncertain.size() >= UNCERTAIN_MAX || uncertain.contains(worker);
  }

  void onUncertainWrite(ProcessName worker) {
    if (uncertain.size() < UNCERTAIN_MAX) {
      uncertain.add(worker);
    }
  }

  void onAdvanced(Slot slot, boolean isAtRest) {
    if (phase == Phase.PAUSED) {
      if (!isAtRest) {
        restless.add(slot);
      } else if (restless.remove(slot) && restless.isEmpty()) {
        host.onChanged(this);
      }
    }
  }

  /**
   * Removes a slot, and passes its parcels to the next process.
   *
   * @return those to give back
   */
  List<Parcel> remove(Slot slot, List<Parcel> parcels) {
    slots.remove(slot.name(), slot);
    onAdvanced(slot, true);
    if (takesParcels()) {
      parcels.forEach(this::dispatch);
    }
    if (slots.isEmpty() && (lease.shard().isDeclared() || !takesParcels())) {
      host.onChanged(this);
    }
    return takesParcels() ? List.of() : parcels;
  }
}
