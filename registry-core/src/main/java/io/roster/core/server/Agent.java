package io.roster.core.server;

import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.internal.hook.Labelled;
import io.roster.core.naming.Via;
import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A process that holds a value, which may be null. Its functions run in the agent and crash it if
 * they throw. Node-local, because functions cannot be sent to other nodes.
 *
 * @see <a href="https://hexdocs.pm/elixir/Agent.html">Agent</a>
 */
public final class Agent<S extends @Nullable Object> implements Startable<Agent.Handle<S>> {

  private final Supplier<S> initial;

  private Agent(Supplier<S> initial) {
    this.initial = initial;
  }

  public static <S extends @Nullable Object> Agent<S> of(Supplier<S> initial) {
    return new Agent<>(initial);
  }

  @Override
  public PendingStart<Handle<S>> begin(ProcessSystem system, StartOptions options) {
    return new Keeper<>(initial).begin(system, options).map(Handle::new);
  }

  /** The reply and the new value of {@link Handle#getAndUpdate}. */
  public record Step<R extends @Nullable Object, S extends @Nullable Object>(R answer, S value) {}

  @FunctionalInterface
  private interface Op<S extends @Nullable Object> {

    S run(S value);
  }

  /** Replaces null, which is not a valid server state. */
  private enum Nothing {
    NULL;

    @Override
    public String toString() {
      return "null";
    }
  }

  private record Keeper<S extends @Nullable Object>(Supplier<S> initial)
      implements GenServer<Object, Op<S>>, Labelled {

    @Override
    public Init<Object> init(ProcessContext self) {
      return Init.ok(state(initial.get()));
    }

    @Override
    public Next<Object> handle(Op<S> op, Object state) {
      return Next.proceed(state(op.run(value(state))));
    }

    private static Object state(@Nullable Object value) {
      return value == null ? Nothing.NULL : value;
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // the inverse of state()
    private S value(Object state) {
      return (S) (state == Nothing.NULL ? null : state);
    }

    @Override
    public String label() {
      return "agent " + Labelled.of(initial);
    }
  }

  /**
   * A reference to an agent. Thread-safe. Names are resolved at each use; the value type is not
   * checked.
   */
  public static final class Handle<S extends @Nullable Object> {

    private final ServerRef<Op<S>> ref;

    private Handle(ServerRef<Op<S>> ref) {
      this.ref = ref;
    }

    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, Pid pid) {
      return new Handle<>(ServerRef.of(system, pid));
    }

    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, String name) {
      return new Handle<>(ServerRef.of(system, name));
    }

    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, Named name) {
      return new Handle<>(ServerRef.of(system, name));
    }

    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, Via via) {
      return new Handle<>(ServerRef.of(system, via));
    }

    public <R extends @Nullable Object> CallResult<R> get(
        Function<? super S, ? extends R> query, Duration timeout) {
      return ref.call(
          replyTo ->
              value -> {
                replyTo.reply(query.apply(value));
                return value;
              },
          timeout);
    }

    /** Updates the value and returns the new one. */
    public CallResult<S> update(UnaryOperator<S> change, Duration timeout) {
      return getAndUpdate(
          value -> {
            S after = change.apply(value);
            return new Step<>(after, after);
          },
          timeout);
    }

    public <R extends @Nullable Object> CallResult<R> getAndUpdate(
        Function<? super S, Step<R, S>> change, Duration timeout) {
      return ref.call(
          replyTo ->
              value -> {
                Step<R, S> step = change.apply(value);
                replyTo.reply(step.answer);
                return step.value;
              },
          timeout);
    }

    /** Updates the value asynchronously. */
    public void cast(UnaryOperator<S> change) {
      ref.cast(change::apply);
    }

    /** See {@link ServerRef#stop}. */
    public Optional<ExitReason> stop(Duration timeout) {
      return ref.stop(ExitReason.normal(), timeout);
    }

    public ServerRef<?> ref() {
      return ref;
    }
  }
}
