package io.roster.node.admin.internal.workers;

import io.roster.core.internal.process.Request;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.fleet.internal.FleetAdmin;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.node.internal.metrics.StoreHealth;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Adapts the routes that need the store: they answer 503 while it is away. With a database, the
 * list of workers comes in small pages. Other routes pass unchanged.
 */
public record StoreRoutes(AdminRoutes routes, FleetAdmin fleet) implements AdminRoutes {
  /** Shorter than the timeout of the commands and the page. */
  private static final Duration READ_MAX = Duration.ofSeconds(5);

  @Override
  public void get(String path, Handler handler) {
    Handler adapted =
        switch (path) {
          case "/workers" -> reading(request -> handler.answer(withLimit(request)));
          case "/kept-states",
              "/kept-states/{worker}/{id}",
              "/workers/{name}",
              "/dead-letters",
              "/dead-letters/{worker}/{id}" ->
              reading(handler);
          default -> handler;
        };
    routes.get(path, adapted);
  }

  @Override
  public void post(String path, Handler handler) {
    boolean needsStore =
        path.equals("/workers/{name}")
            || path.equals("/drain")
            || path.equals("/accept-loss")
            || path.startsWith("/dead-letters/");
    routes.post(path, needsStore ? whileUp(handler) : handler);
  }

  @Override
  public void delete(String path, Handler handler) {
    boolean needsStore =
        path.startsWith("/workers/")
            || path.startsWith("/kept-states/")
            || path.startsWith("/dead-letters/");
    routes.delete(path, needsStore ? whileUp(handler) : handler);
  }

  private Request withLimit(Request request) {
    if (fleet.storeStatus().isEmpty()) {
      return request;
    }
    var query = new HashMap<>(request.query());
    query.putIfAbsent("limit", Integer.toString(ListQuery.LIMIT_DEFAULT));
    return new Request(request.segments(), query, request.body());
  }

  private Handler whileUp(Handler handler) {
    return request -> {
      Optional<String> problem = fleet.storeStatus().flatMap(StoreStatus::problem);
      if (problem.isPresent()) {
        return outage(problem.get());
      }
      try {
        return handler.answer(request);
      } catch (IllegalStateException e) {
        return unavailable(String.valueOf(e.getMessage()));
      }
    };
  }

  /** A store that has just stopped answering blocks a read until its own timeout. */
  private Handler reading(Handler handler) {
    return whileUp(
        request -> {
          var read = new FutureTask<>(() -> handler.answer(request));
          Thread.startVirtualThread(read);
          try {
            return read.get(READ_MAX.toNanos(), TimeUnit.NANOSECONDS);
          } catch (TimeoutException e) {
            return outage("no reply within " + READ_MAX.toSeconds() + " s");
          } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
          }
        });
  }

  private Answer outage(String reason) {
    return unavailable(
        fleet
            .storeStatus()
            .map(store -> StoreHealth.outage(store.location(), reason))
            .orElse("the memory store cannot be reached: " + reason));
  }

  private static Answer unavailable(String reason) {
    return new Answer(503, Map.of("error", reason));
  }
}
