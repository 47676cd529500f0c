package io.roster.node.admin.internal.workers;

import com.google.common.collect.Iterators;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Ticker;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.list.ListBatches;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.query.DeadLetterSweep;
import io.roster.node.fleet.internal.query.StoredWorker;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** HTTP routes that show a stored worker, and that list, read, retry and discard dead letters. */
public record InspectionRoutes(NodeFleet fleet, WorkerReports reports) {
  public static final String FROZEN =
      "the cluster is frozen and refuses all changes of state; 'roster unfreeze' ends that";

  private static final int LETTERS_DEFAULT = 100;
  private static final int LETTERS_MAX = 1_000;

  public void install(AdminRoutes routes) {
    routes.get("/workers/{name}", this::show);
    routes.post("/worker-types/{type}/fill-view", new FillViewRoute(fleet));
    routes.get("/dead-letters", this::list);
    routes.get("/dead-letters/{worker}/{id}", it -> withLetter(it, reports::letter));
    routes.post("/dead-letters/{worker}/{id}/retry", it -> decide(it, true));
    routes.delete("/dead-letters/{worker}/{id}", it -> decide(it, false));
    routes.post("/dead-letters/retry-all", it -> sweep(it, true));
    routes.post("/dead-letters/discard-all", it -> sweep(it, false));
  }

  private Object show(Request request) {
    var name = new ProcessName(request.segment("name"));
    return fleet
        .admin()
        .inspector()
        .find(name)
        .<Object>map(reports::report)
        .orElseGet(() -> Answer.notFound("no such worker: " + name));
  }

  /** A page has all letters of its workers, so that a name is enough to continue. */
  private Object list(Request request) {
    var query = ListQuery.of(request, LETTERS_DEFAULT, LETTERS_MAX);
    if (!query.after().isEmpty()) {
      var _ = new ProcessName(query.after());
    }
    Iterator<ProcessName> workers =
        new ListBatches<ProcessName>(
                fleet.admin().inspector()::withDeadLetters, ProcessName::value, LETTERS_MAX + 1)
            .inRange(query);
    var rows = Iterators.concat(Iterators.transform(workers, name -> lettersOf(name).iterator()));
    return new ListPager<>(WorkerReports.LetterRow.class, WorkerReports.LetterRow::worker)
        .search(query, rows, LETTERS_MAX, Ticker.SYSTEM);
  }

  /** A worker may have lost its letters since it was listed. */
  private List<WorkerReports.LetterRow> lettersOf(ProcessName worker) {
    return fleet.admin().inspector().find(worker).map(reports::letters).orElse(List.of());
  }

  private Object sweep(Request request, boolean isRetry) {
    var sweep = new DeadLetterSweep(fleet.admin().inspector(), request.required("type"), isRetry);
    String after = request.optional("after", "");
    return fleet.admin().isFrozen()
        ? Answer.conflict(FROZEN)
        : sweep.after(after.isEmpty() ? "" : new ProcessName(after).value());
  }

  private Object decide(Request request, boolean isRetry) {
    if (fleet.admin().isFrozen()) {
      return Answer.conflict(FROZEN);
    }
    return withLetter(
        request,
        (worker, letter) ->
            switch (fleet.admin().inspector().decide(worker, letter.id(), isRetry)) {
              case DONE -> Map.of(isRetry ? "retrying" : "discarded", true);
              case MISSING -> noLetter(request);
              case BUSY, WAIT, STALE ->
                  Answer.conflict(
                      "worker %s did not confirm, so the outcome is unknown; see 'roster workers'"
                          .formatted(worker.name()));
            });
  }

  /** Looks in the store first, so that a mistyped name starts no worker. */
  private Object withLetter(Request request, BiFunction<StoredWorker, DeadLetter, Object> action) {
    String id = request.segment("id");
    return fleet
        .admin()
        .inspector()
        .find(new ProcessName(request.segment("worker")))
        .flatMap(
            worker ->
                worker.mail().dead().stream()
                    .filter(letter -> letter.id().toString().equalsIgnoreCase(id))
                    .findFirst()
                    .map(letter -> action.apply(worker, letter)))
        .orElseGet(() -> noLetter(request));
  }

  private static Answer noLetter(Request request) {
    return Answer.notFound(
        "worker %s has no dead letter %s"
            .formatted(request.segment("worker"), request.segment("id")));
  }
}
