package io.roster.node.fleet.internal.shard;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One worker in its shard: decides when its process may run code, what is written, and when its
 * output leaves. Thread-safe; guarded by the lock of the {@link Shard}.
 *
 * <p>A slot has one write in flight, which it repeats until the store answers. That write covers
 * all messages that were handled before it began. The slot outlasts its process until then, so the
 * next process loads a row that no earlier write can change.
 */
public final class Slot implements StoreClient.Reply<Change.Result> {

  public static final ExitReason PASSIVATED = new ExitReason.Shutdown("passivated");
  public static final ExitReason STOPPED = new ExitReason.Shutdown("no longer desired");
  public static final ExitReason REPLACED = WorkingSide.REPLACED;
  public static final ExitReason QUORUM_LOST = WorkingSide.QUORUM_LOST;

  /** How many handled messages can wait for a write, and how many parcels for a process. */
  public static final int WAITING_MAX = 10_000;

  /** The row of a worker that has nothing to store. It is not written, unless there is a row. */
  public static final Snapshot NOTHING =
      new Stored(
          new RowBytes(1, List.of(), 1, ByteString.EMPTY, ByteString.EMPTY, Optional.empty())
              .encode());

  /** The process of a slot. Thread-safe and non-blocking. */
  public interface Body {

    Pid pid();

    /** Makes the process ask for its {@linkplain Slot#next next cue}. */
    void nudge();

    /** Makes the process call {@link Slot#stop} after its earlier messages. */
    void requestStop(ExitReason reason);

    /** Sends the output of the first {@code count} messages. Never called under the lock. */
    void release(long count);

    /** False from the moment that the process has been killed. */
    boolean isAlive();

    /** Another process may run the worker now. This one exits when its handler has returned. */
    default void onReplaced() {}

    /** Like {@link #onReplaced}, but a handler must not run on for long. */
    default void onQuorumLost() {}

    /** A new worker is in the store. */
    void onCreated();

    /** A write has failed for good. The worker exits. */
    void onRejected(Change.Result result);

    /** The process has exited, and the store has all that it will get. */
    void onRemoved(boolean isDeleted);

    /** What stays of a row whose worker is deleted; empty if the row goes. */
    default Optional<ByteString> remainsOf(Snapshot row) {
      return Optional.empty();
    }

    /** Describes its unsaved state, for the next owner to merge. */
    Kept unsaved(ByteString state, long baseHash);
  }

  private final Shard shard;
  private final ProcessName name;
  private final Body body;
  private final boolean hasMoved;

  /** What the process starts with, or has to merge. */
  private @Nullable Row row;

  private long version;

  /** The last good state; null before the start. */
  private @Nullable Snapshot latest;

  /** The state in the store; null if there is none. */
  private @Nullable Snapshot stored;

  /** Whether the store has a state or remains. Otherwise {@code stored} may be {@link #NOTHING}. */
  private boolean hasRow;

  /** The ids of the kept states at the last load. A burial deletes them, as a deletion does. */
  private List<String> kept = List.of();

  private List<String> merged = List.of();
  private long handled;
  private long released;

  // The write in flight.
  private @Nullable Change write;
  private @Nullable Snapshot writing;
  private long covered;
  private boolean isUncertain;

  /** Whether it replaces the state by its remains. */
  private boolean isBurial;

  private boolean isLoaded;

  /** Whether the process refuses all messages, because its state is lost. */
  private boolean isUnreachable;

  /** Whether the process runs the server's code. */
  private boolean isBusy;

  /** Whether the process has work that it may not begin. */
  private boolean isDenied;

  private boolean isFlushDue;
  private boolean isCheckDue;

  /** Whether the process has a later state than {@code latest}, which it encodes on demand. */
  private boolean isBehind;

  /** Why the process exits, once the store is up to date. */
  private @Nullable ExitReason ending;

  private boolean deletes;
  private boolean isDeleted;

  /** Whether nothing more can be written. */
  private boolean isCutOff;

  private @Nullable Pid successor;
  private boolean isTold;
  private boolean isExited;
  private boolean isRemoved;

  /** The stop that the process has yet to act on. */
  private @Nullable Parcel stop;

  /** Wakes before the start, or any parcels for the next process. Null while there are none. */
  private @Nullable List<Parcel> waiting;

  Slot(Shard shard, ProcessName name, boolean hasMoved) {
    this.shard = shard;
    this.name = name;
    this.hasMoved = hasMoved;
    body = shard.host.spawn(this);
  }

  public ProcessName name() {
    return name;
  }

  public Header lease() {
    return shard.lease();
  }

  /** Whether the parcels that this slot leaves go to a process in the same shard. */
  public boolean takesParcels() {
    return shard.takesParcels();
  }

  public Body body() {
    return body;
  }

  /** Whether it continues a process of another node. */
  public boolean hasMoved() {
    return hasMoved;
  }

  /** Whether a sender waits for the worker to run. */
  public boolean hasWake() {
    synchronized (shard) {
      return waiting != null && waiting.stream().anyMatch(Slot::isWake);
    }
  }

  Pid pid() {
    return body.pid();
  }

  boolean isArriving() {
    return hasMoved && latest == null && ending == null && !isUnreachable;
  }

  // The shard's side

  void take(Parcel parcel) {
    boolean isOver = ending != null || stop != null || !body.isAlive();
    if (!isOver && isUnreachable && isWake(parcel)) {
      parcel.fail(Shard.unreachable(name));
    } else if (isOver || (isWake(parcel) && !isUp())) {
      addWaiting(parcel);
    } else if (parcel.kind().isStop()) {
      stop = parcel;
      body.requestStop(STOPPED);
      advance();
    } else {
      parcel.deliver(body.pid());
    }
  }

  private static boolean isWake(Parcel parcel) {
    return parcel.kind() == Parcel.Kind.WAKE;
  }

  private boolean isUp() {
    return latest != null && stored != null;
  }

  private void addWaiting(Parcel parcel) {
    if (waiting == null) {
      waiting = new ArrayList<>(1);
    }
    if (waiting.size() >= WAITING_MAX) {
      parcel.fail(new CallFailure.Overloaded(body.pid(), WAITING_MAX));
    } else {
      waiting.add(parcel);
      advance();
    }
  }

  private List<Parcel> takeWaiting() {
    List<Parcel> parcels = waiting == null ? List.of() : waiting;
    waiting = null;
    return parcels;
  }

  /** Ends the process after its earlier messages, unless it is about to be deleted. */
  public void requestStop(ExitReason reason) {
    synchronized (shard) {
      if (stop == null) {
        body.requestStop(reason);
      }
    }
  }

  void moveTo(Pid next) {
    successor = next;
    lose(new ExitReason.Moved(next));
  }

  void lose(ExitReason reason) {
    if (!isCutOff) {
      isCutOff = true;
      ending = isDeleted ? ending : reason;
      if (reason.equals(REPLACED)) {
        body.onReplaced();
      } else if (reason.equals(QUORUM_LOST)) {
        body.onQuorumLost();
        dropWrite();
      }
      advance();
    }
  }

  /** Stops waiting for the write of a slot that has lost its lease. */
  public void abandonWrite() {
    List<Parcel> unwanted = List.of();
    synchronized (shard) {
      if (isCutOff) {
        dropWrite();
        advance();
        unwanted = removeIfDone();
      }
    }
    giveBack(unwanted);
  }

  /** A write that is being acknowledged ends by itself. */
  private void dropWrite() {
    if (write != null && writing != null) {
      isUncertain |= write.kind() != Change.Kind.CONFIRM;
      write = null;
    }
  }

  /**
   * Lets the process look at its messages again, because the store is away or back.
   *
   * @param outage fails the waiting parcels that are due
   */
  public void expire(Optional<CallFailure> outage) {
    synchronized (shard) {
      if (waiting != null && outage.isPresent()) {
        var due = new ArrayList<Parcel>();
        waiting.removeIf(parcel -> parcel.isDue() && due.add(parcel));
        due.forEach(parcel -> parcel.fail(outage.get()));
      }
      if (isDenied || write != null || !isLoaded) {
        body.nudge();
      }
    }
  }

  // Loading

  /** Reads the row. Later, this only looks for states to merge. */
  public void load() {
    var load = new WorkerStore.Load(shard.lease(), name, !shard.holdsAnswers);
    shard
        .host
        .store()
        .load(
            load,
            new StoreClient.Reply<>() {
              @Override
              public void onResult(Row result) {
                onLoaded(result);
              }

              @Override
              public void onFailure(StoreException failure) {
                synchronized (shard) {
                  if (!isCutOff && !isRemoved) {
                    load();
                  }
                }
              }
            });
  }

  private void onLoaded(Row result) {
    List<Parcel> unwanted;
    synchronized (shard) {
      if (!isLoaded || (isUnreachable && ending == null)) {
        isLoaded = true;
        version = Math.max(0, result.version());
        stored = result.state().map(Stored::new).orElse(null);
        hasRow = stored != null;
        row = result;
      } else if (row == null && latest != null && !result.kept().isEmpty()) {
        row = result;
      }
      kept = List.copyOf(result.kept().stream().map(Kept::id).toList());
      isDenied = true;
      advance();
      unwanted = removeIfDone();
    }
    giveBack(unwanted);
  }

  private record Stored(ByteString bytes) implements Snapshot {
    @Override
    public int size() {
      return bytes.size();
    }
  }

  // The process's side

  /** What the process does now. {@code hasWork} tells whether it has code to run. */
  public Cue next(boolean hasWork) {
    synchronized (shard) {
      isDenied = false;
      if (!shard.host.side().mayRun()) {
        shard.lose(QUORUM_LOST);
      }
      if (ending != null) {
        return isTold ? lastCue(ending) : Cue.WAIT;
      }
      Row due = row;
      if (!hasWork && due == null) {
        isFlushDue |= stored == null;
        advance();
        return Cue.WAIT;
      }
      if (!mayRun() || (latest == null && stop != null)) {
        isDenied = true;
        return Cue.WAIT;
      }
      if (due == null && isUnreachable) {
        return Cue.WAIT;
      }
      isBusy = true;
      isUnreachable = false;
      if (due == null) {
        return Cue.SERVE;
      }
      row = latest == null && !due.kept().isEmpty() ? due : null;
      return latest == null ? new Cue.Start(due) : new Cue.Merge(due.kept());
    }
  }

  private boolean mayRun() {
    return isLoaded
        && shard.isRunning()
        && (stop != null || !shard.holdsBack(this))
        && (!shard.holdsAnswers
            || (handled - released < WAITING_MAX && !shard.host.side().isStoreAway()));
  }

  private Cue lastCue(ExitReason reason) {
    return successor != null
        ? new Cue.Move(successor)
        : new Cue.Exit(
            reason, isUncertain ? covered : released, isCutOff && !isDeleted && !isStopped());
  }

  private boolean isStopped() {
    return STOPPED.equals(ending);
  }

  /** The server runs with this state, after {@code count} continuations of its start. */
  @SuppressWarnings("ReferenceEquality")
  public void started(long count, Snapshot state) {
    synchronized (shard) {
      isBusy = false;
      handled = count;
      latest = state;
      stored = stored == null && state == NOTHING ? NOTHING : stored;
      if (stored != null) {
        stored = stored.bytes().equals(state.bytes()) ? state : stored;
        answerWakes();
      }
      advance();
    }
  }

  private void answerWakes() {
    if (ending == null && stop == null && body.isAlive()) {
      takeWaiting().forEach(wake -> wake.deliver(body.pid()));
    }
  }

  /** The process has handled {@code count} messages, and has this state. */
  public void handled(long count, Snapshot state) {
    synchronized (shard) {
      isBusy = false;
      handled = count;
      latest = state;
      advance();
    }
  }

  /** The running handler's state is not encoded until the slot {@link #wantsState}. */
  public void fallBehind() {
    synchronized (shard) {
      isBehind = true;
    }
  }

  /** Whether the process must encode its state, and call {@link #caughtUp}. */
  public boolean wantsState() {
    synchronized (shard) {
      return isBehind
          && !isExited
          && (isFlushDue || isCheckDue || ending != null || row != null || !shard.isRunning());
    }
  }

  public void caughtUp(Snapshot state) {
    synchronized (shard) {
      isBehind = false;
      latest = state;
      advance();
    }
  }

  /** The state contains the kept states with these ids. */
  public void merged(List<String> ids, Snapshot state) {
    synchronized (shard) {
      merged = Stream.concat(merged.stream(), ids.stream()).distinct().toList();
      handled(handled, state);
    }
  }

  /** A hash of the last good state, which tells whether a kept state continues it. */
  public long stateHash() {
    synchronized (shard) {
      return hash(latest);
    }
  }

  private static long hash(@Nullable Snapshot state) {
    return state == null
        ? 0
        : Hashing.murmur3_128().hashBytes(state.bytes().asReadOnlyByteBuffer()).asLong();
  }

  /** Like {@link #handled} and {@link #stop}, with one write for both. */
  public void handledLast(long count, Snapshot state, ExitReason reason, boolean isFinal) {
    synchronized (shard) {
      handled = count;
      latest = state;
      stop(reason, isFinal);
    }
  }

  /** The process wants to exit. If that is final, the row is deleted. */
  public void stop(ExitReason reason, boolean isFinal) {
    synchronized (shard) {
      isBusy = false;
      if (ending == null) {
        ending = reason;
        deletes = isFinal;
      }
      deletes |= stop != null;
      advance();
    }
  }

  /** Like {@link #stop}, for a start that has failed: nobody waits for the worker any more. */
  public void failStart(ExitReason reason, boolean isFinal, CallFailure failure) {
    synchronized (shard) {
      if (ending == null && stop == null) {
        takeWaiting().forEach(wake -> wake.fail(failure));
      }
      stop(reason, isFinal);
    }
  }

  /** The process does not start, because its row is lost. It may {@link #load} again. */
  public void unreachable() {
    synchronized (shard) {
      isBusy = false;
      isUnreachable = true;
      if (ending == null && stop == null) {
        takeWaiting().forEach(wake -> wake.fail(Shard.unreachable(name)));
      }
      advance();
    }
  }

  /** Lets the store get the row back, in case it has lost it. */
  public void check() {
    synchronized (shard) {
      isCheckDue = true;
      advance();
    }
  }

  /**
   * Ends an idle worker, and deletes its row if that is final. {@code isIdle} runs while no parcel
   * can arrive.
   */
  public boolean passivate(BooleanSupplier isIdle, boolean isFinal) {
    synchronized (shard) {
      boolean isWanted = waiting != null && !waiting.isEmpty();
      if (ending != null || !shard.isRunning() || isWanted || !isIdle.getAsBoolean()) {
        return false;
      }
      stop(PASSIVATED, isFinal);
      return true;
    }
  }

  /** Stores the state soon, if it has changed. */
  public void flush() {
    synchronized (shard) {
      isFlushDue = true;
      advance();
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
      long before = handled;
      boolean wasBusy = isBusy;
      return () -> isSaved(wasBusy ? before + 1 : before);
    }
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged state has the same snapshot
  private boolean isSaved(long count) {
    synchronized (shard) {
      flush();
      boolean isWriting = write != null && write.kind() != Change.Kind.CONFIRM;
      boolean isStored = !isWriting && !isBehind && (latest == null || latest == stored);
      return isRemoved
          || ((!isBusy || handled >= count) && isStored && ending == null && stop == null);
    }
  }

  /**
   * The process has exited, or will do nothing more. Only the first call counts.
   *
   * @param unhandled what the next process gets first
   */
  public void exited(ExitReason reason, boolean isFinal, List<Parcel> unhandled) {
    List<Parcel> unwanted;
    synchronized (shard) {
      if (isExited) {
        return;
      }
      isExited = true;
      var parcels = new ArrayList<>(unhandled);
      parcels.addAll(takeWaiting());
      waiting = parcels;
      if (shard.phase() == Shard.Phase.SEALED) {
        lose(reason); // the next owner may have opened the shard
      }
      stop(reason, isFinal);
      unwanted = removeIfDone();
    }
    giveBack(unwanted);
  }

  // Writing

  void advance() {
    if (isRemoved) {
      return;
    }
    if (isBehind && wantsState()) {
      body.nudge();
      shard.onAdvanced(this, false);
      return;
    }
    if (write == null && !isCutOff && isLoaded && !isDeleted) {
      writeIfDue();
    }
    if (ending != null) {
      if (isSettled() && !isTold && !isBusy) {
        isTold = true;
        body.nudge();
      }
    } else if (isDenied && mayRun()) {
      isDenied = false;
      body.nudge();
    }
    shard.onAdvanced(this, !isBusy && write == null && ending == null && stop == null);
  }

  private boolean isSettled() {
    return write == null && (isLoaded || isCutOff || !deletes);
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged state has the same snapshot
  private void writeIfDue() {
    Snapshot state = latest;
    if (deletes) {
      Snapshot last = state == null ? stored : state;
      boolean purges = stop != null && stop.kind() == Parcel.Kind.PURGE;
      Optional<ByteString> remains =
          last == null || purges ? Optional.empty() : body.remainsOf(last);
      isBurial = remains.isPresent();
      if (isBurial) {
        merged = kept;
        begin(Change.Kind.PUT, new Stored(remains.orElseThrow()));
        return;
      }
      boolean erases = shard.hasUncertainWrite(name) && !shard.lease().shard().isDeclared();
      begin(erases ? Change.Kind.ERASE : Change.Kind.DELETE, new Stored(ByteString.EMPTY));
      return;
    }
    if (state == null) {
      return;
    }
    boolean isAwaited =
        (shard.holdsAnswers && handled > released) || !merged.isEmpty() || isCheckDue;
    boolean isDue =
        isFlushDue || ending != null || !shard.isRunning() || (stored == null && waiting != null);
    if (!isAwaited && !isDue) {
      return;
    }
    isFlushDue = false;
    isCheckDue = false;
    if (stored != null && stored != state && stored.bytes().equals(state.bytes())) {
      stored = state;
    }
    if (stored != state || !merged.isEmpty()) {
      begin(Change.Kind.PUT, state);
    } else if (isAwaited) {
      begin(Change.Kind.CONFIRM, state);
    }
  }

  private void begin(Change.Kind kind, Snapshot state) {
    boolean isPut = kind == Change.Kind.PUT;
    ByteString bytes = isPut ? state.bytes() : ByteString.EMPTY;
    var before = Optional.ofNullable(hasRow ? stored : null).map(Snapshot::bytes);
    List<String> ids = isPut ? merged : List.of();
    write = new Change(shard.lease(), name, kind, version, bytes, ids, before, false);
    writing = state;
    covered = handled;
    merged = List.of();
    shard.host.store().commit(write, this);
  }

  @Override
  public void onResult(Change.Result result) {
    if (!shard.host.side().mayAcknowledge()) {
      shard.lose(QUORUM_LOST);
      abandonWrite();
    } else if (result == Change.Result.COMMITTED) {
      onCommitted();
    } else {
      endWrite(
          () -> {
            if (result == Change.Result.FENCED) {
              shard.lose(REPLACED);
            } else {
              body.onRejected(result);
              // Its messages would meet the same refusal again.
              if (result == Change.Result.REFUSED) {
                isUncertain = true;
                latest = stored;
              }
              lose(new ExitReason.Crashed("the store has not taken its state: " + result));
            }
          });
    }
  }

  /** The write stays in flight during the release, so that no exit overtakes a reply. */
  private void onCommitted() {
    long count;
    synchronized (shard) {
      if (write == null) {
        return;
      }
      isUncertain = false;
      count = covered;
      if (write.kind() == Change.Kind.PUT && !isBurial) {
        boolean isNew = !hasRow;
        hasRow = true;
        version++;
        stored = writing;
        if (isNew) {
          body.onCreated();
          answerWakes();
        }
      } else if (write.kind() != Change.Kind.CONFIRM) {
        isDeleted = true;
        if (stop != null) {
          stop.deliver(body.pid());
          stop = null;
        }
      }
      writing = null;
    }
    try {
      body.release(count);
    } finally {
      endWrite(
          () -> {
            released = count;
            if (isDeleted && !isBurial && shard.lease().shard().isDeclared()) {
              shard.lose(STOPPED);
            }
          });
    }
  }

  @Override
  public void onFailure(StoreException failure) {
    synchronized (shard) {
      if (write == null) {
        return;
      }
      if (failure.mayHaveApplied() && write.kind() != Change.Kind.CONFIRM) {
        isUncertain = true;
        shard.onUncertainWrite(name);
        write = write.repeated();
      }
      if (!isCutOff) {
        if (deletes && write.kind() == Change.Kind.DELETE) {
          writeIfDue(); // it may have to leave a version now
        } else {
          shard.host.store().commit(write, this);
        }
        return;
      }
    }
    endWrite(() -> {});
  }

  private void endWrite(Runnable effect) {
    List<Parcel> unwanted;
    synchronized (shard) {
      if (write == null) {
        return;
      }
      effect.run();
      write = null;
      writing = null;
      advance();
      unwanted = removeIfDone();
    }
    giveBack(unwanted);
  }

  /** Returns the parcels to give back, outside the lock. */
  private List<Parcel> removeIfDone() {
    if (isRemoved || !isExited || !isSettled()) {
      return List.of();
    }
    isRemoved = true;
    boolean isUnsaved = latest != null && stored != null && !latest.bytes().equals(stored.bytes());
    if (latest != null && isUnsaved && !shard.holdsAnswers && !deletes && !isStopped()) {
      shard.host.keep(shard.lease(), body.unsaved(latest.bytes(), hash(stored)));
    }
    body.onRemoved(isDeleted);
    var parcels = new ArrayList<>(takeWaiting());
    if (!isUp() && shard.takesParcels() && !isStopped() && !PASSIVATED.equals(ending)) {
      // Each wake would start another process that ends in the same way.
      var failure = Shard.cannotStart(name, "its process has exited: " + ending);
      parcels.stream().filter(Slot::isWake).forEach(wake -> wake.fail(failure));
      parcels.removeIf(Slot::isWake);
    }
    if (stop != null && !(isUncertain && deletes)) {
      parcels.addFirst(stop);
    }
    return shard.remove(this, parcels);
  }

  private void giveBack(List<Parcel> parcels) {
    parcels.forEach(parcel -> parcel.giveBack(shard.lease()));
  }
}
