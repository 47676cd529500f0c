package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.common.io.Resources;
import com.google.common.util.concurrent.Uninterruptibles;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.router.EndpointNotFound;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Tracing;
import io.roster.core.time.Ticker;
import io.roster.net.codec.MessageTypes;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.leases.internal.CannotKnowException;
import io.roster.node.leases.internal.HttpLeases;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.locks.internal.LockSide;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The HTTP port: admits a request, reads its body and runs its route. Thread-safe. */
public final class HttpPort implements AutoCloseable {

  private static final Logger LOG = Loggers.of(HttpPort.class);

  /** The time that services get to return after an outage: an announcement's usual time to live. */
  public static final Duration GRACE = Duration.ofSeconds(15);

  private static final String BEARER = "Bearer ";
  private static final Duration READY_POLL = Duration.ofMillis(100);

  private enum Phase {
    STARTING,
    SERVING,
    STOPPING
  }

  private final NodeOptions options;
  private final InetSocketAddress bind;
  private final HttpTokens tokens;
  private final HttpSocket socket;
  private final RegistryService registry;
  private final ByteBudget budget;
  private final HttpMeters meters;
  private final Tracing tracing;
  private final Ticker ticker;
  final List<HttpRoute> routes = new ArrayList<>();
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.STARTING);
  private final AtomicInteger running = new AtomicInteger();
  private final CompletableFuture<Void> idle = new CompletableFuture<>();
  private volatile BooleanSupplier isReady = () -> false;
  private volatile BooleanSupplier reachesWorkers = () -> false;
  private volatile long readyNanos;
  private final Javalin javalin;
  private final Thread tokenChecks;

  /**
   * Opens the port of the options. It refuses all requests until {@link #serveWhen}, and those of
   * Prometheus for {@code grace} longer.
   */
  public HttpPort(
      NodeOptions options,
      ProcessSystem system,
      ByteBudget budget,
      RegistryService registry,
      NodeMeters node,
      MessageRoutes messages,
      Duration grace)
      throws IOException {
    this.options = options;
    bind = options.http().orElseThrow();
    tokens = new HttpTokens(options.httpTokensFile().orElseThrow(), system.ticker());
    socket = new HttpSocket(bind, options.security().certificates());
    this.budget = budget;
    meters = new HttpMeters(node.registry);
    tracing = system.tracing();
    ticker = system.ticker();
    this.registry = registry;
    routes.addAll(messages.routes());
    var lookups = new LookupRoutes(registry.directory(), registry.leases());
    routes.addAll(lookups.routes());
    routes.add(new WatchRoute(lookups, tokens, budget).route());
    routes.add(new PrometheusRoute(registry.directory(), this::sinceReady, grace).route());
    var leases = new HttpLeases(registry, LockSide.of(system));
    routes.addAll(
        new LeaseRoutes(leases, new JsonMessages(Map.of(), MessageTypes.standard())).routes());
    routes.add(
        new HttpRoute(
            HandlerType.GET,
            "/v1/openapi.json",
            List.of(Verb.values()),
            List.of(),
            HttpPort::describe));
    javalin = socket.open("http", options.name(), "HTTP", this::configure);
    tokenChecks =
        Thread.ofPlatform()
            .daemon()
            .name("http-tokens@" + options.name())
            .start(tokens::checkAhead);
  }

  /**
   * A node that has never been ready may not know the cluster's names. Messages also wait until it
   * {@code reachesWorkers}.
   */
  public void serveWhen(BooleanSupplier isReady, BooleanSupplier reachesWorkers) {
    this.reachesWorkers = reachesWorkers;
    this.isReady = isReady;
    // The first request may come when the node is drained or cut off, and so not ready again.
    Thread.startVirtualThread(
        () -> {
          while (phase() == Phase.STARTING) {
            Uninterruptibles.sleepUninterruptibly(READY_POLL);
          }
        });
  }

  private Phase phase() {
    if (phase.get() == Phase.STARTING && isReady.getAsBoolean()) {
      readyNanos = ticker.nowNanos();
      phase.compareAndSet(Phase.STARTING, Phase.SERVING);
    }
    return requireNonNull(phase.get());
  }

  private Duration sinceReady() {
    return Duration.ofNanos(ticker.nowNanos() - readyNanos);
  }

  public InetSocketAddress address() {
    return new InetSocketAddress(bind.getAddress(), javalin.port());
  }

  /** Refuses further requests. Completes when the others have their responses. */
  public CompletableFuture<?> leave() {
    phase.set(Phase.STOPPING);
    registry.endWatchesAndWaits();
    if (running.get() == 0) {
      idle.complete(null);
    }
    return idle;
  }

  @Override
  public void close() {
    phase.set(Phase.STOPPING);
    tokenChecks.interrupt();
    javalin.stop();
  }

  private static void describe(PortRequest request) throws IOException {
    request.write(
        Resources.toString(requireNonNull(HttpPort.class.getResource("openapi.json")), UTF_8));
  }

  private void configure(JavalinConfig config) {
    for (HttpRoute route : routes) {
      HttpSocket.addRoute(config, route.method(), route.path(), it -> serve(it, route));
    }
    config.routes.exception(EndpointNotFound.class, (_, context) -> serve(context, null));
    config.jetty.modifyServer(server -> server.setErrorHandler(this::onMalformed));
  }

  private void serve(Context context, @Nullable HttpRoute route) {
    running.incrementAndGet();
    long start = ticker.nowNanos();
    // One for each address, so that a slow recipient does not take the room of others.
    String address =
        context.path() + (context.path().contains("/-") ? "?" + context.queryString() : "");
    Supplier<Backlog> backlog = () -> budget.named("http", address);
    try (var body = new RequestBody(backlog)) {
      HttpToken token = authenticate(context);
      if (route == null) {
        throw noRoute(context);
      }
      admit(context, token, route);
      // A full node must still renew and release.
      if (!LeaseRoutes.VERBS.containsAll(route.verbs())) {
        body.requireRoom();
      }
      Map<String, String> parameters = PortRequest.parametersOf(context, route);
      answer(route, new PortRequest(context, token, parameters, body.read(context), backlog));
    } catch (HttpFailure failure) {
      fail(context, route, failure);
    } catch (CannotKnowException e) {
      fail(context, route, HttpFailure.of(e.refusal()));
    } catch (IOException | InterruptedException e) {
      fail(context, route, Code.UNKNOWN.because("the request was interrupted: " + e));
    } catch (RuntimeException e) {
      if (phase.get() != Phase.STOPPING) {
        LOG.warn("HTTP request {} {} failed", context.method(), context.path(), e);
      }
      fail(context, route, Code.UNKNOWN.because("the request failed; see the node's log"));
    } finally {
      if (running.decrementAndGet() == 0 && phase.get() == Phase.STOPPING) {
        idle.complete(null);
      }
      if (route == null) {
        meters.recordWithoutRoute(context.statusCode());
      } else {
        meters.record(route, context.statusCode(), ticker.nowNanos() - start);
      }
    }
  }

  private HttpFailure noRoute(Context context) {
    String allowed =
        routes.stream()
            .filter(route -> route.hasPath(context.path()))
            .flatMap(route -> HttpSocket.withHead(route.method()).stream())
            .map(HandlerType::name)
            .sorted()
            .collect(Collectors.joining(", "));
    HttpFailure failure =
        Code.NO_SUCH_ROUTE.expected(
            "a route of /v1/openapi.json, with %2F for a slash in a name",
            context.method() + " " + context.path());
    if (allowed.isEmpty()) {
      return failure;
    }
    context.header("Allow", allowed);
    return failure.withStatus(405);
  }

  /** Continues the caller's trace, unless an agent that instruments Jetty has done so. */
  private void answer(HttpRoute route, PortRequest request)
      throws IOException, InterruptedException {
    String parent = request.context().header("traceparent");
    if (parent == null || !tracing.current().isEmpty()) {
      route.handler().answer(request);
      return;
    }
    try (var span = tracing.handling(route.method().name() + " " + route.path(), parent)) {
      try {
        route.handler().answer(request);
      } catch (RuntimeException e) {
        if (!(e instanceof HttpFailure failure && failure.status < 500)) {
          span.fail(String.valueOf(e.getMessage()));
        }
        throw e;
      }
    }
  }

  /** Jetty refuses some requests before any route, and would answer with HTML. */
  private boolean onMalformed(Request request, Response response, Callback done) {
    Code code = response.getStatus() == 500 ? Code.UNKNOWN : Code.BAD_REQUEST;
    var failure = code.because(String.valueOf(request.getAttribute(ErrorHandler.ERROR_MESSAGE)));
    meters.recordWithoutRoute(response.getStatus());
    response.getHeaders().put("Content-Type", "application/json");
    // Jetty closes it anyway, and a client that is not told would lose its next request.
    response.getHeaders().put("Connection", "close");
    response.write(true, ByteBuffer.wrap(PortRequest.line(failure.body())), done);
    return true;
  }

  private HttpToken authenticate(Context context) {
    if (options.security().certificates().isPresent()
        && !options.httpAllowsPlain()
        && !context.req().isSecure()
        && !HttpSocket.isThisMachine(context.req().getRemoteAddr())) {
      throw Code.TLS_REQUIRED.expected("https:// outside this machine", "http://");
    }
    String header = Strings.nullToEmpty(context.header("Authorization"));
    if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      throw Code.UNAUTHORIZED.expected("a token as Authorization: Bearer", "none");
    }
    HttpToken token =
        tokens
            .find(HttpToken.hash(header.substring(BEARER.length()).strip()))
            .orElseThrow(
                () -> Code.UNAUTHORIZED.expected("a token of this node's tokens file", "another"));
    socket.trust(context);
    return token;
  }

  private void admit(Context context, HttpToken token, HttpRoute route) {
    if (Collections.disjoint(route.verbs(), token.verbs())) {
      throw Code.FORBIDDEN.because(
          Ascii.toLowerCase(
              "expected a token with one of the verbs "
                  + route.verbs()
                  + ", got: "
                  + token.verbs()));
    }
    if (route.method().equals(HandlerType.POST)
        && !route.verbs().contains(Verb.CALL)
        && context.header(JsonCall.KEY_HEADER) != null) {
      throw Code.KEY_UNSUPPORTED.expected("a call for an Idempotency-Key", context.path());
    }
    Phase current = phase();
    if (current == Phase.SERVING
        && (route.verbs().contains(Verb.CALL) || route.verbs().contains(Verb.CAST))
        && !reachesWorkers.getAsBoolean()) {
      current = Phase.STARTING;
    }
    // The voters decide a renewal, so it need not wait for this node's names.
    boolean isEarlyRenewal =
        current == Phase.STARTING
            && !options.quorumVoters().isEmpty()
            && LeaseRoutes.isRenewal(route);
    if (current != Phase.SERVING && !isEarlyRenewal) {
      context.header("Connection", "close");
      throw Code.UNAVAILABLE.because(
          "node " + options.name() + " is " + Ascii.toLowerCase(current.name()));
    }
  }

  private static void fail(Context context, @Nullable HttpRoute route, HttpFailure failure) {
    if (context.res().isCommitted()) {
      return;
    }
    RequestBody.discard(context, failure);
    switch (failure.status) {
      case 401 -> context.header("WWW-Authenticate", "Bearer");
      case 503 -> context.header("Retry-After", "1");
      default -> {}
    }
    // An EventSource connects again after the end of a stream, but never after another status.
    boolean isEvent = failure.status == 503 && WatchRoute.asksForEvents(context, route);
    try {
      byte[] bytes =
          isEvent ? WatchRoute.refusalAsEvent(context, failure) : PortRequest.line(failure.body());
      context.status(isEvent ? 200 : failure.status).res().setContentLength(bytes.length);
      context.res().getOutputStream().write(bytes);
    } catch (IOException _) {
      // The client has gone.
    }
  }
}
