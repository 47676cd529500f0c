package io.roster.node.admin;

import com.google.common.collect.Iterators;
import io.roster.core.time.Ticker;
import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.admin.NodeView.KeptStateRow;
import io.roster.node.admin.NodeView.MemberRow;
import io.roster.node.admin.NodeView.MoveRow;
import io.roster.node.admin.NodeView.WorkerRow;
import io.roster.node.admin.internal.AdminGson;
import io.roster.node.admin.internal.list.ListBatches;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.fleet.internal.host.report.WorkerFailures.Failures;
import io.roster.node.log.internal.LogHealth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Read-only HTTP routes for a {@link NodeView}. */
final class StandardRoutes {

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
      AdminRoutes routes,
      NodeView view,
      Function<String, Optional<Failures>> failures,
      Supplier<Optional<LogHealth>> log) {
    routes.get("/health/live", _ -> Map.of("live", true));
    routes.get(
        "/health/ready",
        request -> ready(view, request.number("voting", 0) == 0 ? Optional.empty() : log.get()));
    routes.get("/members", request -> members(view.members(), log.get(), request));
    routes.get("/verdict", _ -> view.verdict());
    routes.get("/names/{name}/process", request -> process(view, request.segment("name")));
    routes.get("/workers", request -> workers(view, request, failures));
    var moves = new ListPager<>(MoveRow.class, MoveRow::name);
    routes.get("/moves", request -> moves.answerInOrder(request, view.moves()));
    var conflicts = new ListPager<>(ConflictRow.class, ConflictRow::name);
    routes.get("/conflicts", request -> conflicts.answerInOrder(request, view.conflicts()));
    var states =
        new ListPager<>(
            KeptStateRow.class, KeptStateRow::worker, it -> it.worker() + " " + it.id());
    routes.get("/kept-states", request -> states.answer(request, view.keptStates().stream()));
  }

  private static Object members(
      NodeView.Members all, Optional<LogHealth> log, AdminRoutes.Request request) {
    return new ListPager<>(MemberRow.class, MemberRow::name, StandardRoutes::key)
        .answer(request, all.members().stream())
        .inside(
            rows -> {
              var body = AdminGson.COMPACT.toJsonTree(all).getAsJsonObject();
              body.add("members", AdminGson.COMPACT.toJsonTree(rows));
              log.ifPresent(it -> body.add("log", AdminGson.COMPACT.toJsonTree(it)));
              return body;
            });
  }

  /** Hazelcast may still list an earlier incarnation of a member. */
  private static String key(MemberRow row) {
    return row.state().equals(MemberRow.UNKNOWN)
        ? row.name() + "#" + row.incarnation()
        : row.name();
  }

  private static Object workers(
      NodeView view, AdminRoutes.Request request, Function<String, Optional<Failures>> failures) {
    var query =
        ListQuery.isIn(request)
            ? ListQuery.of(request, ListQuery.LIMIT_DEFAULT, WORKERS_MAX)
            : ListQuery.of(request, UNPAGED_MAX, UNPAGED_MAX);
    var rows =
        new ListBatches<WorkerRow>(view::workers, WorkerRow::name, WORKERS_MAX).inRange(query);
    return new ListPager<>(ListedWorker.class, ListedWorker::name)
        .search(
            query,
            Iterators.transform(rows, it -> listed(it, failures)),
            WORKERS_MAX,
            Ticker.SYSTEM);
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

  /** A voter that loses its disk still serves, so its vote counts only if {@code log} is given. */
  private static Object ready(NodeView view, Optional<LogHealth> log) {
    var readiness = view.readiness();
    Optional<String> doubt = log.flatMap(it -> it.doubtAbout(view.members().node()));
    if (readiness.ready() && doubt.isPresent()) {
      readiness = NodeView.Readiness.of(List.of(new NodeView.Check("log", false, doubt.get())));
    }
    return readiness.ready() ? readiness : new AdminRoutes.Answer(503, readiness);
  }

  private static Object process(NodeView view, String name) {
    Optional<NodeView.ProcessRow> row = view.process(name);
    return row.isPresent()
        ? row.get()
        : AdminRoutes.Answer.notFound("no process of this node is named " + name);
  }
}
