package io.roster.node.fleet.internal.activation;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.mail.StoredWork;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.StoreClient.Reply;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One worker on one node, from the load of its row to its exit. It follows a {@link Life}, and
 * decides which {@link NextStep} its {@link WorkerLoop} may take and when its {@link RowWriter}
 * writes. Thread-safe; guarded by the shard's lock.
 *
 * <p>It outlasts its process until its last write has ended, so the next activation loads a row
 * that no earlier write can change.
 */
public final class Activation {
  /** How many handled messages can wait for a write, and how many envelopes for a process. */
  public static final int WAITING_MAX = 10_000;

  /** What the process does, as of its last call. */
  private enum Turn {
    IDLE,
    /** It has work that it may not begin, and needs a nudge when it may. */
    WAITING,
    RUNNING
  }

  private final ShardPort shard;
  private final LoopPort loop;
  private final ProcessName name;
  private final boolean hasMoved;
  private final RowWriter writer;

  private volatile Life life = Life.LOADING;

  /** Present from {@link Life#ENDING} on. */
  private @Nullable Ending ending;

  private Turn turn = Turn.IDLE;

  /** What the process starts with, or has to merge. */
  private @Nullable Row row;

  /** Whether the process has a later state than the writer, and encodes it on demand. */
  private boolean hasUnencodedState;

  /** The stop that waits for the deletion. */
  private @Nullable ShardEnvelope stop;

  /**
   * Wakes before the start, or any envelopes for the next activation. Null while there are none.
   */
  private @Nullable List<ShardEnvelope> waiting;

  /** Starts the process. The caller holds the lock, and {@link #load} must follow. */
  public Activation(ShardPort shard, ProcessName name, boolean hasMoved) {
    this.shard = shard;
    this.name = name;
    this.hasMoved = hasMoved;
    loop = shard.spawn(this);
    writer = new RowWriter(this, shard, loop);
  }

  public static CallFailure.NotSent cannotStart(ProcessName worker, String reason) {
    return new CallFailure.NotSent("worker " + worker + " cannot start: " + reason);
  }

  public static CallFailure unreachable(ProcessName worker) {
    return new CallFailure.ServerDown(null, new ExitReason.StateUnreachable(worker));
  }

  public ProcessName name() {
    return name;
  }

  public Ownership ownership() {
    return shard.ownership();
  }

  public boolean isDeclared() {
    return ownership().shard().isDeclared();
  }

  /** Changes with each restart. */
  public Pid pid() {
    return loop.pid();
  }

  public Life life() {
    return life;
  }

  /** Whether it continues a process of another node. */
  public boolean hasMoved() {
    return hasMoved;
  }

  /** Roughly how many messages its process has received but not handled. */
  public int heldMessages() {
    return loop.heldMessages();
  }

  /** When it last handled a message. */
  public long usedNanos() {
    return loop.usedNanos();
  }

  /** Empty before its start. */
  public Optional<StoredWork> work() {
    synchronized (shard) {
      return writer.work();
    }
  }

  /** The size of its sends and timers; zero if that is small. */
  public long workBytes() {
    synchronized (shard) {
      return writer.workBytes();
    }
  }

  /** Whether it is an id that has no stored state, as far as it has read. */
  public boolean isUnstored() {
    synchronized (shard) {
      return !isDeclared() && !writer.hasRow();
    }
  }

  /** Whether it holds something that a passivation would end. */
  public boolean isPinned() {
    return loop.isPinned();
  }

  /** Passivates a worker with an id, unless it has messages or is pinned. */
  public void evict() {
    loop.evict();
  }

  // The shard's side. These methods need its lock.

  /** Whether it has moved here, and has yet to start. */
  public boolean isArriving() {
    return hasMoved && !writer.hasStarted() && !life.isOver() && life != Life.UNREACHABLE;
  }

  public void take(ShardEnvelope envelope) {
    boolean takesMessages = takesMessages();
    if (takesMessages && life == Life.UNREACHABLE && isWake(envelope)) {
      envelope.fail(unreachable(name));
    } else if (takesMessages && life == Life.DORMANT && isFind(envelope)) {
      envelope.fail(new CallFailure.NoSuchName(name));
    } else if (!takesMessages || (isWake(envelope) && !isUp())) {
      addWaiting(envelope);
    } else if (envelope.kind().isStop()) {
      stop = envelope;
      loop.requestStop(Ending.STOPPED);
      advance();
    } else {
      envelope.deliver(pid());
    }
  }

  private boolean takesMessages() {
    return !isStopping() && loop.isAlive();
  }

  private boolean isStopping() {
    return ending != null || stop != null;
  }

  private static boolean isWake(ShardEnvelope envelope) {
    return envelope.kind() == ShardEnvelope.Kind.WAKE || isFind(envelope);
  }

  private static boolean isFind(ShardEnvelope envelope) {
    return envelope.kind() == ShardEnvelope.Kind.FIND;
  }

  private boolean isUp() {
    return writer.hasStarted() && !writer.isNew();
  }

  private void addWaiting(ShardEnvelope envelope) {
    if (waiting == null) {
      waiting = new ArrayList<>(1);
    }
    if (waiting.size() >= WAITING_MAX || !envelope.reserve()) {
      envelope.fail(new CallFailure.Overloaded(pid(), waiting.size()));
    } else {
      waiting.add(envelope);
      advance();
    }
  }

  private List<ShardEnvelope> takeWaiting() {
    List<ShardEnvelope> envelopes = waiting == null ? List.of() : waiting;
    waiting = null;
    return envelopes;
  }

  public void moveTo(Pid successor) {
    lose(Ending.of(new ExitReason.Moved(successor)));
    ending = requireNonNull(ending).movingTo(successor);
  }

  /** Ends it without another write. */
  public void lose(Ending loss) {
    if (isCutOff()) {
      return;
    }
    Ending before = end(loss);
    ending = before.cutOff(writer.write().hasDeleted() ? before : loss);
    loop.onCutOff(loss);
    if (loss.cause() == Ending.Cause.QUORUM_LOST) {
      writer.abandon();
    }
    advance();
  }

  /** Does what has become possible. */
  public void advance() {
    if (life == Life.GONE) {
      return;
    }
    if (hasUnencodedState && wantsState()) {
      writer.count();
      loop.nudge();
      shard.onAdvanced(this, false);
      return;
    }
    if (writer.write().phase() == Write.Phase.IDLE && !isCutOff()) {
      if (deletes()) {
        writer.delete();
      } else {
        writer.storeIfDue(
            ending != null || !shard.isRunning() || (writer.isNew() && waiting != null));
      }
    }
    writer.count();
    if (life == Life.ENDING && isSettled() && turn != Turn.RUNNING) {
      life = life.to(Life.EXITING);
      loop.nudge();
    } else if (ending == null && turn == Turn.WAITING && mayRun()) {
      turn = Turn.IDLE;
      loop.nudge();
    }
    shard.onAdvanced(this, turn != Turn.RUNNING && !writer.write().isRunning() && !isStopping());
  }

  // The node's side

  /** Reads the row. Later, this only looks for states to merge. */
  public void load() {
    var request = new WorkerStore.Load(ownership(), name, !shard.holdsAnswers());
    shard.store().load(request, Reply.of(it -> update(() -> onLoaded(it)), _ -> retryLoad()));
  }

  private void retryLoad() {
    synchronized (shard) {
      if (!isCutOff() && life != Life.GONE) {
        load();
      }
    }
  }

  private void onLoaded(Row result) {
    if (!writer.isLoaded() || life == Life.UNREACHABLE) {
      writer.onLoaded(result);
      row = result;
    } else if (row == null && writer.hasStarted() && !result.kept().isEmpty()) {
      row = result;
    }
    writer.onKept(result.kept());
    turn = turn == Turn.RUNNING ? turn : Turn.WAITING;
  }

  /** Ends the process after its earlier messages, unless it is about to be deleted. */
  public void requestStop(Ending end) {
    synchronized (shard) {
      if (stop == null) {
        loop.requestStop(end);
      }
    }
  }

  /** Stops waiting for the write, if it has lost the right to write. */
  public void abandonWrite() {
    update(
        () -> {
          if (isCutOff()) {
            writer.abandon();
          }
        });
  }

  /**
   * Lets the process look at its messages again, because the store is away or back.
   *
   * @param outage fails the waiting envelopes that are due
   */
  public void expire(Optional<CallFailure> outage) {
    synchronized (shard) {
      if (waiting != null && outage.isPresent()) {
        var due = new ArrayList<ShardEnvelope>();
        waiting.removeIf(envelope -> envelope.isDue() && due.add(envelope));
        due.forEach(envelope -> envelope.fail(outage.get()));
      }
      if (turn == Turn.WAITING || writer.write().isRunning() || !writer.isLoaded()) {
        loop.nudge();
      }
    }
  }

  /** Lets the store get the row back, in case it has lost it. */
  public void check() {
    demand(RowWriter.Demand.CHECK);
  }

  void demand(RowWriter.Demand demand) {
    synchronized (shard) {
      writer.demand(demand);
      advance();
    }
  }

  /** Stores the row after the running step, whatever the durability, and then runs the task. */
  void afterWrite(long step, Runnable task) {
    synchronized (shard) {
      writer.afterWrite(step, task);
    }
  }

  /**
   * Stores the state, with the result of a handler that runs now. Only for a worker whose further
   * changes are refused.
   *
   * @return tells whether that is done, and must be asked until it is
   */
  public BooleanSupplier save() {
    synchronized (shard) {
      long steps = writer.steps() + (turn == Turn.RUNNING ? 1 : 0);
      return () -> isSaved(steps);
    }
  }

  private boolean isSaved(long steps) {
    synchronized (shard) {
      demand(RowWriter.Demand.FLUSH);
      boolean hasAllSteps = !hasUnencodedState && (turn != Turn.RUNNING || writer.steps() >= steps);
      return life == Life.GONE || (hasAllSteps && writer.isUpToDate() && !isStopping());
    }
  }

  // The process's side

  /** A step that runs code ends with {@link #onStep}, {@link #stop} or {@link #onUnreachable}. */
  NextStep next(boolean hasWork) {
    synchronized (shard) {
      turn = Turn.IDLE;
      shard.checkMayRun();
      if (ending != null) {
        return life == Life.EXITING ? lastStep(ending) : NextStep.WAIT;
      }
      Row due = row;
      if (!hasWork && due == null) {
        writer.demand(writer.isNew() ? RowWriter.Demand.FLUSH : RowWriter.Demand.NONE);
        advance();
        return NextStep.WAIT;
      }
      if (!mayRun()
          || (!writer.hasStarted() && stop != null)
          || (due == null && stop == null && !loop.hasRoom())) {
        turn = Turn.WAITING;
        return NextStep.WAIT;
      }
      if (due == null && life == Life.UNREACHABLE) {
        return NextStep.WAIT;
      }
      turn = Turn.RUNNING;
      return due == null ? NextStep.SERVE : stepFor(due);
    }
  }

  private NextStep stepFor(Row loaded) {
    if (writer.hasStarted()) {
      row = null;
      return new NextStep.Merge(loaded.kept());
    }
    row = loaded.kept().isEmpty() ? null : loaded;
    var start = new NextStep.Start(loaded, life == Life.UNREACHABLE);
    life = life.to(Life.STARTING);
    return start;
  }

  private boolean mayRun() {
    return writer.isLoaded()
        && shard.isRunning()
        && (stop != null || !shard.holdsBack(this))
        && (writer.unreleased() == 0 || !loop.isOutputFull())
        && (!shard.holdsAnswers() || (writer.unreleased() < WAITING_MAX && !shard.isStoreAway()));
  }

  private NextStep lastStep(Ending end) {
    boolean isReplaced = end.isCutOff() && !writer.write().hasDeleted() && !end.isStop();
    return new NextStep.Exit(end, writer.possiblyStored(), isReplaced);
  }

  void onDormant() {
    synchronized (shard) {
      enter(Life.DORMANT);
      if (waiting != null && takesMessages()) {
        List<ShardEnvelope> finds = waiting.stream().filter(Activation::isFind).toList();
        waiting.removeIf(Activation::isFind);
        finds.forEach(this::take);
      }
    }
  }

  /** A dormant worker is about to start its server. */
  void onWoken() {
    enter(Life.STARTING);
  }

  void onStarted() {
    enter(Life.SERVING);
  }

  void onCrashed() {
    enter(Life.RESTARTING);
  }

  /** Does nothing if another thread has ended the activation during the step. */
  private void enter(Life next) {
    synchronized (shard) {
      life = life.isOver() ? life : life.to(next);
    }
  }

  /** Whether the envelopes that it leaves go to another activation in this shard. */
  boolean isFollowedHere() {
    return shard.takesEnvelopes();
  }

  /** Whether a sender waits for the worker to run. */
  boolean hasWake() {
    synchronized (shard) {
      return waiting != null && waiting.stream().anyMatch(Activation::isWake);
    }
  }

  /** Whether such a sender also wants an id that does not exist. */
  boolean hasCreatingWake() {
    synchronized (shard) {
      return waiting != null && waiting.stream().anyMatch(it -> isWake(it) && !isFind(it));
    }
  }

  /** Only newer code can read the loaded state. */
  void onNewerState(int version) {
    synchronized (shard) {
      shard.onNewerState(version);
    }
  }

  /** The process has decoded the loaded row, so the first write can be a patch. */
  void onDecoded(RowSnapshot loaded) {
    synchronized (shard) {
      writer.onDecoded(loaded);
    }
  }

  /** The process has taken {@code count} steps, and has this row. */
  void onStep(long count, Snapshot latest) {
    synchronized (shard) {
      boolean isFirst = !writer.hasStarted();
      turn = Turn.IDLE;
      writer.onStep(count, latest);
      if (isFirst && isUp()) {
        answerWakes();
      }
      advance();
    }
  }

  /** Like {@link #onStep} and {@link #stop}, with one write for both. */
  void onLastStep(long count, Snapshot latest, Ending end) {
    synchronized (shard) {
      writer.onStep(count, latest);
      stop(end);
    }
  }

  /** The row contains the kept states with these ids. */
  void onMerged(List<String> ids, Snapshot latest) {
    synchronized (shard) {
      writer.onMerged(ids);
      onStep(writer.steps(), latest);
    }
  }

  /** A hash of the latest row, which tells whether a kept state continues it. */
  long rowHash() {
    synchronized (shard) {
      return writer.latestHash();
    }
  }

  /** The running handler's state is not encoded until the activation {@link #wantsState}. */
  void onUnencoded() {
    synchronized (shard) {
      hasUnencodedState = true;
    }
  }

  /** Only the process changes this, so it needs no lock to ask. */
  boolean hasUnencodedState() {
    return hasUnencodedState;
  }

  /** Whether the process must encode its state, and call {@link #onEncoded}. */
  boolean wantsState() {
    synchronized (shard) {
      return !life.hasExited()
          && (writer.hasDemand() || ending != null || row != null || !shard.isRunning());
    }
  }

  void onEncoded(Snapshot latest) {
    synchronized (shard) {
      hasUnencodedState = false;
      writer.onStep(writer.steps(), latest);
      advance();
    }
  }

  /** The server does not start, because the row is lost. The process may {@link #load} again. */
  void onUnreachable() {
    synchronized (shard) {
      turn = Turn.IDLE;
      enter(Life.UNREACHABLE);
      failWakes(unreachable(name));
      advance();
    }
  }

  /** Like {@link #stop}, for a start that has failed. */
  void failStart(Ending end, CallFailure failure) {
    synchronized (shard) {
      failWakes(failure);
      stop(end);
    }
  }

  void answerWakes() {
    if (takesMessages()) {
      takeWaiting().forEach(wake -> wake.deliver(pid()));
    }
  }

  private void failWakes(CallFailure failure) {
    if (!isStopping()) {
      takeWaiting().forEach(wake -> wake.fail(failure));
    }
  }

  /** Ends an idle worker. {@code isIdle} runs while no envelope can arrive. */
  boolean passivate(BooleanSupplier isIdle, boolean deletes) {
    synchronized (shard) {
      boolean isWanted = waiting != null && !waiting.isEmpty();
      if (ending != null || !shard.isRunning() || isWanted || !isIdle.getAsBoolean()) {
        return false;
      }
      stop(Ending.PASSIVATED.deletingIf(deletes));
      return true;
    }
  }

  /** The process wants to exit. */
  void stop(Ending end) {
    synchronized (shard) {
      endTurn(end);
      advance();
    }
  }

  private void endTurn(Ending end) {
    turn = Turn.IDLE;
    ending = end(end).deletingIf(stop != null);
  }

  /** The first reason stays. */
  private Ending end(Ending end) {
    if (ending == null) {
      ending = end;
      life = life.to(Life.ENDING);
    }
    return ending;
  }

  /**
   * The process has exited. Only the first call counts.
   *
   * @param unhandled what the next activation gets first
   */
  void onExited(Ending end, List<ShardEnvelope> unhandled) {
    update(
        () -> {
          if (!life.hasExited()) {
            var envelopes = new ArrayList<>(unhandled);
            envelopes.addAll(takeWaiting());
            waiting = envelopes;
            if (shard.isSealed()) {
              lose(ending == null ? Ending.of(end.reason()) : ending.afterExit(end.reason()));
            }
            endTurn(end);
            life = life.to(Life.EXITED);
          }
        });
  }

  // The writer's side

  boolean isCutOff() {
    return ending != null && ending.isCutOff();
  }

  private boolean deletes() {
    return ending != null && ending.deletes();
  }

  /** Whether its deletion leaves no row. */
  boolean isPurged() {
    return stop != null && stop.kind() == ShardEnvelope.Kind.PURGE;
  }

  void onDeleted() {
    if (stop != null) {
      stop.deliver(pid());
      stop = null;
    }
  }

  /** Makes a change after which the activation may be gone. The caller must not hold the lock. */
  void update(Runnable change) {
    List<ShardEnvelope> unwanted;
    synchronized (shard) {
      change.run();
      advance();
      unwanted = life == Life.EXITED && isSettled() ? remove(requireNonNull(ending)) : List.of();
    }
    for (ShardEnvelope envelope : unwanted) {
      envelope.giveBack(ownership());
    }
  }

  /** Whether the store has all that it will get. */
  private boolean isSettled() {
    return !writer.write().isRunning() && (writer.isLoaded() || isCutOff() || !deletes());
  }

  private List<ShardEnvelope> remove(Ending end) {
    life = life.to(Life.GONE);
    writer.count();
    writer.work().ifPresent(loop::onLeft);
    if (!shard.holdsAnswers() && !end.deletes() && !end.isStop()) {
      writer.unsaved().ifPresent(latest -> shard.keep(loop.kept(latest, writer.storedHash())));
    }
    loop.onGone(writer.write().hasDeleted());
    var envelopes = new ArrayList<>(takeWaiting());
    if (!isUp()
        && shard.takesEnvelopes()
        && !end.isStop()
        && end.cause() != Ending.Cause.PASSIVATED) {
      // Each wake would start another process that ends in the same way.
      var failure = cannotStart(name, "its process has exited: " + end.reason());
      envelopes.stream().filter(Activation::isWake).forEach(wake -> wake.fail(failure));
      envelopes.removeIf(Activation::isWake);
    }
    if (stop != null && !(end.deletes() && writer.write().phase() == Write.Phase.ABANDONED)) {
      envelopes.addFirst(stop);
    }
    return shard.remove(this, envelopes);
  }
}
