package io.roster.node.fleet.internal.activation;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.internal.hook.Strays;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.SendResult;
import io.roster.core.server.Follow;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.node.fleet.internal.codec.ConstantCode;
import io.roster.node.fleet.internal.codec.EmptyState;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The user's server of one worker, its state, and a snapshot of the last good state. Only snapshots
 * are stored, so a handler that changes the state in place and then throws leaves no trace.
 *
 * <p>Confined to the worker's process.
 */
public final class UserServer<S, M, A> {

  private final MessageCodec codec;
  private final WorkerType<S, M, A> type;
  private final CallerPort callers;

  private @Nullable GenServer<S, M> server;
  private @Nullable S state;

  /** Null before the first start, and always if the type stores no state. */
  private @Nullable StateSnapshot snapshot;

  /** The same state, which also knows the instance that each unknown component belongs to. */
  private @Nullable StateSnapshot basis;

  /** The message and continuations that are not yet accepted, if there are unknown components. */
  private List<Object> received = List.of();

  UserServer(MessageCodec codec, WorkerType<S, M, A> type, CallerPort callers) {
    this.codec = codec;
    this.type = type;
    this.callers = callers;
  }

  boolean isStarted() {
    return server != null;
  }

  /** Whether it has had a server, which has ended. */
  boolean isTerminated() {
    return server == null && state != null;
  }

  /** Whether only the mail of the worker is left. */
  boolean isDeleted() {
    return type.isMovable() && snapshot == null;
  }

  boolean hasUnknownComponents() {
    return basis != null && basis.encoded instanceof PartlyKnown;
  }

  public Optional<S> state() {
    return Optional.ofNullable(state);
  }

  /** The last good state, which is not encoded again; null if the type stores none. */
  @Nullable StateSnapshot good() {
    return snapshot;
  }

  /** Sets the last good state. {@link #rollBack} or {@link #start} must follow. */
  void revertTo(@Nullable StateSnapshot earlier) {
    snapshot = earlier;
    basis = earlier;
  }

  /**
   * Creates the server and runs its {@code init}. The last good state replaces the one from {@code
   * init}, whose continuation then does not apply.
   *
   * @param output takes all that the server sends after {@code init}
   */
  Init<S> start(WorkerContext context, ByteString encodedArgs, Executor output) throws Exception {

    boolean isNew = snapshot == null;
    A args = type.args().cast(codec.decodeValue(type.args(), encodedArgs));
    ProcessContext self = context.self();
    GenServer<S, M> created = type.factory().create(context, args);
    Init<S> init = created.init(self);
    if (!(init instanceof Init.Ok<S>(S first, Follow follow))) {
      return requireNonNull(init, "expected init to return an Init, got: null");
    }
    server = created;
    state = null;
    if (!isNew) {
      rollBack();
    } else {
      accept(first); // a state that cannot be stored fails the start instead of the first reply
    }
    self.sendThrough(output);
    S loaded = requireNonNull(state);
    if (created instanceof Worker<S, M> worker) {
      worker.onStart(context, loaded);
    }
    boolean applies = isNew || follow instanceof Follow.IdleAfter;
    return applies ? new Init.Ok<>(loaded, follow) : Init.ok(loaded);
  }

  /**
   * Passes a message or a {@link ServerSignal} to the server. Its result is not yet accepted.
   *
   * @param onWrongType gets the refusal of a message that reaches the default {@code handleSignal}
   */
  Next<S> handle(Object item, Consumer<SendResult> onWrongType) throws Exception {
    GenServer<S, M> started = requireNonNull(server);
    S current = requireNonNull(state);
    if (hasUnknownComponents() && item instanceof Signal.Message it) {
      received = received.isEmpty() ? new ArrayList<>() : received;
      received.add(it.body());
    }
    Next<S> next;
    if (!(item instanceof Signal.Message message)) {
      next = started.handleSignal((ServerSignal) item, current);
    } else if (type.messages().isInstance(message.body())) {
      next = started.handle(type.messages().cast(message.body()), current);
    } else {
      next =
          Strays.handle(
              () -> started.handleSignal(new ServerSignal.Stray(message.body()), current),
              () -> onWrongType.accept(Strays.refusal(type.messages(), message.body())));
    }
    return requireNonNull(next, "expected the handler to return a Next, got: null");
  }

  /** Whether the state of a new worker is empty, and later starts will begin with it too. */
  boolean beginsEmpty() {
    return server instanceof Worker<S, M> worker
        && ConstantCode.isInitialStateOf(worker)
        && EmptyState.isEmpty(type.form().to().apply(requireNonNull(state)));
  }

  /** Sets the state for a continuation, without making it the last good one. */
  void continueWith(S next) {
    state = next;
  }

  /**
   * Makes {@code next} the last good state.
   *
   * @throws IllegalStateException if it is too large or could not be loaded again
   */
  void accept(S next) {
    accept(next, ChangeGate.OPEN);
  }

  /** Like {@link #accept(Object)}, but throws {@link ChangeGate.Refused} if the gate says so. */
  @SuppressWarnings("ReferenceEquality") // an unchanged state has the same snapshot
  void accept(S next, ChangeGate gate) {
    if (type.isMovable()) {
      try {
        StateSnapshot before = snapshot;
        StateSnapshot after = capture(next);
        Optional<String> refusal =
            before == null || after == before
                ? Optional.empty()
                : gate.refuseChange(before.size(), after.size());
        if (refusal.isEmpty()) {
          snapshot = after;
        } else if (differs(requireNonNull(before), after)) {
          throw new ChangeGate.Refused(refusal.get());
        }
        basis = after;
        received = List.of();
      } catch (CodecException e) {
        String advice = e.kind() == CodecException.Kind.LIMIT ? " (withStateBytesMax)" : "";
        throw new IllegalStateException(
            "its state cannot be stored: " + e.getMessage() + advice, e);
      }
    }
    state = next;
  }

  /** An earlier version may have encoded the same state in another way. */
  private boolean differs(StateSnapshot before, StateSnapshot after) throws CodecException {
    if (before.isSame(after, type)) {
      return false;
    }
    return !codec.encodeAgain(type, before).equals(after.bytes());
  }

  /** A state that was stored under a higher limit can still be read, and can shrink. */
  private StateSnapshot capture(S next) throws CodecException {
    StateSnapshot previous = basis;
    int bytesMax = Math.max(type.stateBytesMax(), previous == null ? 0 : previous.size());
    try {
      return codec.snapshot(type, next, previous, bytesMax, received);
    } catch (CodecException e) {
      if (previous == null || e.kind() != CodecException.Kind.LIMIT) {
        throw e;
      }
      // An earlier version may have encoded the same state in fewer bytes.
      int bytesBefore = codec.encodeAgain(type, previous).size();
      if (bytesBefore <= bytesMax) {
        throw e;
      }
      return codec.snapshot(type, next, previous, bytesBefore, received);
    }
  }

  /** Replaces the state with a new copy of the last good one, if the type stores its state. */
  void rollBack() {
    StateSnapshot good = snapshot;
    if (good != null) {
      state = null;
      try {
        S loaded = codec.decodeState(type, good, callers::onRestored);
        basis = codec.basisOf(type, good, loaded);
        received = List.of();
        state = loaded;
      } catch (CodecException e) {
        throw new IllegalStateException("its state cannot be loaded: " + e.getMessage(), e);
      }
    }
  }

  /** Merges the state from the other side of a split. False if the type has no merge function. */
  boolean merge(StateSnapshot other) throws CodecException {
    if (type.merge().isEmpty()) {
      return false;
    }
    if (server == null) {
      rollBack(); // terminate has had the state
    }
    S theirs = codec.decodeState(type, other, callers::onRestored);
    codec.requireMergeable(type, requireNonNull(snapshot), other);
    try {
      accept(type.merge().get().apply(requireNonNull(state), theirs));
      return true;
    } catch (RuntimeException e) {
      rollBack();
      throw e;
    }
  }

  /** Replaces the state with one that continues it. */
  void adopt(StateSnapshot later) throws CodecException {
    S next = codec.decodeState(type, later, callers::onRestored);
    StateSnapshot before = snapshot;
    StateSnapshot basisBefore = basis;
    basis = codec.basisOf(type, later, next);
    snapshot = later;
    try {
      accept(next);
    } catch (RuntimeException e) {
      snapshot = before;
      basis = basisBefore;
      throw e;
    }
  }

  /** Runs {@code terminate} at most once for each start. */
  public void terminate(ExitReason reason) throws Exception {
    GenServer<S, M> started = server;
    server = null;
    if (started != null && state != null) {
      started.terminate(reason, state);
    }
  }
}
