package io.roster.net.client;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Stopwatch;
import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.process.Tracing;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.Library;
import io.roster.net.internal.Unloading;
import io.roster.net.internal.Waits;
import io.roster.net.internal.call.CallerFuture;
import io.roster.net.internal.call.ClientPlatform;
import io.roster.net.internal.call.DrilledRef;
import io.roster.net.internal.call.InNodeLink;
import io.roster.net.internal.call.OnceCalls;
import io.roster.net.internal.dns.HostLookups;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserAddresses;
import io.roster.net.internal.input.UserSecret;
import io.roster.net.internal.input.UserValues;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.internal.tracing.Tracings;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.net.tls.Certificates;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.internal.netty.NettyClientDialer;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Operation.Find;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.worker.RosterModule;
import io.roster.worker.TopicSubscription;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Calls the processes of a cluster from a program that is not a member. Thread-safe: share one
 * client between threads.
 *
 * <p>The client keeps one connection to any node, learns the other addresses from it, and
 * reconnects until it is closed. Without a connection, a request waits until its timeout and then
 * fails with {@link CallFailure.NotSent}. A request is never sent twice. If it times out or loses
 * its connection after it was sent, it fails with {@link CallFailure.Unknown}. The exception is a
 * call to a worker of a type {@linkplain WorkerType#withExactlyOnce that applies it once}.
 *
 * <p>The client also moves to another node when its node cannot serve a lease, a watch or a lookup.
 * Requests that it has sent still get their replies then. And it {@linkplain
 * Builder#withoutRebalancing moves} from a node that has too many clients, which loses and reorders
 * nothing.
 *
 * <p>Messages from one thread to one process keep their order while the connection lasts. But a
 * message to a pid or another name does not wait for one to a worker, or to a name whose owner the
 * node is still searching for.
 */
public final class RosterClient implements Workers, ClusterRegistry, AutoCloseable {
  private static final int LONG_REPLY_BYTES = 32 << 10;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FIND_TIMEOUT = Duration.ofSeconds(30);

  private final MessageTypes types;
  private final ProcessSystem handles;
  private final TopicListeners listeners;
  private final OnceCalls once;
  private final ClientDialer dialer;
  private final ClientConnection connection;
  private final RegistryCalls calls;
  private final SessionRegistry registry;
  private final Tracing tracing;
  private final Supplier<String> traceparent;
  private final AtomicLong nextAlias = new AtomicLong();

  private RosterClient(Builder builder, Function<ProcessSystem, ClientPlatform> platforms) {
    var modules = ModuleSetup.of(builder.modules);
    this.types = builder.messageTypes(modules);
    this.tracing = Tracings.detect(modules.provided());
    this.traceparent = builder.traceparent.orElse(tracing::current);
    // A ReplyTo needs a process system. No process runs in this one.
    this.handles = ProcessSystem.builder(new NodeId(new NodeName(builder.label), 1)).build();
    this.listeners = TopicListeners.of(handles);
    ClientPlatform platform = platforms.apply(handles);
    this.once = new OnceCalls(handles, types, platform.clock());
    this.dialer = platform.dialer();
    this.connection =
        new ClientConnection(
            handles,
            listeners,
            new NodeAddresses(builder.addresses, builder.discovers, builder.rebalances),
            HostLookups::ofSystem,
            platform,
            builder.options);
    this.calls =
        new RegistryCalls(
            (operation, timeout) -> connection.request(operation, timeout, ""),
            connection::refusal,
            connection::departure,
            platform.ticker(),
            platform.timers(),
            connection::isOnIoThread);
    this.registry = new SessionRegistry(calls, platform.ticker(), builder.label);
  }

  /**
   * The client's registry code for a node.
   *
   * @hidden Internal: only Roster calls it.
   */
  public static ClusterRegistry registryOver(InNodeLink link) {
    var calls = new RegistryCalls(link);
    link.onStop(calls::startClose);
    return new SessionRegistry(calls, link.ticker(), link.nodeName());
  }

  /**
   * Connects to the cluster {@code roster}, whose nodes this user has started without a secret. Use
   * {@link #builder} for any other cluster.
   *
   * @param addresses {@code host:port} of one or more nodes' link ports, separated by commas
   * @param modules the modules of the nodes, for their message types
   * @throws UncheckedIOException if no node accepts the client within ten seconds
   */
  public static RosterClient connect(String addresses, RosterModule... modules) {
    var builder = builder("roster").addresses(addresses);
    List.of(modules).forEach(builder::module);
    return builder.connect();
  }

  /**
   * Starts building a client for nodes that this user has started without a secret. Like them, it
   * uses the secret in {@code ~/.roster/secret}, and generates that file if there is none.
   *
   * @throws IllegalArgumentException if other users can read the file, or it cannot be created
   */
  public static Builder builder(String cluster) {
    return builder(LinkOptions.of(cluster, Cookie.of(UserSecret.ofThisUser().get())));
  }

  /** Starts building a client that authenticates with the client secret, without encryption. */
  public static Builder builder(String cluster, String clientSecret) {
    return builder(LinkOptions.of(cluster, Cookie.of(Secrets.of("client-secret", clientSecret))));
  }

  /** Starts building a client that uses TLS, with the {@link Certificates} in a folder. */
  public static Builder builder(String cluster, Path certificates) {
    return builder(LinkOptions.of(cluster, Certificates.in(certificates)));
  }

  /** Starts building a client with custom limits or timeouts. */
  public static Builder builder(LinkOptions options) {
    Library.require(Library.NETWORK);
    Unloading.beforeStart();
    return new Builder(options);
  }

  /**
   * Waits for a connection. Returns false after the timeout, or immediately if the nodes refuse
   * this client (see {@link #refusal}).
   */
  public boolean awaitConnected(Duration timeout) {
    return connection.awaitConnected(timeout);
  }

  /** Why the nodes refuse this client; empty if they do not. Calls then fail with the same text. */
  public Optional<String> refusal() {
    return connection.refusal();
  }

  /** The node that the client is connected to. */
  public Optional<NodeId> node() {
    return connection.node();
  }

  /** Every address that the client would try. */
  public Set<InetSocketAddress> addresses() {
    return connection.addresses();
  }

  /** A reference to whichever process owns this global name at each use. */
  public <M> ClientRef<M> ref(String name) {
    return new ClientRef<>(this, ClientTarget.global(name));
  }

  /** A reference to {@code <name, node>}: the owner of a local name on that node. */
  public <M> ClientRef<M> ref(String name, String node) {
    return new ClientRef<>(this, ClientTarget.onNode(name, new NodeName(node)));
  }

  @Override
  public <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id) {
    return DrilledRef.of(
        type.traits().isExactlyOnce()
            ? once.wrap(plainRef(type, id, OnceCalls::failedAttempt))
            : plainRef(type, id, RosterClient::failed));
  }

  private <M> WorkerRef<M> plainRef(WorkerType<?, ?, ?> type, String id, OnFailure onFailure) {
    return type.isPerId()
        ? new ClientWorkerRef<>(this, type.nameOf(id), "", onFailure)
        : new ClientWorkerRef<>(this, new ProcessName(id), type.alias(), onFailure);
  }

  @Override
  public boolean exists(WorkerType<?, ?, ?> type, String id) {
    ProcessName name = type.isPerId() ? type.nameOf(id) : new ProcessName(id);
    return !find(new Find(type.alias(), Find.By.NAME, name.value(), "", 1)).isEmpty();
  }

  @Override
  public List<String> ids(WorkerType<?, ?, ?> type, String prefix, String after, int limit) {
    return find(new Find(aliasWithIds(type), Find.By.PREFIX, prefix, after, limit));
  }

  @Override
  public List<String> idsTagged(WorkerType<?, ?, ?> type, String tag, String after, int limit) {
    return find(new Find(aliasWithIds(type), Find.By.TAG, tag, after, limit));
  }

  private static String aliasWithIds(WorkerType<?, ?, ?> type) {
    checkArgument(type.isPerId(), "expected a type from WorkerType.perId, got: %s", type);
    return type.alias();
  }

  private List<String> find(Find search) {
    // The wire would turn a lone surrogate into a question mark.
    checkArgument(
        UTF_8.newEncoder().canEncode(search.text() + " " + search.after()),
        "expected text without lone surrogates, got: \"%s\" after \"%s\"",
        search.text(),
        search.after());
    var request = connection.request(search, FIND_TIMEOUT, traceparent.get());
    Result result =
        Waits.await(request, new Result.Failure(new CallFailure.Unknown("interrupted")));
    return switch (result) {
      case Result.Found(var ids) -> ids;
      case Result.Failure(CallFailure.NotEncodable(String detail), var code) ->
          throw new IllegalArgumentException(detail);
      default ->
          throw new IllegalStateException(
              "cannot find workers of type " + search.type() + ": " + problem(result));
    };
  }

  @Override
  public <T> TopicSubscription subscribe(
      String topic, Class<T> type, Consumer<? super T> callback) {
    return connection.topics.subscribe(topic, listeners.subscribe(topic, types, type, callback));
  }

  /** Explains the response to a search or a subscription that has failed. */
  static String problem(Result result) {
    return switch (result) {
      case Result.Failure(CallFailure.NotSent(String detail), var code) -> detail;
      case Result.Failure(CallFailure.Unknown(String detail), var code) -> detail;
      case Result.Failure(CallFailure failure, var code) -> failure.toString();
      default -> "unexpected response: " + result;
    };
  }

  /**
   * Calls a process and waits for the reply.
   *
   * @param request creates the message from the reply handle, for example {@code Get::new}
   */
  public <R> CallResult<R> call(
      ClientTarget to, Function<ReplyTo<R>, ?> request, Duration timeout) {
    return await(callAsync(to, request, timeout));
  }

  /**
   * Like {@link #call}, but does not wait. The future never completes exceptionally. It completes
   * on the client's I/O or timer thread, so dependent stages must not block. Those of {@link
   * WorkerRef#callAsync} may.
   */
  public <R> CompletableFuture<CallResult<R>> callAsync(
      ClientTarget to, Function<ReplyTo<R>, ?> request, Duration timeout) {
    Call call = startCall(to, "", request, timeout);
    return DrilledRef.watch(to.recipient(), replyOf(call, RosterClient::failed));
  }

  /** {@code workerType} is empty unless the recipient must be a declared worker of that type. */
  <R> Call startCall(
      ClientTarget to, String workerType, Function<ReplyTo<R>, ?> request, Duration timeout) {
    ReplyTo<R> replyTo =
        ReplyTo.of(handles, new Alias(handles.node(), nextAlias.incrementAndGet()));
    Object message = request.apply(replyTo);
    Pending sent = deliver(to, workerType, message, timeout, true);
    return new Call(sent.result(), sent.cancel(), types.replyTypeOf(message, replyTo.alias()));
  }

  /** A {@link Pending} request, with the type that it declares for its reply. */
  record Call(CompletableFuture<Result> result, Runnable cancel, Type reply) {}

  /** Turns a failure into the result of a call. */
  interface OnFailure {
    <R> CallResult<R> resultOf(Result.Failure failure);
  }

  /** A long reply is decoded on a thread of its own, so that heartbeats and renewals go on. */
  <R> CompletableFuture<CallResult<R>> replyOf(Call call, OnFailure onFailure) {
    var apart = new CallerFuture<CallResult<R>>();
    return call.result()
        .thenCompose(
            result -> {
              if (result instanceof Result.Reply reply && reply.value().size() > LONG_REPLY_BYTES) {
                apart.complete(() -> replyOf(call, result, onFailure));
                return apart.cancelling(call.cancel());
              }
              return CompletableFuture.completedFuture(replyOf(call, result, onFailure));
            });
  }

  @SuppressWarnings("unchecked") // the ReplyTo fixed the type of the reply
  <R> CallResult<R> replyOf(Call call, Result result, OnFailure onFailure) {
    if (!(result instanceof Result.Reply reply)) {
      return result instanceof Result.Failure failure
          ? onFailure.resultOf(failure)
          : failed(result);
    }
    try {
      return new CallResult.Replied<>(
          (R)
              types.decodeReply(
                  reply.type(), reply.value(), call.reply(), alias -> ReplyTo.of(handles, alias)));
    } catch (CodecException e) {
      return onFailure.resultOf(Result.Failure.ofUnusableReply("decoded", e.getMessage()));
    }
  }

  /**
   * Sends a one-way message and waits until the entry node has put it in a mailbox or on a link.
   */
  public CallResult<SendResult.Delivered> send(ClientTarget to, Object message, Duration timeout) {
    return await(sendAsync(to, message, timeout));
  }

  /** Like {@link #send}, but does not wait. The future never completes exceptionally. */
  public CompletableFuture<CallResult<SendResult.Delivered>> sendAsync(
      ClientTarget to, Object message, Duration timeout) {
    return DrilledRef.watch(to.recipient(), sendAsync(to, "", message, timeout));
  }

  CompletableFuture<CallResult<SendResult.Delivered>> sendAsync(
      ClientTarget to, String workerType, Object message, Duration timeout) {
    return deliver(to, workerType, message, timeout, false)
        .result()
        .thenApply(
            result ->
                result instanceof Result.Delivered
                    ? new CallResult.Replied<>(new SendResult.Delivered())
                    : failed(result));
  }

  /**
   * Looks up a global name. The reply is empty if the name is not registered. If the node cannot
   * know that, the client asks others, and fails with {@code NotSent} if none does in time.
   */
  public CallResult<Optional<Pid>> whereis(String name, Duration timeout) {
    var lookup = new Operation.Whereis(new ProcessName(name));
    var spent = Stopwatch.createStarted();
    while (true) {
      Runnable moveOn = connection.departure();
      var request = connection.request(lookup, timeout.minus(spent.elapsed()), traceparent.get());
      CallResult<Optional<Pid>> owner =
          await(
              request.thenApply(
                  result ->
                      result instanceof Result.Owner(var pid)
                          ? new CallResult.Replied<>(pid)
                          : failed(result)));
      if (!request.isAnswered()
          || !(owner instanceof CallResult.Failed<Optional<Pid>>(CallFailure.NotSent notSent))) {
        return owner;
      }
      moveOn.run();
      if (timeout.minus(spent.elapsed()).compareTo(RegistryCalls.RETRY.multipliedBy(2)) < 0) {
        return owner;
      }
      Uninterruptibles.sleepUninterruptibly(RegistryCalls.RETRY);
    }
  }

  /**
   * Looks up a global name through the voters. The reply reflects every change that was confirmed
   * before this call, and is empty if the name is not registered. Fails with {@code NotSent} if no
   * node can give such a reply in time.
   *
   * @throws IllegalStateException if the cluster has no voters, or for the name of a worker
   */
  public CallResult<Optional<NameEntry>> lookupConsistent(String name, Duration timeout) {
    return registry.lookupConsistent(name, timeout);
  }

  @Override
  public List<NameEntry> names(String prefix) {
    return registry.names(prefix);
  }

  @Override
  public NameWatch watch(String prefix, NameWatch.Listener listener) {
    return registry.watch(prefix, listener);
  }

  @Override
  public List<Pid> members(String group) {
    return registry.members(group);
  }

  @Override
  public Lease lease(Duration timeToLive) {
    return registry.lease(timeToLive);
  }

  @Override
  public Lease lease(Duration timeToLive, String label) {
    return registry.lease(timeToLive, label);
  }

  @Override
  public Announcement announce(String name, Map<String, String> metadata, Duration timeToLive) {
    return registry.announce(name, metadata, timeToLive);
  }

  @Override
  public Election elect(
      String name, Map<String, String> metadata, Duration timeToLive, Election.Leader leader) {
    return registry.elect(name, metadata, timeToLive, leader);
  }

  @Override
  public LiveNames follow(String prefix, Consumer<LiveNames> onChange) {
    return registry.follow(prefix, onChange);
  }

  /** A message that waits for its result, which is never an exception. */
  record Pending(CompletableFuture<Result> result, Runnable cancel) {}

  private Pending deliver(
      ClientTarget to, String workerType, Object message, Duration timeout, boolean isCall) {
    try {
      var encoded = types.encode(message);
      var span = tracing.sending((isCall ? "call " : "send ") + encoded.type(), traceparent.get());
      var deliver =
          new Operation.Deliver(
              to.recipient(), encoded.type(), encoded.value(), isCall, workerType);
      var request = connection.request(deliver, timeout, span.traceparent());
      return new Pending(
          request.whenComplete((result, error) -> result.endSpan(span)), request::abandon);
    } catch (CodecException e) {
      var failure = new CallFailure.NotEncodable(String.valueOf(e.getMessage()));
      return new Pending(CompletableFuture.completedFuture(new Result.Failure(failure)), () -> {});
    }
  }

  private static <R> CallResult<R> failed(Result result) {
    return CallResult.failed(
        result instanceof Result.Failure(var failure, var code)
            ? failure
            : new CallFailure.Unknown("unexpected response: " + result));
  }

  /** An interrupt ends the wait but does not cancel the request. */
  static <R> CallResult<R> await(CompletableFuture<CallResult<R>> future) {
    return Waits.await(future, CallResult.failed(new CallFailure.Unknown("interrupted")));
  }

  /**
   * Closes the leases, announcements, elections, watches, subscriptions and the connection. Pending
   * requests fail with {@code Unknown} or {@code NotSent}.
   *
   * <p>Waits up to two seconds until the names of the leases are released. On the client's I/O
   * thread, it returns at once, and another thread waits and closes the connection. The lock of a
   * leader whose code has not returned by then expires.
   */
  @Override
  public void close() {
    CompletableFuture<?> released = calls.startClose();
    if (!released.isDone() && connection.isOnIoThread()) {
      // This thread has yet to send the releases. The JVM must not exit before it has.
      Thread.ofPlatform().daemon(false).name("roster-close").start(() -> finishClose(released));
    } else {
      finishClose(released);
    }
  }

  private void finishClose(CompletableFuture<?> released) {
    RegistryCalls.awaitClose(released);
    listeners.close();
    once.close();
    connection.close();
    dialer.close();
    handles.close();
    Loggers.flush();
    Unloading.afterClose();
  }

  /** Configures a client. Not thread-safe. */
  public static final class Builder {

    private LinkOptions options;
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final List<RosterModule> modules = new ArrayList<>();
    private Optional<MessageTypes> types = Optional.empty();
    private boolean discovers = true;
    private boolean rebalances = true;
    private String label = "client";
    private Optional<Supplier<String>> traceparent = Optional.empty();

    private Builder(LinkOptions options) {
      this.options = options;
    }

    /** Adds the link address of a node. At least one is required. */
    public Builder address(String host, int port) {
      return address(InetSocketAddress.createUnresolved(host, port));
    }

    public Builder address(InetSocketAddress address) {
      // Nodes announce unresolved addresses. Use the same form, so that duplicates are equal.
      var host =
          address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
      addresses.add(InetSocketAddress.createUnresolved(longForm(host), address.getPort()));
      return this;
    }

    /** An IPv6 address has many spellings. */
    private static String longForm(String host) {
      try {
        // What is in brackets is never looked up.
        String literal = host.startsWith("[") ? host : "[" + host + "]";
        return host.contains(":") ? InetAddress.getByName(literal).getHostAddress() : host;
      } catch (UnknownHostException e) {
        return host; // the attempt to connect reports it
      }
    }

    /** Adds link addresses as {@code host:port}, separated by commas or spaces. */
    public Builder addresses(String list) {
      List<String> words = UserValues.words(list);
      // A gap between two commas is a missing address, such as a variable that is not set.
      boolean lacksAddress = words.isEmpty() || list.matches("(?s).*,\\s*,.*");
      for (String text : lacksAddress ? List.of(list) : words) {
        HostAndPort parsed = parse(text);
        address(parsed.getHost(), parsed.getPort());
      }
      return this;
    }

    private static HostAndPort parse(String text) {
      String expected = "host:port, such as localhost:7101";
      HostAndPort parsed = UserAddresses.parse(text, expected);
      if (parsed.getPortOrDefault(0) == 0) {
        throw new IllegalArgumentException("expected " + expected + ", got: \"" + text + "\"");
      }
      return parsed;
    }

    /**
     * Connects only to the given addresses, never to those that nodes announce. Use it behind a
     * load balancer or a forwarded port, where the nodes' own addresses are unreachable.
     */
    public Builder withoutDiscovery() {
      discovers = false;
      return this;
    }

    /**
     * Keeps the client on its node while that serves it. By default, a node with more than its
     * share of the clients passes some to other nodes.
     */
    public Builder withoutRebalancing() {
      rebalances = false;
      return this;
    }

    /**
     * Sets the size limit of requests and replies: 1 KiB to 1 GiB. Default: 16 MiB. The limits of
     * the nodes apply too.
     */
    public Builder messageBytesMax(int bytesMax) {
      checkArgument(
          bytesMax >= 1 << 10 && bytesMax <= 1 << 30,
          "expected a message limit from 1 KiB to 1 GiB, got: %s bytes",
          bytesMax);
      options = options.withLimits(options.limits().withFrameBytesMax(bytesMax));
      return this;
    }

    /** Adds the message types that a module registers. */
    public Builder module(RosterModule module) {
      modules.add(module);
      return this;
    }

    /** Sets the types of messages and replies, for a client without modules. */
    public Builder types(MessageTypes types) {
      this.types = Optional.of(types);
      return this;
    }

    private MessageTypes messageTypes(ModuleSetup installed) {
      if (modules.isEmpty()) {
        return types.orElseGet(MessageTypes::standard);
      }
      checkArgument(types.isEmpty(), "expected modules or message types, got: both");
      return installed.messageTypes();
    }

    /**
     * The client's name in the logs of nodes and in the labels of its announcements and elections,
     * with the syntax of a node name. Default: {@code client}.
     */
    public Builder label(String label) {
      this.label = new NodeName(label).value();
      return this;
    }

    /**
     * Supplies the W3C trace context of the calling thread, or an empty string. Default:
     * OpenTelemetry, if it is on the class path.
     */
    public Builder traceparent(Supplier<String> traceparent) {
      this.traceparent = Optional.of(traceparent);
      return this;
    }

    /**
     * Opens the client and waits for its first connection.
     *
     * @throws UncheckedIOException if no node accepts the client within ten seconds
     */
    public RosterClient connect() {
      var client = open();
      if (client.awaitConnected(CONNECT_TIMEOUT)) {
        return client;
      }
      String got =
          client.refusal().orElse("no connection within " + CONNECT_TIMEOUT.toSeconds() + " s");
      client.close();
      var tried =
          addresses.stream().map(it -> HostAndPort.fromParts(it.getHostString(), it.getPort()));
      String message =
          "expected the link port of a node (7101 by default) at %s, got: %s"
              .formatted(tried.toList(), got);
      throw new UncheckedIOException(message, new ConnectException(got));
    }

    /** Opens the client, which connects in the background. */
    public RosterClient open() {
      checkArgument(!addresses.isEmpty(), "expected an address of a node, got: none");
      return new RosterClient(this, this::realPlatform);
    }

    private ClientPlatform realPlatform(ProcessSystem system) {
      var dialer = new NettyClientDialer(label, options);
      return new ClientPlatform(dialer, system.ticker(), system.timers(), InstantSource.system());
    }

    /**
     * Opens a client of a test cluster.
     *
     * @hidden Internal: only Roster calls it.
     */
    public RosterClient openOn(ClientPlatform platform) {
      return new RosterClient(this, system -> platform);
    }
  }
}
