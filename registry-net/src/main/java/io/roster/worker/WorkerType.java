package io.roster.worker;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.reflect.TypeToken;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.GenServer;
import io.roster.core.supervisor.Restart;
import io.roster.worker.internal.Traits;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A kind of worker. Immutable. Register it on every node that runs or starts such workers: nodes
 * exchange only the alias, never code. Registering the type also registers its messages under that
 * alias.
 *
 * <p>Create a type with {@link #perId} or {@link #of}, and configure it with the {@code with}
 * methods. A type is also a module that registers only itself.
 *
 * @param <S> the server's state
 * @param <M> the server's messages; anything else goes to {@code handleSignal}
 * @param <A> the start arguments
 */
public final class WorkerType<S, M, A> implements RosterModule {

  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);
  private static final int IDS_MAX = 100_000;
  private static final Duration IDLE_TIMEOUT_MAX = Duration.ofDays(365);
  private static final Duration KEYS_KEPT = Duration.ofDays(1);
  private static final Duration SPAN_MAX = Duration.ofDays(36_500);

  private final String alias;
  private final Class<M> messages;
  private final Class<A> args;
  private final Factory<S, M, A> factory;
  private final Options<S> options;
  private final Traits<S> traits;

  /** Never changed after it is passed to the constructor. */
  private static final class Options<S> implements Cloneable {
    StoredForm<S> form;
    Durability durability = new Durability.EachAnswer();
    Optional<BinaryOperator<S>> merge = Optional.empty();
    Restart restart = Restart.TRANSIENT;
    int mailboxMax;
    OptionalInt idsMax = OptionalInt.empty();

    // A state is copied several times on its way to the store.
    int stateBytesMax = Math.clamp(Runtime.getRuntime().maxMemory() / 16, 16 << 20, 64 << 20);

    Optional<String> role = Optional.empty();
    Optional<Duration> idleTimeout = Optional.empty();
    Optional<Duration> keysKept = Optional.empty();

    int outboxMax = 1_000;
    Traits.Retries retries = Traits.Retries.DEFAULT;
    Optional<Function<S, ? extends Collection<String>>> tags = Optional.empty();
    Optional<Function<S, ? extends Collection<String>>> topics = Optional.empty();
    Optional<Duration> expiry = Optional.empty();
    Optional<Traits.View<S>> view = Optional.empty();
    boolean storesOnChange;
    boolean rollsBack = true;
    int version = 1;
    Map<Integer, Traits.Migration<S>> migrations = Map.of();

    Options(StoredForm<S> form) {
      this.form = form;
    }

    @SuppressWarnings("unchecked") // a clone has the type of its original
    Options<S> copy() {
      try {
        return (Options<S>) clone();
      } catch (CloneNotSupportedException e) {
        throw new AssertionError(e);
      }
    }

    Traits<S> traits() {
      return new Traits<>(
          keysKept,
          outboxMax,
          retries,
          tags,
          topics,
          view,
          expiry,
          storesOnChange,
          rollsBack,
          version,
          migrations);
    }
  }

  /** Creates a worker's server each time the worker starts on a node. */
  @FunctionalInterface
  public interface Factory<S, M, A> {
    GenServer<S, M> create(WorkerContext worker, A args) throws Exception;
  }

  /** The type that is stored for a state, and the conversions to and from that type. */
  public record StoredForm<S>(Type type, Function<S, Object> to, Function<Object, S> from) {}

  private WorkerType(
      String alias,
      Class<M> messages,
      Class<A> args,
      Factory<S, M, A> factory,
      Options<S> options) {
    checkArgument(
        alias.matches("[a-z][A-Za-z0-9._-]{0,62}"),
        "expected an alias of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
            + " lower-case letter, got: \"%s\"",
        alias);
    checkArgument(
        options.mailboxMax >= 0,
        "expected mailboxMax of zero (the node's limit) or more, got: %s",
        options.mailboxMax);
    checkArgument(
        options.idleTimeout.isEmpty() || options.restart != Restart.TEMPORARY,
        "expected a transient or permanent restart for workers with an id, got: %s",
        options.restart);
    checkArgument(
        options.idleTimeout.isEmpty() || !(options.durability instanceof Durability.Never),
        "expected a stored state for workers with an id, which are passivated, got: %s",
        options.durability);
    checkArgument(
        options.keysKept.isEmpty() || options.durability.holdsAnswers(),
        "expected the default durability for exactly-once calls, got: %s",
        options.durability);
    this.alias = alias;
    this.messages = messages;
    this.args = args;
    this.factory = factory;
    this.options = options;
    traits = options.traits();
  }

  /**
   * Creates a type with a worker for each id, named {@code alias/id}. Its first message starts the
   * worker. After two minutes without a message, the worker is passivated: its process exits and
   * its state stays stored. The next message starts it again, as it does after its node has failed.
   *
   * <p>A worker is not passivated while it has a timer, a subscription, a monitor, a link, a group,
   * a lock or a further name, which would end with its process. Calls that still wait for a reply
   * fail at the passivation. A call after the deletion of an id starts a new worker, but a cast
   * that arrives during the exit is lost. A new id is not stored while its state is empty.
   *
   * @param alias as for {@link #of}
   * @param factory creates the server each time the worker starts on a node
   */
  public static <S, M> WorkerType<S, M, String> perId(
      String alias,
      Class<? extends GenServer<S, M>> server,
      Function<WorkerContext, ? extends GenServer<S, M>> factory) {
    return WorkerType.<S, M, String>of(
            alias, server, String.class, (worker, argument) -> factory.apply(worker))
        .with(next -> next.idleTimeout = Optional.of(IDLE_TIMEOUT));
  }

  /**
   * Creates a type whose workers are started by name, with arguments, and then always run. They are
   * transient and store their state before each reply.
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
        new Options<>(
            new StoredForm<S>(
                typeArgument(server, 0),
                state -> state,
                (Function<Object, S>) Function.identity())));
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
    return with(next -> next.form = form);
  }

  /** Sets when the state is stored. Default: {@link Durability.EachAnswer}. */
  public WorkerType<S, M, A> withDurability(Durability durability) {
    return with(next -> next.durability = durability);
  }

  /**
   * Lets a type with a weaker {@link Durability} send its output at once, and encode its state only
   * when that is stored. It has no effect with the default durability.
   *
   * <p>A handler that throws is then not undone: what it has sent has left, and what it has changed
   * in place stays. A killed process loses its changes since the last write. A state that cannot be
   * stored fails no message: it is logged, and the store keeps the last one. While the cluster is
   * frozen or its store is full, handlers are still undone.
   */
  public WorkerType<S, M, A> withoutRollback() {
    return with(next -> next.rollsBack = false);
  }

  /**
   * Sets the function that merges two states after a network split. Its first argument is the state
   * of the surviving process. With the memory store and no voters, the workers then run on every
   * side of a split. By default, they run only on the side with the majority.
   */
  public WorkerType<S, M, A> withMerge(BinaryOperator<S> function) {
    return with(next -> next.merge = Optional.of(function));
  }

  /**
   * Sets when a worker restarts: unless it exited normally (transient, the default), until it is
   * stopped (permanent), or never (temporary).
   */
  public WorkerType<S, M, A> withRestart(Restart restart) {
    return with(next -> next.restart = restart);
  }

  /**
   * Limits the number of waiting messages, including those held during a move. Further senders get
   * {@code Overloaded}. Default: zero, which means the node's limit.
   */
  public WorkerType<S, M, A> withMailboxMax(int mailboxMax) {
    return with(next -> next.mailboxMax = mailboxMax);
  }

  /**
   * Runs the workers only on nodes with this role in {@code roster.roles}. Other nodes can still
   * start and call them.
   */
  public WorkerType<S, M, A> withRole(String name) {
    return with(next -> next.role = Optional.of(name));
  }

  /**
   * Sets how long a {@linkplain #perId worker with an id} waits for a message before it is
   * passivated. Default: two minutes.
   */
  public WorkerType<S, M, A> withIdleTimeout(Duration timeout) {
    requirePerId();
    checkArgument(
        timeout.isPositive() && timeout.compareTo(IDLE_TIMEOUT_MAX) <= 0,
        "expected a positive idle timeout of at most 365 days, got: %s",
        timeout);
    return with(next -> next.idleTimeout = Optional.of(timeout));
  }

  /**
   * Limits the number of {@linkplain #perId ids}, including those of idle workers. Messages for
   * further ids fail. Default: no limit.
   *
   * <p>Ids that several nodes create at the same moment can exceed the limit.
   */
  public WorkerType<S, M, A> withIdsMax(int idsMax) {
    requirePerId();
    checkArgument(idsMax > 0, "expected a limit of one id or more, got: %s", idsMax);
    return with(next -> next.idsMax = OptionalInt.of(idsMax));
  }

  /**
   * Limits the size of an encoded state. A message that would exceed it fails, and the previous
   * state stays. A larger state that is already stored can be read and can shrink. Default: 64 MiB;
   * with a heap below 1 GiB, a sixteenth of it, but at least 16 MiB.
   */
  public WorkerType<S, M, A> withStateBytesMax(int bytesMax) {
    checkArgument(bytesMax > 0, "expected a limit of one byte or more, got: %s", bytesMax);
    return with(next -> next.stateBytesMax = bytesMax);
  }

  /**
   * Applies each call through a {@link WorkerRef} exactly once. The caller's node or client repeats
   * it after a crash, a move or a lost connection, and the worker gives a repeat the reply that it
   * has stored. A {@linkplain WorkerRef#withKey key} is remembered for a day.
   *
   * <p>A call that only reads needs no write, so its handler runs again if the reply is lost. A
   * later reply from a {@code ReplyTo} in the state finds a caller who has repeated the call. A
   * reply from another thread or worker is not stored, so a repeat waits for its deadline. Clients
   * need the same type.
   */
  public WorkerType<S, M, A> withExactlyOnce() {
    return withExactlyOnce(KEYS_KEPT);
  }

  /** Like {@link #withExactlyOnce()}, and sets how long a key is remembered. */
  public WorkerType<S, M, A> withExactlyOnce(Duration keysKept) {
    requireSpan("a time for keys", keysKept);
    return with(next -> next.keysKept = Optional.of(keysKept));
  }

  /** Changes nothing: every type refuses a {@linkplain WorkerRef#withKey key} that is reused. */
  public WorkerType<S, M, A> withStrictKeys() {
    return this;
  }

  /**
   * Sets how many unconfirmed {@linkplain WorkerContext#send sends} to one receiver make the outbox
   * full for it. A message that would send more is then undone, and its caller gets {@code
   * NotSent}, or <i>may have run</i> if the handler had made a call before that send. Default:
   * 1,000.
   *
   * <p>The handler of a reliable send is limited only by the 32 MiB of all stored messages, so
   * workers that send in a circle do not block each other.
   */
  public WorkerType<S, M, A> withOutboxMax(int outboxMax) {
    checkArgument(
        outboxMax >= 1 && outboxMax <= 100_000,
        "expected an outbox of 1 to 100000 messages, got: %s",
        outboxMax);
    return with(next -> next.outboxMax = outboxMax);
  }

  /**
   * Sets how often these workers try a {@linkplain WorkerContext#send reliable send} or a
   * {@linkplain WorkerContext#schedule durable timer} whose handler throws, before they keep it as
   * a dead letter. The delay doubles with each failure, seven times at most. Default: eight
   * attempts and 500 ms, which takes about a minute.
   */
  public WorkerType<S, M, A> withRetries(int attemptsMax, Duration firstDelay) {
    checkArgument(attemptsMax >= 1, "expected one attempt or more, got: %s", attemptsMax);
    requireSpan("a delay", firstDelay);
    return with(next -> next.retries = new Traits.Retries(attemptsMax, firstDelay));
  }

  /**
   * Derives tags from a state, which are stored with it. {@link Workers#idsTagged} finds them. A
   * state has at most 100 tags, each of 1 to 255 bytes without control characters.
   */
  public WorkerType<S, M, A> withTags(Function<S, ? extends Collection<String>> tags) {
    requirePerId();
    return with(next -> next.tags = Optional.of(tags));
  }

  /**
   * Derives at most 100 topics from a state. The worker is subscribed to them for as long as that
   * state is stored, and a publication wakes it. The publisher's node must register this type.
   *
   * <p>That node searches the store once for each topic and batch of publications, whether the
   * topic has such subscribers or not. Publications of one node to one topic keep their order. A
   * worker that also calls {@link WorkerContext#subscribe(String)} gets each publication twice.
   */
  public WorkerType<S, M, A> withTopics(Function<S, ? extends Collection<String>> topics) {
    requirePerId();
    return with(next -> next.topics = Optional.of(topics));
  }

  /**
   * Derives a record from a state, which is stored as JSON in the same commit. In a database, the
   * SQL view {@code roster_states} shows it. Ids that are already stored get it soon after a
   * deploy.
   *
   * <p>The function runs after each change, and must depend only on the state. If it throws, or the
   * JSON exceeds a million characters, the state is stored with NULL in the view, and the node
   * warns.
   */
  public <V extends Record> WorkerType<S, M, A> withView(Class<V> type, Function<S, V> derive) {
    requirePerId();
    return with(next -> next.view = Optional.of(new Traits.View<>(type, derive)));
  }

  /**
   * Deletes an id that has had no message for this time, or up to a tenth longer. An id with a
   * durable timer, an unconfirmed send or a dead letter does not expire. Default: never.
   */
  public WorkerType<S, M, A> withExpiry(Duration unused) {
    requirePerId();
    requireSpan("an expiry", unused);
    return with(next -> next.expiry = Optional.of(unused));
  }

  /**
   * Never stores a new id whose state is the initial one, unless it has a durable timer or a job
   * that ends with it. By default, such an id is stored if it has {@linkplain #withTopics topics},
   * or if its {@linkplain Worker#initialState initial state} is not an empty constant.
   *
   * <p>An id that is not stored does not exist, but it counts for {@link #withIdsMax} while it
   * runs.
   */
  public WorkerType<S, M, A> withStoreOnChange() {
    requirePerId();
    return with(next -> next.storesOnChange = true);
  }

  /**
   * Sets the version that is stored with each state. A node refuses a state of a later version, and
   * one of an earlier version without a {@linkplain #withMigration migration}. Workers that have
   * run on a node stay on nodes with at least its version, while there are any. Default: 1.
   */
  public WorkerType<S, M, A> withVersion(int version) {
    checkArgument(
        version >= 1 && options.migrations.keySet().stream().allMatch(from -> from < version),
        "expected a version from 1, and above those of the migrations, got: %s",
        version);
    return with(next -> next.version = version);
  }

  /**
   * Reads the states of an earlier version. Call {@link #withVersion} first.
   *
   * @param form the state's class as it was in that version, under any name
   * @param upgrade converts it to the current state, which is stored with the next message
   */
  public <F> WorkerType<S, M, A> withMigration(int from, Class<F> form, Function<F, S> upgrade) {
    checkArgument(
        from >= 1 && from < options.version && !options.migrations.containsKey(from),
        "expected one migration for each version below %s (withVersion), got: %s",
        options.version,
        from);
    var all = new HashMap<>(options.migrations);
    all.put(from, new Traits.Migration<S>(form, stored -> upgrade.apply(form.cast(stored))));
    return with(next -> next.migrations = Map.copyOf(all));
  }

  private static void requireSpan(String what, Duration span) {
    checkArgument(
        span.compareTo(Duration.ofMillis(1)) >= 0 && span.compareTo(SPAN_MAX) <= 0,
        "expected %s from 1 ms to 100 years, got: %s",
        what,
        span);
  }

  private WorkerType<S, M, A> with(Consumer<Options<S>> change) {
    Options<S> next = options.copy();
    change.accept(next);
    return new WorkerType<>(alias, messages, args, factory, next);
  }

  public String alias() {
    return alias;
  }

  public Class<M> messages() {
    return messages;
  }

  public Class<A> args() {
    return args;
  }

  public Factory<S, M, A> factory() {
    return factory;
  }

  public StoredForm<S> form() {
    return options.form;
  }

  public Durability durability() {
    return options.durability;
  }

  public Optional<BinaryOperator<S>> merge() {
    return options.merge;
  }

  public Restart restart() {
    return options.restart;
  }

  public int mailboxMax() {
    return options.mailboxMax;
  }

  /** The limit of {@link #withIdsMax}. Without one it returns 100,000, which is not enforced. */
  public int idsMax() {
    return options.idsMax.orElse(IDS_MAX);
  }

  /** Whether {@link #withIdsMax} has set a limit. */
  public boolean hasIdsMax() {
    return options.idsMax.isPresent();
  }

  public int stateBytesMax() {
    return options.stateBytesMax;
  }

  /** Internal: public only for nodes and clients. */
  public Traits<S> traits() {
    return traits;
  }

  public Optional<String> role() {
    return options.role;
  }

  /** Empty unless the type has a worker for each id. */
  public Optional<Duration> idleTimeout() {
    return options.idleTimeout;
  }

  /** Whether {@link #perId} has created this type. */
  public boolean isPerId() {
    return options.idleTimeout.isPresent();
  }

  /**
   * The global name of the worker with this id.
   *
   * @throws IllegalArgumentException if the type has no ids, the id is empty or has control
   *     characters, or the name exceeds 255 bytes
   */
  public ProcessName nameOf(String id) {
    requirePerId();
    checkArgument(!id.isEmpty(), "%s: expected an id, got: an empty string", this);
    return new ProcessName(alias + "/" + id);
  }

  /** Reverses {@link #nameOf}. Empty for any other name. */
  public Optional<String> idOf(ProcessName name) {
    String prefix = alias + "/";
    return isPerId() && name.value().startsWith(prefix)
        ? Optional.of(name.value().substring(prefix.length())).filter(id -> !id.isEmpty())
        : Optional.empty();
  }

  private void requirePerId() {
    checkArgument(
        isPerId(), "expected a type from WorkerType.perId, got: %s from WorkerType.of", this);
  }

  @Override
  public void install(ModuleContext context) {
    context.worker(this);
  }

  @Override
  public String name() {
    return alias;
  }

  /** Whether workers keep their state when they move. */
  public boolean isMovable() {
    return !(options.durability instanceof Durability.Never);
  }

  @Override
  public String toString() {
    return "worker type " + alias;
  }
}
