package io.roster.node.admin;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.node.fleet.internal.WorkerFailures.Failures;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Read-only HTTP routes for a {@link NodeView}. */
final class StandardRoutes {

  private static final int PROCESSES_DEFAULT = 1_000;
  static final int WORKERS_DEFAULT = 1_000;
  private static final int WORKERS_MAX = 10_000;

  /** A request without a limit gets so many workers. More could fill the heap. */
  private static final int UNPAGED_MAX = 10 * WORKERS_MAX;

  /** A worker with its recent failures. The components are JSON keys. */
  record ListedWorker(
      String name,
      String type,
      String home,
      String node,
      String pid,
      String status,
      long failures,
      String lastFailure) {}

  private StandardRoutes() {}

  static void install(
      AdminRoutes routes, NodeView view, Function<String, Optional<Failures>> failures) {
    routes.get("/health/live", _ -> Map.of("live", true));
    routes.get("/health/ready", _ -> ready(view));
    routes.get("/members", _ -> view.members());
    routes.get("/verdict", _ -> view.verdict());
    routes.get("/names", request -> names(view, request.number("limit", Long.MAX_VALUE)));
    routes.get("/names/{name}", request -> name(view, request.segment("name")));
    routes.get("/names/{name}/process", request -> process(view, request.segment("name")));
    routes.get("/workers", request -> workers(view, request, failures));
    routes.get("/moves", _ -> view.moves());
    routes.get("/conflicts", _ -> view.conflicts());
    routes.get("/kept-states", _ -> view.keptStates());
    routes.get(
        "/processes", request -> view.processes((int) request.number("limit", PROCESSES_DEFAULT)));
  }

  private static Object names(NodeView view, long limit) {
    checkArgument(limit >= 1, "expected a limit of at least 1, got: %s", limit);
    return view.names().stream().limit(limit).toList();
  }

  private static Object workers(
      NodeView view, AdminRoutes.Request request, Function<String, Optional<Failures>> failures) {
    if (!request.query().containsKey("after") && !request.query().containsKey("limit")) {
      return page(view, "", UNPAGED_MAX, failures);
    }
    String after = request.optional("after", "");
    long limit = request.number("limit", WORKERS_DEFAULT);
    checkArgument(
        limit >= 1 && limit <= WORKERS_MAX,
        "expected a limit of 1 to %s, got: %s",
        WORKERS_MAX,
        limit);
    // PostgreSQL refuses it, which would look like an outage.
    checkArgument(after.indexOf(0) < 0, "expected a name in after, got: a NUL character");
    return page(view, after, (int) limit, failures);
  }

  private static Object page(
      NodeView view, String after, int limit, Function<String, Optional<Failures>> failures) {
    int step = Math.min(limit, WORKERS_MAX);
    var rows = new ArrayList<ListedWorker>();
    for (int asked = 0; asked < limit && rows.size() == asked; asked += step) {
      view.workers(rows.isEmpty() ? after : rows.getLast().name(), step)
          .forEach(row -> rows.add(listed(row, failures)));
    }
    if (rows.size() < limit || view.workers(rows.getLast().name(), 1).isEmpty()) {
      return rows;
    }
    String last = URLEncoder.encode(rows.getLast().name(), StandardCharsets.UTF_8);
    return new AdminServer.Partial(rows, "/workers?after=" + last + "&limit=" + step);
  }

  private static ListedWorker listed(
      NodeView.WorkerRow row, Function<String, Optional<Failures>> failuresOf) {
    Optional<Failures> failures = failuresOf.apply(row.name());
    boolean cannotStart = row.pid().isEmpty() && failures.filter(Failures::cannotStart).isPresent();
    return new ListedWorker(
        row.name(),
        row.type(),
        row.home(),
        row.node(),
        row.pid(),
        cannotStart ? "cannot start" : row.status(),
        failures.map(Failures::count).orElse(0L),
        failures.map(Failures::reason).orElse(""));
  }

  private static Object ready(NodeView view) {
    var readiness = view.readiness();
    return readiness.ready() ? readiness : new AdminRoutes.Answer(503, readiness);
  }

  private static Object process(NodeView view, String name) {
    return view.process(name)
        .<Object>map(row -> row)
        .orElseGet(() -> AdminRoutes.Answer.notFound("no process of this node is named " + name));
  }

  private static Object name(NodeView view, String name) {
    return view.name(name)
        .<Object>map(row -> row)
        .orElseGet(() -> AdminRoutes.Answer.notFound("no such name: " + name));
  }
}
