package io.roster.node.admin;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.ProcessName;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.StoredWorker;
import io.roster.node.fleet.internal.mail.DeadLetter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** HTTP routes that show a stored worker, and that list, read, retry and discard dead letters. */
record InspectionRoutes(NodeFleet fleet, WorkerReports reports) {

  private static final int LETTERS_DEFAULT = 100;
  private static final int LETTERS_MAX = 1_000;

  void install(AdminRoutes routes) {
    routes.get("/workers/{name}", this::show);
    routes.get("/dead-letters", this::list);
    routes.get("/dead-letters/{worker}/{id}", it -> withLetter(it, reports::letter));
    routes.post("/dead-letters/{worker}/{id}/retry", it -> decide(it, true));
    routes.delete("/dead-letters/{worker}/{id}", it -> decide(it, false));
  }

  private Object show(Request request) {
    var name = new ProcessName(request.segment("name"));
    return fleet
        .inspector()
        .find(name)
        .<Object>map(reports::report)
        .orElseGet(() -> Answer.notFound("no such worker: " + name));
  }

  /** A page has all letters of its workers, so that a name is enough to continue. */
  private Object list(Request request) {
    long limit = request.number("limit", LETTERS_DEFAULT);
    checkArgument(
        limit >= 1 && limit <= LETTERS_MAX,
        "expected a limit of 1 to %s, got: %s",
        LETTERS_MAX,
        limit);
    String after = request.optional("after", "");
    String last = after.isEmpty() ? "" : new ProcessName(after).value();
    var rows = new ArrayList<WorkerReports.LetterRow>();
    List<ProcessName> names;
    // A worker may lose its letters between the two reads.
    do {
      names = fleet.inspector().withDeadLetters(last, (int) limit + 1);
      for (ProcessName name : names) {
        if (rows.size() >= limit) {
          String from = URLEncoder.encode(rows.getLast().worker(), StandardCharsets.UTF_8);
          return new AdminServer.Partial(rows, "/dead-letters?after=" + from + "&limit=" + limit);
        }
        fleet.inspector().find(name).map(reports::letters).ifPresent(rows::addAll);
        last = name.value();
      }
    } while (names.size() > limit);
    return rows;
  }

  private Object decide(Request request, boolean isRetry) {
    if (fleet.isFrozen()) {
      return Answer.conflict(OperatorRoutes.FROZEN);
    }
    return withLetter(
        request,
        (worker, letter) ->
            switch (fleet.inspector().decide(worker, letter.id(), isRetry)) {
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
