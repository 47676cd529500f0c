package io.roster.node.names;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Streams;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.hook.WatchedNames;
import io.roster.core.internal.named.NameCalls;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.ServerRef;
import io.roster.net.internal.ListenerQueue;
import io.roster.net.internal.Waits;
import io.roster.net.internal.input.MetadataLimit;
import io.roster.node.common.internal.Inline;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.engine.LeasedNames;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.engine.TableEngine;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.search.OwnerSearch;
import io.roster.node.names.internal.start.StartGate;
import io.roster.node.names.internal.turns.LineHost;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Cluster-wide process names. Thread-safe.
 *
 * <p>A name has one owner within a connected part of the cluster. Lookups read local memory and
 * never block; they see registrations of other nodes one message later. A name is released when its
 * owner exits, before links and monitors fire, and when its owner's node is gone.
 *
 * <p>The calls of one process or thread on one name apply in their order, even if it does not wait
 * for their results. A call waits for the earlier ones for at most {@link
 * NamesOptions#registerTimeout}, before its own timeout begins.
 *
 * <p>Names that begin with {@code $} and the names of workers are reserved, and so is the metadata
 * key {@code fence}. A registration that would take one returns {@code Refused}.
 *
 * <p>After a split heals, all nodes agree on one owner. The loser gets a {@code NameConflict} exit
 * signal, which it can trap, and is killed after a grace period.
 *
 * @see <a href="https://www.erlang.org/doc/apps/kernel/global.html">global</a>
 */
public final class GlobalNames implements NameRegistry, WatchedNames, AutoCloseable {

  /** Further registrations behind an earlier call are refused. */
  private static final int WAITING_CALLS_MAX = 200_000;

  private final NamesPart part;
  private final StartGate gate;
  private final CallOrder order;
  private final NameCalls calls;

  /** One for all listeners, which may share state without a lock. */
  private final ListenerQueue listeners;

  private GlobalNames(NamesPart part) {
    this.part = part;
    gate = StartGate.of(part.system);
    order = new CallOrder(part.system, part.searchPart);
    listeners = ListenerQueue.of(part.system, "name listener");
    calls =
        NameCalls.install(
            part.system,
            this,
            (name, gone, budget) ->
                part.search.find(name, gone, budget).thenApply(OwnerSearch.Result::owner),
            part.searchPart);
  }

  /**
   * @hidden Internal: only Roster calls it.
   */
  public static GlobalNames start(
      NamesContext context, TableEngine table, NameEngine engine, NamesOptions options) {
    ProcessSystem system = context.system;
    var part = new NamesPart(context, table, engine, options);
    part.start();
    var _ = system.extension(LeasedNames.class, () -> part.new ForLeases());
    var _ = system.extension(OwnerSearch.class, () -> part.search);
    var _ = system.extension(LineHost.class, () -> part.lines);
    var _ = system.extension(NameHistory.class, () -> part.history);
    return new GlobalNames(part);
  }

  @Override
  public Registration register(ProcessName name, Pid pid) {
    return inTurn(name, () -> await(name, submit(name, pid, Map.of(), new Mode.Unique())));
  }

  /**
   * Registers {@code name} for a process of any node, waiting at most {@link
   * NamesOptions#registerTimeout}. On return, lookups on this node and on the process's node see
   * the name. If the process already has the name, this {@linkplain #updateMetadata replaces} the
   * metadata, unless the map is empty. While the modules of this node start, it first waits up to
   * 30 s for the node to join.
   *
   * @param metadata readable on every node through {@link #claim}
   * @return {@code Registered}; {@code AlreadyRegistered} with the current owner; {@code NotAlive};
   *     {@code Refused} if it certainly failed, as for a reserved name; {@code Unknown} if it may
   *     have succeeded or, for a remote process, may still succeed
   * @throws IllegalArgumentException if the metadata is too long
   */
  public Registration register(ProcessName name, Pid pid, Map<String, String> metadata) {
    return inTurn(name, () -> await(name, registerAsync(name, pid, metadata)));
  }

  /** Same as {@link #register(ProcessName, Pid)}. */
  public Registration register(String name, Pid pid) {
    return register(new ProcessName(name), pid);
  }

  /** Registers without waiting. Dependent stages may run on the names thread and must not block. */
  public CompletableFuture<Registration> registerAsync(
      ProcessName name, Pid pid, Map<String, String> metadata) {
    return metadata.isEmpty()
        ? submit(name, pid, metadata, new Mode.Unique())
        : submitWithMetadata(name, pid, metadata, new Mode.Unique());
  }

  /**
   * Registers the reserved name of a lock.
   *
   * @hidden Internal: only Roster calls it.
   */
  public CompletableFuture<Registration> lockAsync(
      ProcessName name, Pid holder, Map<String, String> metadata) {
    var checked = checked(name, holder, metadata);
    return inOrder(name, () -> part.requests.register(name, holder, checked, new Mode.Unique()));
  }

  private boolean hasOtherMetadata(ProcessName name, Pid pid, Map<String, String> metadata) {
    return part.replica
        .table
        .claim(name.value())
        .filter(claim -> claim.owner().equals(pid) && !claim.metadata().equals(metadata))
        .isPresent();
  }

  /**
   * Replaces all metadata of a name that {@code pid}, a process of any node, holds. The name is
   * never free, and its epoch and tenure stay. On return, lookups on both nodes see the change. It
   * causes no {@link NameEvent}.
   *
   * @return {@code Refused} if the name is free or belongs to a worker or a lease, or if a member
   *     has a release without updates; otherwise as {@link #register}
   * @throws IllegalArgumentException if the metadata is too long
   */
  public Registration updateMetadata(ProcessName name, Pid pid, Map<String, String> metadata) {
    return inTurn(name, () -> await(name, submit(name, pid, metadata, new Mode.Update())));
  }

  /** Same as {@link #updateMetadata(ProcessName, Pid, Map)}. */
  public Registration updateMetadata(String name, Pid pid, Map<String, String> metadata) {
    return updateMetadata(new ProcessName(name), pid, metadata);
  }

  /** Registers many names concurrently. */
  public Map<ProcessName, Registration> registerAll(Map<ProcessName, Pid> claims) {
    var futures = new LinkedHashMap<ProcessName, CompletableFuture<Registration>>();
    claims.forEach(
        (name, pid) -> futures.put(name, submit(name, pid, Map.of(), new Mode.Unique())));
    var outcomes = new LinkedHashMap<ProcessName, Registration>();
    futures.forEach((name, future) -> outcomes.put(name, await(name, future)));
    return outcomes;
  }

  /**
   * Like {@link #register}, but returns {@code Registered} with the current owner if the name is
   * taken.
   */
  public Registration registerOrGet(ProcessName name, Pid pid) {
    var outcome = register(name, pid);
    return outcome instanceof Registration.AlreadyRegistered(_, Pid owner)
        ? new Registration.Registered(name, owner)
        : outcome;
  }

  /** Same as {@link #registerOrGet(ProcessName, Pid)}. */
  public Registration registerOrGet(String name, Pid pid) {
    return registerOrGet(new ProcessName(name), pid);
  }

  /**
   * Registers {@code name} even if it is taken. The former owner keeps running. Lookups on this
   * node find an owner throughout.
   *
   * @see <a href="https://www.erlang.org/doc/apps/kernel/global.html#re_register_name/2">
   *     re_register_name</a>
   */
  public Registration reRegister(ProcessName name, Pid pid) {
    return inTurn(name, () -> await(name, submit(name, pid, Map.of(), new Mode.Replace())));
  }

  /** Same as {@link #reRegister(ProcessName, Pid)}. */
  public Registration reRegister(String name, Pid pid) {
    return reRegister(new ProcessName(name), pid);
  }

  /**
   * Like {@link #reRegister(ProcessName, Pid)}, which leaves a new owner without metadata. Here the
   * owner and the metadata change in one step. If {@code pid} is the owner, this {@linkplain
   * #updateMetadata updates} the metadata.
   */
  public Registration reRegister(ProcessName name, Pid pid, Map<String, String> metadata) {
    return inTurn(
        name, () -> await(name, submitWithMetadata(name, pid, metadata, new Mode.Replace())));
  }

  /** Same as {@link #reRegister(ProcessName, Pid, Map)}. */
  public Registration reRegister(String name, Pid pid, Map<String, String> metadata) {
    return reRegister(new ProcessName(name), pid, metadata);
  }

  /**
   * Registers {@code name} for a local process, replacing an owner with a smaller {@linkplain
   * Claim#FENCE fence}. Any other owner keeps the name.
   *
   * @hidden Internal: only Roster calls it.
   */
  public CompletableFuture<Registration> supersedeAsync(ProcessName name, Pid pid, String fence) {
    var checked =
        Claim.checkedMetadata(Objects.requireNonNull(name, "name"), Map.of(Claim.FENCE, fence));
    return part.requests.register(name, pid, checked, new Mode.Supersede());
  }

  /**
   * Moves {@code name} between processes of any nodes if {@code from} holds it. The epoch
   * increases; tenure and metadata stay. The former owner keeps running, and other nodes may find
   * it for a moment longer.
   *
   * @return {@code Refused} immediately if the name is free; otherwise as {@link #register}
   */
  public Registration transfer(ProcessName name, Pid from, Pid to) {
    return inTurn(name, () -> await(name, transferAsync(name, from, to)));
  }

  /** Same as {@link #transfer(ProcessName, Pid, Pid)}. */
  public Registration transfer(String name, Pid from, Pid to) {
    return transfer(new ProcessName(name), from, to);
  }

  /** {@link #transfer} without waiting. */
  public CompletableFuture<Registration> transferAsync(ProcessName name, Pid from, Pid to) {
    return submit(name, to, Map.of(), new Mode.Transfer(Objects.requireNonNull(from, "from")));
  }

  /**
   * Releases {@code name} if {@code pid}, a process of any node, holds it. On return, lookups on
   * both nodes see the change.
   *
   * @return false if {@code pid} did not hold the name or its node did not reply in time
   * @throws IllegalArgumentException if the name begins with {@code $}
   */
  @Override
  public boolean unregister(ProcessName name, Pid pid) {
    var _ = order.awaitEarlier(name, timeout());
    return Waits.await(order.submit(name, release(name, pid)), options().registerTimeout(), false);
  }

  /** {@link #unregister} without waiting for the result. Calls on other names may overtake it. */
  public void unregisterAsync(ProcessName name, Pid pid) {
    order.submitUnhurried(name, release(name, pid));
  }

  /** Same as {@link #unregister(ProcessName, Pid)}. */
  public boolean unregister(String name, Pid pid) {
    return unregister(new ProcessName(name), pid);
  }

  /** Same as {@link #whereis(ProcessName)}. */
  public Optional<Pid> whereis(String name) {
    return part.replica.whereis(name);
  }

  @Override
  public Optional<Pid> whereis(ProcessName name) {
    return part.replica.whereis(name);
  }

  /** Looks up the owner, epoch and metadata of a name. */
  public Optional<Claim> claim(ProcessName name) {
    return part.replica.claim(name);
  }

  /** Same as {@link #claim(ProcessName)}. */
  public Optional<Claim> claim(String name) {
    return claim(new ProcessName(name));
  }

  /**
   * The fencing token of {@code owner}'s registration, or empty if it does not have the name.
   * Unlike the epoch of {@link #claim}, it is never that of a rival. It can grow while the owner
   * keeps the name, as after a heal: read it for each write, or use {@link #watchToken}.
   */
  public OptionalLong token(String name, Pid owner) {
    Objects.requireNonNull(owner, "owner");
    return claim(name).stream()
        .filter(claim -> claim.owner().equals(owner))
        .mapToLong(part.replica.table::tokenOfOwner)
        .findAny();
  }

  /**
   * Passes the present {@link #token} to {@code listener}, and then each new one, until the
   * subscription is closed. Quick changes can be merged. The listener runs like a {@link
   * NameEvent.Listener}.
   */
  public NameEvent.Subscription watchToken(
      String name, Pid owner, Consumer<OptionalLong> listener) {
    var watched = new ProcessName(name);
    Objects.requireNonNull(owner, "owner");
    var check =
        new TokenWatch(() -> token(name, owner), Objects.requireNonNull(listener, "listener"));
    var queued = new QueuedListener(listeners, _ -> check.run());
    Watches.OfTokens onChange =
        event -> {
          if (check.request()) {
            queued.on(event);
          }
        };
    NameEvent.Subscription events = part.watches.add(watched, onChange);
    // Only after subscribing, so that no change falls between the first read and the events.
    onChange.on(new NameEvent.Registered(watched, owner));
    return queued.closing(events);
  }

  public SortedMap<ProcessName, Pid> names() {
    var names = new TreeMap<ProcessName, Pid>();
    claims().forEach(claim -> names.put(claim.name(), claim.owner()));
    return names;
  }

  /** The current claims, sorted by name and without locks. */
  public List<Claim> claims() {
    return streamClaims().toList();
  }

  /** Like {@link #claims}, without copying them. */
  public Stream<Claim> streamClaims() {
    return streamClaims("");
  }

  /**
   * The claims whose name starts with {@code prefix}, sorted by name. The stream reads the live
   * table: it copies nothing, delays no registration, and takes time in proportion to what it
   * returns. It has each name that stays registered meanwhile exactly once.
   */
  public Stream<Claim> streamClaims(String prefix) {
    return prefix.startsWith(Claim.LOCK_PREFIX)
        ? Stream.empty()
        : Streams.stream(part.replica.claims(prefix, ""));
  }

  /** Counts {@link #streamClaims(String)}. The empty prefix counts all names. */
  public long count(String prefix) {
    return prefix.startsWith(Claim.LOCK_PREFIX) ? 0 : part.replica.count(prefix);
  }

  /**
   * @hidden Internal: only Roster calls it.
   */
  public List<Claim> lockClaims() {
    return Streams.stream(part.replica.claims(Claim.LOCK_PREFIX, "")).toList();
  }

  /**
   * A reference to whichever server owns {@code name} at each use. The message type is not checked.
   * Its calls, monitors and stops find every name whose registration has returned, and its casts
   * only those that {@link #whereis} finds.
   */
  public <M> ServerRef<M> ref(String name) {
    return ServerRef.of(part.system, via(name));
  }

  /**
   * This global name, in the form that {@code ChildSpec.named} and monitors take.
   *
   * @throws IllegalArgumentException if the name begins with {@code $}
   */
  public Via via(String name) {
    return new Via(this, ReservedNames.checked(new ProcessName(name)));
  }

  /** Sends {@code message} to the owner of {@code name}. Does not block. */
  public SendResult send(ProcessName name, Object message) {
    var owner = calls.ownerForSignal(name);
    return owner.isPresent()
        ? part.system.send(owner.get(), message)
        : new SendResult.NoSuchProcess(new Named(name, self().name()));
  }

  /** Same as {@link #send(ProcessName, Object)}. */
  public SendResult send(String name, Object message) {
    return send(new ProcessName(name), message);
  }

  /** Subscribes to future changes of {@code name}, as this node sees them. */
  public NameEvent.Subscription watch(ProcessName name, NameEvent.Listener listener) {
    return subscribe(listener, queued -> part.watches.add(name, queued));
  }

  /** Same as {@link #watch(ProcessName, NameEvent.Listener)}. */
  public NameEvent.Subscription watch(String name, NameEvent.Listener listener) {
    return watch(new ProcessName(name), listener);
  }

  /** Subscribes to future changes of all names. */
  public NameEvent.Subscription watchAll(NameEvent.Listener listener) {
    return subscribe(listener, part.watches::addToAll);
  }

  /** Subscribes to future changes of the names that start with {@code prefix}, except locks. */
  public NameEvent.Subscription watchPrefix(String prefix, NameEvent.Listener listener) {
    Objects.requireNonNull(prefix, "prefix");
    return subscribe(listener, queued -> part.watches.addToPrefix(prefix, queued));
  }

  private NameEvent.Subscription subscribe(
      NameEvent.Listener listener, Function<NameEvent.Listener, NameEvent.Subscription> source) {
    if (listener instanceof Inline) {
      return source.apply(listener);
    }
    var queued = new QueuedListener(listeners, listener);
    return queued.closing(source.apply(queued));
  }

  /**
   * Waits until {@code name} has an owner that this node is connected to. So a process that was
   * restarted by an exit signal, even by {@code NoConnection}, does not link to the same end again.
   *
   * @return the owner; empty on interruption; on timeout, the result of {@link #whereis}, unless
   *     that is a lease's process that has exited
   */
  public Optional<Pid> await(ProcessName name, Duration timeout) {
    var found = new CompletableFuture<Optional<Pid>>();
    Runnable check =
        () -> part.reachableOwner(name).ifPresent(it -> found.complete(Optional.of(it)));
    try (var _ = part.watches.add(name, _ -> check.run());
        var _ = part.onLinks(check)) {
      var present = part.reachableOwner(name);
      return present.isPresent() ? present : found.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException | TimeoutException e) {
      return whereis(name).filter(it -> !part.replica.hasExited(it));
    }
  }

  /** Same as {@link #await(ProcessName, Duration)}. */
  public Optional<Pid> await(String name, Duration timeout) {
    return await(new ProcessName(name), timeout);
  }

  /**
   * @hidden Internal: only Roster calls it.
   */
  @Override
  public Runnable onRelease(ProcessName name, Runnable listener) {
    return part.standbys.add(name, listener);
  }

  /** The most recent conflicts that this node knows, oldest first. */
  public List<Conflict> conflicts() {
    return part.conflicts.latest();
  }

  /**
   * Whether this node has received all registered names of a member since that came up.
   *
   * @hidden Internal: only Roster calls it.
   */
  public boolean hasClaimsOf(NodeId member) {
    return part.replica.table.isComplete(member);
  }

  public NodeId self() {
    return part.system.node();
  }

  public NamesOptions options() {
    return part.options;
  }

  /**
   * Pending registrations complete with {@code Unknown}.
   *
   * @hidden Internal: only Roster calls it.
   */
  @Override
  public void close() {
    part.close();
  }

  private CompletableFuture<Registration> submit(
      ProcessName name, Pid pid, Map<String, String> metadata, Mode mode) {
    var checked = checked(name, pid, metadata);
    return inOrder(name, () -> part.requests.registerForUser(name, pid, checked, mode));
  }

  /** The engines leave the claim of the present owner as it is, so an update follows. */
  private CompletableFuture<Registration> submitWithMetadata(
      ProcessName name, Pid pid, Map<String, String> metadata, Mode mode) {
    var checked = checked(name, pid, metadata);
    Function<Registration, CompletableFuture<Registration>> update =
        outcome ->
            outcome instanceof Registration.Registered && hasOtherMetadata(name, pid, checked)
                ? part.requests.registerForUser(name, pid, checked, new Mode.Update())
                : completedFuture(outcome);
    return inOrder(
        name, () -> part.requests.registerForUser(name, pid, checked, mode).thenCompose(update));
  }

  /** Invalid arguments must fail on the caller's thread, also if the gate holds the request. */
  private static Map<String, String> checked(
      ProcessName name, Pid pid, Map<String, String> metadata) {
    Objects.requireNonNull(pid, "pid");
    var checked = Claim.checkedMetadata(Objects.requireNonNull(name, "name"), metadata);
    MetadataLimit.checkKeys(metadata);
    return checked;
  }

  private CompletableFuture<Registration> inOrder(
      ProcessName name, Supplier<CompletableFuture<Registration>> request) {
    Supplier<CompletableFuture<Registration>> call = () -> gate.submit(request);
    if (!order.isBusy(name)) {
      return order.submit(name, call);
    }
    if (order.waiting() >= WAITING_CALLS_MAX) {
      return completedFuture(new Registration.Refused(name, "too many pending registrations"));
    }
    long deadline = part.nowNanos() + timeout().toNanos();
    return order.submit(
        name, () -> part.nowNanos() - deadline < 0 ? call.get() : completedFuture(tooLate(name)));
  }

  private Supplier<CompletableFuture<Boolean>> release(ProcessName name, Pid pid) {
    ReservedNames.checked(Objects.requireNonNull(name, "name"));
    Objects.requireNonNull(pid, "pid");
    return () -> gate.follow(() -> part.requests.unregister(name, pid));
  }

  /** Makes a blocking call after the caller's earlier ones, so that it has its whole timeout. */
  private Registration inTurn(ProcessName name, Supplier<Registration> call) {
    return order.awaitEarlier(name, timeout()) ? call.get() : tooLate(name);
  }

  private static Registration tooLate(ProcessName name) {
    return new Registration.Refused(name, "waited for an earlier call on this name");
  }

  private Duration timeout() {
    return gate.extend(options().registerTimeout());
  }

  private Registration await(ProcessName name, CompletableFuture<Registration> outcome) {
    try {
      // The table enforces the timeout. The margin covers a delayed names thread.
      return outcome.get(timeout().toMillis() + 2_000, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Registration.Unknown(name, "the caller was interrupted");
    } catch (TimeoutException e) {
      return new Registration.Unknown(name, "no reply from the names thread");
    } catch (ExecutionException e) {
      throw new IllegalStateException("invariant: registrations do not fail", e);
    }
  }
}
