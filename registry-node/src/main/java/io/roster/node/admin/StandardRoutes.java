package io.roster.node.admin;

import io.roster.node.fleet.internal.WorkerFailures.Failures;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Read-only HTTP routes for a {@link NodeView}. */
final class StandardRoutes {

  private static final int PROCESSES_DEFAULT = 1_000;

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
    routes.get("/names", _ -> view.names());
    routes.get("/names/{name}", request -> name(view, request.segment("name")));
    routes.get("/names/{name}/process", request -> process(view, request.segment("name")));
    routes.get("/workers", _ -> view.workers().stream().map(row -> listed(row, failures)).toList());
    routes.get("/moves", _ -> view.moves());
    routes.get("/conflicts", _ -> view.conflicts());
    routes.get("/kept-states", _ -> view.keptStates());
    routes.get(
        "/processes", request -> view.processes((int) request.number("limit", PROCESSES_DEFAULT)));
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
