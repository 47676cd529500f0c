package io.roster.node.admin;

import com.google.common.base.Strings;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpResponseException;
import io.javalin.router.Endpoint;
import io.javalin.router.EndpointNotFound;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.input.UserText;
import io.roster.node.admin.internal.StreamingHandler;
import io.roster.node.admin.internal.list.ListPage;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpSocket;
import io.roster.node.http.internal.HttpTokens;
import io.roster.node.http.internal.JsonCall;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  private static final String JSON_TYPE = "application/json; charset=utf-8";
  static final int CONNECTIONS_MAX = 256;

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
  public static AdminServer start(NodeOptions options, RouteTable routes) throws BindException {
    var security = options.security();
    var bind = options.admin();
    var tls = security.certificates().filter(_ -> !bind.getAddress().isLoopbackAddress());
    String generated = HttpTokens.random();
    var tokens = List.of(options.adminToken(), generated);
    var guard =
        new RequestGuard(
            tokens, options.metricsToken(), tls.isPresent() && !options.adminAllowsHttp());
    var javalin =
        new HttpSocket(bind, tls, CONNECTIONS_MAX)
            .open(
                "admin",
                options.name(),
                "administration",
                config -> configure(config, guard, routes));
    return new AdminServer(
        javalin, write(new InetSocketAddress(bind.getAddress(), javalin.port()), generated));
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

  private static void configure(JavalinConfig config, RequestGuard guard, RouteTable routes) {

    config.http.maxRequestSize = RequestGuard.BODY_BYTES_MAX;

    config.routes.before(guard::check);
    config.routes.exception(
        HttpResponseException.class,
        (refusal, context) -> respond(context, refusal.getStatus(), error(refusal)));
    config.routes.exception(
        IOException.class,
        (_, context) -> respond(context, 400, Map.of("error", "incomplete request")));
    config.routes.exception(
        EndpointNotFound.class,
        (_, context) -> respond(context, 404, Map.of("error", "no such path: " + context.path())));
    addRoutes(config, guard, routes);
  }

  /** Javalin takes the first route that matches, and refuses a second one with the same path. */
  private static void addRoutes(JavalinConfig config, RequestGuard guard, RouteTable routes) {
    PageFiles.PATHS.stream()
        .filter(path -> !routes.isOfModule("GET", path))
        .forEach(path -> config.routes.get(path, it -> PageFiles.serve(path, it)));
    List<RouteTable.Entry> own = routes.entries();
    for (var route : routes.ofModules()) {
      add(
          config,
          route,
          context -> {
            if (PageFiles.PATHS.contains(route.path())) {
              guard.requireToken(context);
            }
            answerForModule(context, route, own);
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
        add(config, route, context -> answerOwn(context, route, context.pathParamMap()));
      }
    }
  }

  private static void add(JavalinConfig config, RouteTable.Entry route, Handler handler) {
    var method = HandlerType.findOrCreate(route.method());
    config.routes.addEndpoint(new Endpoint(method, route.path(), handler));
  }

  private static void answerForModule(
      Context context, RouteTable.Entry route, List<RouteTable.Entry> own) {
    if (context.header(OWN_ROUTE) != null) {
      for (var other : own) {
        var segments = other.match(context.path());
        if (other.method().equals(route.method()) && segments.isPresent()) {
          answerOwn(context, other, segments.get());
          return;
        }
      }
    }
    String body = hasBody(context) ? context.body() : "";
    answer(context, route.handler(), request(context, context.pathParamMap(), body));
  }

  private static void answerOwn(
      Context context, RouteTable.Entry route, Map<String, String> segments) {
    String body =
        hasBody(context) && !(route.handler() instanceof StreamingHandler) ? text(context) : "";
    answer(context, route.handler(), request(context, segments, body));
  }

  /** Health checks need no token, so reading GET bodies would let anyone fill the heap. */
  private static boolean hasBody(Context context) {
    return !context.method().equals(HandlerType.GET);
  }

  /** Javalin would replace the bytes that are not UTF-8. */
  private static String text(Context context) {
    String charset = context.characterEncoding();
    if (charset != null && !charset.equalsIgnoreCase("UTF-8")) {
      return context.body();
    }
    try {
      return UserText.decode(context.bodyAsBytes(), "the request");
    } catch (IllegalArgumentException e) {
      throw new HttpResponseException(400, String.valueOf(e.getMessage()), Map.of());
    }
  }

  private static void answer(
      Context context, AdminRoutes.Handler handler, AdminRoutes.Request request) {
    try {
      var answer =
          switch (handler) {
            case StreamingHandler streaming ->
                streaming.answer(request, new StreamingHandler.Streams(context));
            case Keyed keyed ->
                keyed.answer(request, Strings.nullToEmpty(context.header(JsonCall.KEY_HEADER)));
            default -> handler.answer(request);
          };
      switch (answer) {
        case StreamingHandler.Streams _ -> {}
        case AdminRoutes.Answer(int status, Object body) -> respond(context, status, body);
        case ListPage<?> page -> list(context, page);
        default -> respond(context, 200, answer);
      }
    } catch (IllegalArgumentException e) {
      respond(context, 400, error(e));
    } catch (Exception e) {
      LOG.warn("admin request {} {} failed", context.method(), context.path(), e);
      respond(context, 500, Map.of("error", "the request failed; see the node's log"));
    }
  }

  private static void list(Context context, ListPage<?> page) {
    page.next()
        .map(query -> "<%s?%s>; rel=\"next\"".formatted(context.path(), query))
        .ifPresent(link -> context.header("Link", link));
    context.header(ListPage.HEADER, "1").contentType(JSON_TYPE);
    try {
      var out =
          new BufferedWriter(
              new OutputStreamWriter(context.outputStream(), StandardCharsets.UTF_8));
      page.writeTo(out);
      out.flush();
    } catch (IOException e) {
      LOG.debug("admin request {}: the client has not read the list", context.path(), e);
    }
  }

  private static Map<String, String> error(Exception problem) {
    return Map.of("error", String.valueOf(problem.getMessage()));
  }

  private static AdminRoutes.Request request(
      Context context, Map<String, String> segments, String body) {
    var query = new LinkedHashMap<String, String>();
    context
        .queryParamMap()
        .forEach((name, values) -> query.put(name, values.isEmpty() ? "" : values.getFirst()));
    return new AdminRoutes.Request(segments, query, body);
  }

  private static void respond(Context context, int status, Object body) {
    context.status(status);
    switch (body) {
      case AdminRoutes.Text(String type, String text) -> context.contentType(type).result(text);
      default ->
          context
              .contentType(JSON_TYPE)
              .result((Json.line(body) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }
}
