package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.activation.LoopPort;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.activation.ShardPort;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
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
 * guards its {@link Activation}s, so an envelope either reaches a worker before that decides to
 * exit, or waits for the next process.
 */
public final class Shard implements ShardPort {

  /** What a shard needs of its node. Thread-safe and non-blocking; called under the lock. */
  public interface Host {

    StoreClient store();

    /**
     * Starts the process of an activation. Throws {@link IllegalStateException} if the node is
     * full.
     */
    LoopPort spawn(Activation worker);

    /** Why a worker must not start now. */
    Optional<String> refusal(ProcessName worker);

    /** Whether a handler of this node seems to wait for a reply of this process. */
    default boolean isAwaited(Pid process) {
      return false;
    }

    WorkingSide side();

    /** Stores the unsaved state of a worker that has lost its ownership. */
    void keep(Ownership ownership, Kept state);

    /** Calls {@link ShardNode#onChanged} on that node's thread. */
    void onChanged(Shard shard);

    /** Calls {@link ShardNode#onNewerState} on that node's thread. */
    void onNewerState(ShardId shard, int version);
  }

  /** The life of a shard on one node. */
  public enum Phase {
    /** Its workers wait for the messages of their predecessors. */
    ARRIVING,
    OPEN,
    /** It takes envelopes, but its workers begin nothing new. */
    PAUSED,
    /** Paused, with all states stored. It takes no envelopes. */
    SEALED,
    /** It takes no envelopes, and its workers exit. */
    ENDING,
    /** The store has fenced it, or its declared worker has ended. */
    LOST
  }

  private static final int UNCERTAIN_MAX = 1_000;

  private final Host host;
  private final boolean holdsAnswers;
  private final boolean isExclusive;
  private final Map<ProcessName, Activation> activations = new LinkedHashMap<>();

  /** While it is paused: the activations that still run code or write. */
  private final Set<Activation> restless = new HashSet<>();

  private Predicate<Activation> heldBack = _ -> false;

  private volatile Ownership ownership;
  private volatile Phase phase = Phase.ARRIVING;

  /** The workers with a write of unknown result under this ownership. If it is full, all count. */
  private final Set<ProcessName> uncertain = new HashSet<>();

  /** {@code holdsAnswers} is that of its type's durability. */
  public Shard(Ownership ownership, boolean holdsAnswers, boolean isExclusive, Host host) {
    this.ownership = ownership;
    this.holdsAnswers = holdsAnswers;
    this.isExclusive = isExclusive;
    this.host = host;
  }

  boolean isExclusive() {
    return isExclusive;
  }

  @Override
  public Ownership ownership() {
    return ownership;
  }

  public Phase phase() {
    return phase;
  }

  public synchronized List<Activation> activations() {
    return List.copyOf(activations.values());
  }

  public synchronized int size() {
    return activations.size();
  }

  public synchronized Optional<Activation> find(ProcessName worker) {
    return Optional.ofNullable(activations.get(worker));
  }

  /** Takes an envelope, unless {@code term} is closed. */
  public synchronized boolean offer(long term, ShardEnvelope envelope) {
    if (term != ownership.term() || !takesEnvelopes()) {
      return false;
    }
    if (!failIfOtherType(envelope, ownership.type())) {
      dispatch(envelope);
    }
    return true;
  }

  @Override
  public boolean takesEnvelopes() {
    return phase == Phase.OPEN || phase == Phase.PAUSED;
  }

  private void dispatch(ShardEnvelope envelope) {
    ProcessName worker = envelope.worker();
    Activation activation = activations.get(worker);
    if (activation == null) {
      Optional<String> refusal = envelope.kind().isStop() ? Optional.empty() : host.refusal(worker);
      if (refusal.isPresent()) {
        envelope.fail(Activation.cannotStart(worker, refusal.get()));
        return;
      }
      try {
        activation = add(worker, false);
      } catch (IllegalStateException full) {
        envelope.fail(Activation.cannotStart(worker, String.valueOf(full.getMessage())));
        return;
      }
    }
    activation.take(envelope);
  }

  /** Fails an envelope that expects another type than its worker has. Returns whether it did. */
  private static boolean failIfOtherType(ShardEnvelope envelope, String type) {
    if (envelope.type().isEmpty() || envelope.type().equals(type)) {
      return false;
    }
    envelope.fail(
        new CallFailure.NotSent(
            "expected worker %s to have type %s, got: %s"
                .formatted(envelope.worker(), envelope.type(), type)));
    return true;
  }

  private Activation add(ProcessName worker, boolean hasMoved) {
    var activation = new Activation(this, worker, hasMoved);
    activations.put(worker, activation);
    activation.load();
    return activation;
  }

  /** Starts the declared worker if it has no process. Returns false if it has to wait. */
  synchronized boolean startDeclared() {
    ProcessName worker = ownership.shard().key();
    if (phase != Phase.OPEN || !activations.isEmpty()) {
      return true;
    }
    try {
      if (host.refusal(worker).isEmpty()) {
        var _ = add(worker, false);
      }
    } catch (IllegalStateException _) {
      // The node is full. Senders learn that.
    }
    return !activations.isEmpty();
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
    return activations.values().stream().noneMatch(Activation::isArriving);
  }

  /** Opens or continues, perhaps under a new ownership that has followed the last one directly. */
  void open(Ownership current) {
    open(current, _ -> false);
  }

  /** Workers that {@code isHeldBack} matches begin nothing new. It is called under the lock. */
  synchronized void open(Ownership current, Predicate<Activation> isHeldBack) {
    if (phase != Phase.LOST && phase != Phase.ENDING) {
      if (current.term() != ownership.term()) {
        uncertain.clear();
      }
      ownership = current;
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
    activations().forEach(Activation::advance);
  }

  /** Stops taking envelopes if every worker is at rest. Returns the workers then. */
  synchronized Optional<List<ProcessName>> seal() {
    if (phase != Phase.PAUSED || !restless.isEmpty()) {
      return Optional.empty();
    }
    phase = Phase.SEALED;
    return Optional.of(List.copyOf(activations.keySet()));
  }

  /** Sends each worker of a sealed shard to its successor. */
  synchronized void moveTo(List<ProcessName> workers, List<Pid> successors) {
    phase = Phase.ENDING;
    for (int i = 0; i < workers.size(); i++) {
      Activation activation = activations.get(workers.get(i));
      if (activation != null) {
        activation.moveTo(successors.get(i));
      }
    }
  }

  /** Each worker handles its messages, stores its state and exits. */
  synchronized void shutDown(ExitReason reason) {
    if (phase != Phase.LOST) {
      enter(Phase.ENDING);
      activations().forEach(activation -> activation.requestStop(Ending.of(reason)));
    }
  }

  /** Each worker exits without another write. */
  @Override
  public synchronized void lose(Ending ending) {
    if (phase != Phase.LOST) {
      phase = Phase.LOST;
      activations().forEach(activation -> activation.lose(ending));
      host.onChanged(this);
    }
  }

  @Override
  public StoreClient store() {
    return host.store();
  }

  @Override
  public LoopPort spawn(Activation worker) {
    return host.spawn(worker);
  }

  @Override
  public boolean holdsAnswers() {
    return holdsAnswers;
  }

  @Override
  public boolean isStoreAway() {
    return host.side().isStoreAway();
  }

  @Override
  public void checkMayRun() {
    if (!host.side().scope(isExclusive).mayRun()) {
      lose(Ending.QUORUM_LOST);
    }
  }

  @Override
  public boolean checkMayAcknowledge() {
    boolean may = host.side().scope(isExclusive).mayAcknowledge();
    if (!may) {
      lose(Ending.QUORUM_LOST);
    }
    return may;
  }

  @Override
  public void keep(Kept state) {
    host.keep(ownership, state);
  }

  @Override
  public void onNewerState(int version) {
    host.onNewerState(ownership.shard(), version);
  }

  @Override
  public boolean isSealed() {
    return phase == Phase.SEALED;
  }

  @Override
  public boolean isRunning() {
    return phase == Phase.OPEN || phase == Phase.ENDING;
  }

  @Override
  public boolean holdsBack(Activation activation) {
    return phase == Phase.OPEN && heldBack.test(activation);
  }

  /** The workers that keep a paused shard from being sealed. */
  synchronized List<ProcessName> restless() {
    return restless.stream().map(Activation::name).toList();
  }

  @Override
  public boolean hasUncertainWrite(ProcessName worker) {
    return uncertain.size() >= UNCERTAIN_MAX || uncertain.contains(worker);
  }

  @Override
  public void onUncertainWrite(ProcessName worker) {
    if (uncertain.size() < UNCERTAIN_MAX) {
      uncertain.add(worker);
    }
  }

  @Override
  public void onAdvanced(Activation activation, boolean isAtRest) {
    if (phase == Phase.PAUSED) {
      if (!isAtRest) {
        restless.add(activation);
      } else if (restless.remove(activation) && restless.isEmpty()) {
        host.onChanged(this);
      }
    }
  }

  @Override
  public List<ShardEnvelope> remove(Activation activation, List<ShardEnvelope> envelopes) {
    activations.remove(activation.name(), activation);
    onAdvanced(activation, true);
    if (takesEnvelopes()) {
      envelopes.forEach(this::dispatch);
    }
    if (activations.isEmpty() && (ownership.shard().isDeclared() || !takesEnvelopes())) {
      host.onChanged(this);
    }
    return takesEnvelopes() ? List.of() : envelopes;
  }
}
