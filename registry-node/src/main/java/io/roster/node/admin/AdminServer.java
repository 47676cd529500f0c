package io.roster.node.admin;

import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpResponseException;
import io.javalin.router.EndpointNotFound;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpSocket;
import io.roster.node.http.internal.HttpTokens;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The HTTP server of the admin port. Each request runs on a virtual thread. An invalid request gets
 * a 4xx status and {@code {"error": …}}. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class AdminServer implements AutoCloseable {

  private static final Logger LOG = Loggers.of(AdminServer.class);

  /** With this header, a request reaches Roster's route even if a module's route matches too. */
  private static final String OWN_ROUTE = "Roster-Route";

  /** A handler that also gets the header {@code Idempotency-Key}, or an empty text. */
  interface Keyed extends AdminRoutes.Handler {
    Object answer(AdminRoutes.Request request, String key);

    @Override
    default Object answer(AdminRoutes.Request request) {
      return answer(request, "");
    }
  }

  private final Javalin javalin;
  private final Optional<TokenFile> tokenFile;

  private AdminServer(Javalin javalin, Optional<TokenFile> tokenFile) {
    this.javalin = javalin;
    this.tokenFile = tokenFile;
  }

  /**
   * Opens the port. Requests need a token: a configured one, or the one that is generated here for
   * the {@link TokenFile}.
   *
   * @throws BindException if the port is in use or the address is not local
   */
  public static AdminServer start(NodeOptions options, RouteTable routes, ByteBudget budget)
      throws BindException {
    var security = options.security();
    var bind = options.admin();
    var tls = security.certificates().filter(_ -> !bind.getAddress().isLoopbackAddress());
    String generated = HttpTokens.random();
    var tokens = List.of(options.adminToken(), generated);
    var guard =
        new RequestGuard(
            tokens, options.metricsToken(), tls.isPresent() && !options.adminAllowsHttp());
    var socket = new HttpSocket(bind, tls);
    var javalin =
        socket.open(
            "admin",
            options.name(),
            "administration",
            config -> {
              configure(config, socket, guard);
              addRoutes(config, guard, routes, budget);
            });
    return new AdminServer(
        javalin, write(new InetSocketAddress(bind.getAddress(), javalin.port()), generated));
  }

  /** Opens a port that belongs to no node, and so has a budget of its own. */
  public static AdminServer start(NodeOptions options, RouteTable routes) throws BindException {
    return start(options, routes, ByteBudget.create(options.name().value()));
  }

  public int port() {
    return javalin.port();
  }

  @Override
  public void close() {
    javalin.stop();
    tokenFile.ifPresent(TokenFile::close);
  }

  private static Optional<TokenFile> write(InetSocketAddress address, String token) {
    try {
      return Optional.of(TokenFile.write(address, token));
    } catch (IOException e) {
      LOG.warn(
          "admin port: cannot write the token file, so commands need --token-file: {}",
          e.getMessage());
      return Optional.empty();
    }
  }

  private static void configure(JavalinConfig config, HttpSocket socket, RequestGuard guard) {
    config.routes.before(
        context -> {
          if (guard.check(context)) {
            socket.trust(context);
          }
        });
    config.routes.exception(
        HttpResponseException.class,
        (refusal, context) ->
            AdminExchange.fail(context, refusal.getStatus(), refusal.getMessage()));
    config.routes.exception(
        EndpointNotFound.class,
        (_, context) -> AdminExchange.fail(context, 404, "no such path: " + context.path()));
  }

  /** Javalin takes the first route that matches, and refuses a second one with the same path. */
  private static void addRoutes(
      JavalinConfig config, RequestGuard guard, RouteTable routes, ByteBudget budget) {
    PageFiles.PATHS.stream()
        .filter(path -> !routes.isOfModule("GET", path))
        .forEach(path -> add(config, "GET", path, it -> PageFiles.serve(path, it)));
    List<RouteTable.Entry> own = routes.entries();
    for (var route : routes.ofModules()) {
      add(
          config,
          route.method(),
          route.path(),
          context -> {
            if (PageFiles.PATHS.contains(route.path())) {
              guard.requireToken(context);
            }
            answerForModule(new AdminExchange(context, budget), route, own);
          });
    }
    for (var route : own) {
      if (routes.isOfModule(route.method(), route.path())) {
        LOG.info(
            "admin port: a module has the route {} {}; Roster's own needs the header {}",
            route.method(),
            route.path(),
            OWN_ROUTE);
      } else {
        add(
            config,
            route.method(),
            route.path(),
            it -> new AdminExchange(it, budget).answerOwn(route.handler(), it.pathParamMap()));
      }
    }
  }

  private static void add(JavalinConfig config, String method, String path, Handler handler) {
    HttpSocket.addRoute(config, HandlerType.findOrCreate(method), path, handler);
  }

  private static void answerForModule(
      AdminExchange exchange, RouteTable.Entry route, List<RouteTable.Entry> own) {
    Context context = exchange.context();
    if (context.header(OWN_ROUTE) != null) {
      for (var other : own) {
        var segments = other.match(context.path());
        if (other.method().equals(route.method()) && segments.isPresent()) {
          exchange.answerOwn(other.handler(), segments.get());
          return;
        }
      }
    }
    exchange.answerForModule(route.handler());
  }
}
