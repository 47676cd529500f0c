package io.roster.node.fleet;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.reflect.TypeToken;
import io.roster.core.server.GenServer;
import io.roster.core.supervisor.Restart;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * A kind of worker. Register it on every node that runs or starts such workers: nodes exchange only
 * the alias, never code. Registering the type also registers its messages under that alias.
 *
 * <p>Create a type with {@link #of} and configure it with the {@code with} methods.
 *
 * @param <S> the server's state
 * @param <M> the server's messages; anything else goes to {@code handleSignal}
 * @param <A> the start arguments
 */
public record WorkerType<S, M, A>(
    String alias,
    Class<M> messages,
    Class<A> args,
    Factory<S, M, A> factory,
    StoredForm<S> form,
    Durability durability,
    Optional<BinaryOperator<S>> merge,
    Restart restart,
    int mailboxMax,
    Optional<String> role) {

  /** Creates a worker's server each time the worker starts on a node. */
  @FunctionalInterface
  public interface Factory<S, M, A> {
    GenServer<S, M> create(WorkerContext worker, A args) throws Exception;
  }

  /** The type that is stored for a state, and the conversions to and from that type. */
  public record StoredForm<S>(Type type, Function<S, Object> to, Function<Object, S> from) {}

  public WorkerType {
    checkArgument(
        alias.matches("[a-z][A-Za-z0-9._-]{0,62}"),
        "expected an alias of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
            + " lower-case letter, got: \"%s\"",
        alias);
    checkArgument(
        mailboxMax >= 0,
        "expected mailboxMax of zero (the node's limit) or more, got: %s",
        mailboxMax);
  }

  /**
   * Creates a type whose workers are transient and store their state before each reply.
   *
   * @param alias the type's name on every node: a lower-case letter, then up to 62 letters, digits,
   *     {@code .}, {@code _} or {@code -}
   * @param args a type that can be encoded like a message, such as {@code String}
   * @throws IllegalArgumentException if the state or message type of {@code server} is a type
   *     variable
   */
  @SuppressWarnings("unchecked") // the type arguments of the server are S and M
  public static <S, M, A> WorkerType<S, M, A> of(
      String alias,
      Class<? extends GenServer<S, M>> server,
      Class<A> args,
      Factory<S, M, A> factory) {
    return new WorkerType<>(
        alias,
        (Class<M>) TypeToken.of(typeArgument(server, 1)).getRawType(),
        args,
        factory,
        new StoredForm<S>(typeArgument(server, 0), state -> state, stored -> (S) stored),
        new Durability.EachAnswer(),
        Optional.empty(),
        Restart.TRANSIENT,
        0,
        Optional.empty());
  }

  private static Type typeArgument(Class<?> server, int index) {
    var variable = GenServer.class.getTypeParameters()[index];
    Type type = TypeToken.of(server).resolveType(variable).getType();
    if (type instanceof TypeVariable<?>) {
      throw new IllegalArgumentException(
          "expected a server class with a definite state and message type, got: " + server);
    }
    return type;
  }

  /** Converts a state that cannot be encoded to a {@code type} that can, such as a record. */
  public <F> WorkerType<S, M, A> withStoredForm(
      Class<F> type, Function<S, F> to, Function<F, S> from) {
    var form = new StoredForm<S>(type, to::apply, stored -> from.apply(type.cast(stored)));
    return new WorkerType<>(
        alias, messages, args, factory, form, durability, merge, restart, mailboxMax, role);
  }

  /** Sets when the state is stored. Default: {@link Durability.EachAnswer}. */
  public WorkerType<S, M, A> withDurability(Durability durability) {
    return new WorkerType<>(
        alias, messages, args, factory, form, durability, merge, restart, mailboxMax, role);
  }

  /**
   * Sets the function that merges two states after a network split. Its first argument is the state
   * of the surviving process. By default, the other state is kept for an operator.
   */
  public WorkerType<S, M, A> withMerge(BinaryOperator<S> function) {
    var merge = Optional.of(function);
    return new WorkerType<>(
        alias, messages, args, factory, form, durability, merge, restart, mailboxMax, role);
  }

  /**
   * Sets when a worker restarts: unless it exited normally (transient, the default), until it is
   * {@link Fleet#stop stopped} (permanent), or never (temporary).
   */
  public WorkerType<S, M, A> withRestart(Restart restart) {
    return new WorkerType<>(
        alias, messages, args, factory, form, durability, merge, restart, mailboxMax, role);
  }

  /**
   * Limits the number of waiting messages, including those held during a move. Further senders get
   * {@code Overloaded}. Default: zero, which means the node's limit.
   */
  public WorkerType<S, M, A> withMailboxMax(int mailboxMax) {
    return new WorkerType<>(
        alias, messages, args, factory, form, durability, merge, restart, mailboxMax, role);
  }

  /**
   * Runs the workers only on nodes with this role in {@code roster.roles}. Other nodes can still
   * start and call them.
   */
  public WorkerType<S, M, A> withRole(String name) {
    var role = Optional.of(name);
    return new WorkerType<>(
        alias, messages, args, factory, form, durability, merge, restart, mailboxMax, role);
  }

  /** Whether workers keep their state when they move. */
  public boolean isMovable() {
    return !(durability instanceof Durability.Never);
  }

  @Override
  public String toString() {
    return "worker type " + alias;
  }
}
