package io.roster.core.server;

import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Labelled;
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
 * A process that does nothing but keep a value, which may be null. For this node: functions do not
 * cross the wire. A function that throws crashes the agent.
 *
 * @param <S> the value
 * @see <a href="https://hexdocs.pm/elixir/Agent.html">Agent</a>
 */
public final class Agent<S extends @Nullable Object> implements Startable<Agent.Handle<S>> {

  private final Supplier<S> initial;

  private Agent(Supplier<S> initial) {
    this.initial = initial;
  }

  /** An agent that begins with what {@code initial} gives; it runs in the agent's process. */
  public static <S extends @Nullable Object> Agent<S> of(Supplier<S> initial) {
    return new Agent<>(initial);
  }

  @Override
  public PendingStart<Handle<S>> begin(ProcessSystem system, StartOptions options) {
    return new Keeper<>(initial).begin(system, options).map(Handle::new);
  }

  /**
   * What an agent answers and what it keeps from then on.
   *
   * @param answer the answer
   * @param value the value
   * @param <R> the answer's type
   * @param <S> the value's type
   */
  public record Step<R extends @Nullable Object, S extends @Nullable Object>(R answer, S value) {}

  /** What an agent does with its value. */
  @FunctionalInterface
  private interface Op<S extends @Nullable Object> {

    /** Returns the next value. */
    S run(S value);
  }

  /** Stands for null, which no server's state may be. */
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

    @SuppressWarnings({"unchecked", "NullAway"}) // made by state(…) of a value
    private S value(Object state) {
      return (S) (state == Nothing.NULL ? null : state);
    }

    @Override
    public String label() {
      return "agent " + Labelled.of(initial);
    }
  }

  /**
   * How an agent is talked to. Immutable, thread-safe.
   *
   * @param <S> the value
   */
  public static final class Handle<S extends @Nullable Object> {

    private final ServerRef<Op<S>> ref;

    private Handle(ServerRef<Op<S>> ref) {
      this.ref = ref;
    }

    /** The agent at {@code pid}, of this node. The caller vouches for its value. */
    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, Pid pid) {
      return new Handle<>(ServerRef.of(system, pid));
    }

    /**
     * The agent that goes by a name on this node, whoever has it at each use. The caller vouches
     * for its value.
     */
    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, String name) {
      return new Handle<>(ServerRef.of(system, name));
    }

    /** As {@link #of(ProcessSystem, String)}. */
    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, Named name) {
      return new Handle<>(ServerRef.of(system, name));
    }

    /**
     * The agent that goes by a name in a registry, on this node. The caller vouches for its value.
     */
    public static <S extends @Nullable Object> Handle<S> of(ProcessSystem system, Via via) {
      return new Handle<>(ServerRef.of(system, via));
    }

    /** What {@code look} makes of the value; it runs in the agent. */
    public <R extends @Nullable Object> CallResult<R> get(
        Function<? super S, ? extends R> look, Duration timeout) {
      return ref.call(
          replyTo ->
              value -> {
                replyTo.reply(look.apply(value));
                return value;
              },
          timeout);
    }

    /** Replaces the value and returns the new one. */
    public CallResult<S> update(UnaryOperator<S> change, Duration timeout) {
      return getAndUpdate(
          value -> {
            S after = change.apply(value);
            return new Step<>(after, after);
          },
          timeout);
    }

    /** Replaces the value and returns an answer of its own, in one step. */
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

    /** Replaces the value some time later. */
    public void cast(UnaryOperator<S> change) {
      ref.cast(change::apply);
    }

    /**
     * Asks the agent to end and waits until it has.
     *
     * @return the reason it ended with; {@code NoProcess} if it was not there; empty if it still
     *     runs after {@code timeout}
     */
    public Optional<ExitReason> stop(Duration timeout) {
      return ref.stop(ExitReason.normal(), timeout);
    }

    /** The process, as a server of its own. */
    public ServerRef<?> ref() {
      return ref;
    }
  }
}
