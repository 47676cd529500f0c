package io.roster.node.admin;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.Waits;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.CallTimeout;
import io.roster.node.admin.internal.health.HazelcastChecks;
import io.roster.node.admin.internal.health.LiveView;
import io.roster.node.admin.internal.health.StoredWorkChecks;
import io.roster.node.admin.internal.health.VersionUpgrade;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.workers.InspectionRoutes;
import io.roster.node.common.internal.Words;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetAdmin;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.host.job.JobCounts;
import io.roster.node.fleet.internal.host.limit.ImportHolds;
import io.roster.node.http.internal.GlobalRef;
import io.roster.node.http.internal.HttpFailure;
import io.roster.node.http.internal.JsonCall;
import io.roster.node.internal.NodeParts;
import io.roster.node.internal.metrics.NodeScans;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.quorum.internal.Majority;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** HTTP routes that act on the processes and workers of a node. */
record OperatorRoutes(NodeParts parts, NodeFleet fleet, FleetAdmin admin, JsonMessages messages) {

  private static final Duration DRAIN_MAX = Duration.ofMinutes(2);
  private static final Duration WAIT_MAX = Duration.ofSeconds(15);
  private static final Duration POLL_DELAY = Duration.ofMillis(20);

  void install(AdminRoutes routes, LiveView view, NodeScans scans) {
    var checks = new ListPager<>(NodeView.Check.class, NodeView.Check::name);
    routes.get("/doctor", it -> checks.answerInOrder(it, examine(view, scans, it)));
    routes.post("/finish-upgrade", this::finishUpgrade);
    var types = new ListPager<>(String.class, name -> name);
    routes.get("/types", it -> types.answer(it, messages.names().stream()));
    routes.post("/names/{name}/call", (AdminServer.Keyed) this::call);
    routes.post("/names/{name}/send", this::send);
    routes.post("/names/{name}/kill", this::kill);
    routes.post("/drain", _ -> drain());
    routes.post("/undrain", _ -> undrain());
    routes.post("/accept-loss", _ -> acceptLoss());
    routes.post("/workers/{name}", this::startWorker);
    routes.delete("/workers/{name}", unlessFrozen(this::stopWorker));
    routes.get("/kept-states/{worker}/{id}", this::readState);
    routes.delete("/kept-states/{worker}/{id}", unlessFrozen(this::discardState));
  }

  private AdminRoutes.Handler unlessFrozen(AdminRoutes.Handler handler) {
    return it -> admin.isFrozen() ? Answer.conflict(InspectionRoutes.FROZEN) : handler.answer(it);
  }

  private List<NodeView.Check> examine(LiveView view, NodeScans scans, Request request) {
    var snapshot = view.suspects();
    var checks = new ArrayList<>(Doctor.examine(snapshot));
    checks.addAll(
        Doctor.examineNodes(
            snapshot.members().members(), gone(request), parts.sickNodes().diagnosis()));
    checks.addAll(Doctor.examineQuorum(parts.quorum()));
    Doctor.examineMajority(Majority.of(parts.system())).ifPresent(checks::add);
    parts.logStatus().map(Doctor::examineLog).ifPresent(checks::addAll);
    checks.add(new VersionUpgrade(parts).examine());
    checks.add(new NodeView.Check("budget", true, view.picture().describeBudget(Doctor.WARNING)));
    NameBudget room = NameBudget.of(parts.system());
    checks.add(
        new NodeView.Check(
            "room for names", true, (room.isTight() ? Doctor.WARNING : "") + room.describe()));
    String zombies = String.join(". ", view.picture().zombies());
    if (!zombies.isEmpty()) {
      checks.add(new NodeView.Check("zombies", true, Doctor.WARNING + zombies));
    }
    String children = String.join(". ", view.picture().downChildren());
    if (!children.isEmpty()) {
      checks.add(new NodeView.Check("supervised children", true, Doctor.WARNING + children));
    }
    checks.addAll(new HazelcastChecks(parts).examine());
    scans.store().map(Doctor::examineStore).ifPresent(checks::addAll);
    if (admin.storeStatus().isEmpty()) {
      scans.states().map(Doctor::examineMemory).ifPresent(checks::addAll);
    }
    admin.inspector().countDeadLetters().map(Doctor::examineLetters).ifPresent(checks::add);
    List<JobCounts> jobs = admin.jobCounts();
    checks.addAll(StoredWorkChecks.examineAttempts(jobs));
    admin.auditStore().ifPresent(it -> checks.addAll(StoredWorkChecks.examineStore(it, jobs)));
    for (String hold : admin.exports().holds()) {
      checks.add(new NodeView.Check(hold, false, ImportHolds.describe(hold)));
    }
    admin
        .warnings()
        .byTitle()
        .forEach((title, it) -> checks.add(new NodeView.Check(title, true, Doctor.WARNING + it)));
    if (admin.isFrozen()) {
      checks.add(new NodeView.Check("not frozen", false, InspectionRoutes.FROZEN));
    }
    return checks;
  }

  private static List<String> gone(Request request) {
    return Splitter.on(',').trimResults().splitToList(request.optional("gone", ""));
  }

  private Object finishUpgrade(Request request) throws InterruptedException, ExecutionException {
    try {
      new VersionUpgrade(parts).finish(gone(request));
      return parts.logVersion().isPresent()
          ? ImmutableMap.of("version", ClusterFeature.NEWEST, "finishing", true)
          : ImmutableMap.of("finishing", true);
    } catch (IllegalStateException e) {
      return Answer.conflict(String.valueOf(e.getMessage()));
    }
  }

  /** Unlike the HTTP port, it accepts every key and has the status 409 for every failed call. */
  private Object call(Request request, String key) {
    var name = new ProcessName(request.segment("name"));
    boolean isStandard = JsonMessages.isStandard(request.optional(JsonMessages.FORM, ""));
    var call = JsonCall.read(parts.system(), messages, request.required("type"), request.body());
    Optional<WorkerType<?, ?, ?>> once =
        fleet.refs().typeOf(name).filter(it -> !key.isEmpty() && it.traits().isExactlyOnce());
    WorkerRef<Object> to = GlobalRef.of(parts.system(), fleet, name);
    if (once.isPresent()) {

      to = call.withKey(JsonCall.worker(fleet, once.get(), name), JsonCall.key("$admin", key));
    }
    var body = new LinkedHashMap<String, Object>();
    int status = 200;
    try {
      Object reply =
          HttpFailure.valueOf(to.call(call::message, CallTimeout.of(request)), "call " + name);
      var typed = JsonCall.write(reply, messages::writeReply);
      body.put("reply", isStandard ? typed : JsonCall.write(reply, messages::write));
      if (!typed.equals(body.get("reply"))) {
        body.put("typedReply", typed);
      }
    } catch (HttpFailure failure) {
      status = 409;
      body.putAll(failure.body());
    }
    if (!key.isEmpty()) {
      body.put("exactlyOnce", once.isPresent());
    }
    return new Answer(status, body);
  }

  private Object send(Request request) {
    var name = new ProcessName(request.segment("name"));
    var message = messages.read(request.required("type"), request.body(), Optional.empty());
    var to = GlobalRef.of(parts.system(), fleet, name);
    if (!(to.cast(message, CallTimeout.of(request)) instanceof CallResult.Failed<?>(var failure))) {
      return Map.of("sent", true);
    }
    return failure instanceof CallFailure.NoSuchName
        ? Answer.notFound("no such name: " + name)
        : Answer.conflict("send " + name + ": " + Words.of(failure));
  }

  private Object kill(Request request) {
    var name = new ProcessName(request.segment("name"));
    Optional<Pid> owner = parts.services().registry().directory().claim(name).map(Claim::owner);
    if (owner.isEmpty()) {
      return Answer.notFound("no such name: " + name);
    }
    parts.system().exit(owner.get(), ExitReason.killed());
    return Map.of("killed", owner.get().toString());
  }

  private Object readState(Request request) throws Exception {
    return admin
        .keptStates()
        .read(new ProcessName(request.segment("worker")), request.segment("id"))
        .<Object>map(state -> Map.of("state", messages.write(state)))
        .orElseGet(() -> noState(request));
  }

  private Object discardState(Request request) throws Exception {
    boolean wasKept =
        admin
            .keptStates()
            .discard(new ProcessName(request.segment("worker")), request.segment("id"));
    return wasKept ? Map.of("discarded", true) : noState(request);
  }

  private static Answer noState(Request request) {
    return Answer.notFound(
        "worker %s has no kept state %s"
            .formatted(request.segment("worker"), request.segment("id")));
  }

  private Object startWorker(Request request) throws Exception {
    var name = new ProcessName(request.segment("name"));
    var alias = request.required("type");
    var type = fleet.type(alias);
    if (type.isEmpty()) {
      return unknownType(alias, fleet.types());
    }
    if (type.get().isPerId()) {
      return wake(name, type.get());
    }
    Object args = messages.argument(alias, type.get().args(), argumentsOf(request, type.get()));
    return switch (fleet.start(name, alias, args)) {
      case WorkerStart.Started(Pid pid) -> started(name, pid);
      case WorkerStart.AlreadyDesired(String existing, var _) ->
          Answer.conflict("worker %s already exists, with type %s".formatted(name, existing));
      case WorkerStart.Pending(String reason) ->
          Answer.conflict(
              "worker %s is not running yet, and starts as soon as it can: %s"
                  .formatted(name, reason));
      case WorkerStart.Ignored() -> notStarted(name, "its init returned ignore");
      case WorkerStart.Failed(String reason) -> notStarted(name, reason);
      case WorkerStart.BadArguments(String reason) -> notStarted(name, reason);
      case WorkerStart.UnknownType(var _, var known) -> unknownType(alias, known);
    };
  }

  /** A worker with an id has no arguments, and may already have a stored state. */
  private Object wake(ProcessName name, WorkerType<?, ?, ?> type) throws Exception {
    if (type.idOf(name).isEmpty()) {
      throw new IllegalArgumentException(
          "expected a name such as %s/ID, got: %s".formatted(type.alias(), name));
    }
    if (parts.names().whereis(name).isPresent()) {
      return Answer.conflict("worker %s is already running".formatted(name));
    }
    return switch (fleet.locate(name, Optional.empty(), WAIT_MAX).get()) {
      case CallResult.Replied<Pid>(Pid pid) -> started(name, pid);
      case CallResult.Failed<Pid>(var failure) -> notStarted(name, failure.toString());
    };
  }

  private static Object started(ProcessName name, Pid pid) {
    return Map.of("started", name.value(), "node", pid.nodeName().value(), "pid", pid.toString());
  }

  private static String argumentsOf(Request request, WorkerType<?, ?, ?> type) {
    String none = type.args().equals(String.class) ? "\"\"" : "{}";
    return request.body().isBlank() ? none : request.body();
  }

  private static Answer unknownType(String alias, Set<String> known) {
    return Answer.notFound(
        "expected one of the worker types %s, got: %s".formatted(new TreeSet<>(known), alias));
  }

  private static Answer notStarted(ProcessName name, String reason) {
    return Answer.conflict("worker %s did not start: %s".formatted(name, reason));
  }

  /** Replies when the worker's process has exited. */
  private Object stopWorker(Request request) throws InterruptedException {
    var name = new ProcessName(request.segment("name"));
    var owner = parts.names().claim(name).filter(Claim::isFenced).map(Claim::owner);
    if (!fleet.stop(name)) {
      return Answer.notFound("no such worker: " + name);
    }
    boolean hasExited =
        owner.isEmpty() || parts.system().awaitExit(owner.get(), WAIT_MAX).isPresent();
    if (hasExited && awaitDeletion(name, owner)) {
      return Map.of("stopped", name.value());
    }
    return Answer.conflict(
        "worker %s was told to stop, but is still %s after %d s"
            .formatted(name, hasExited ? "stored" : "running", WAIT_MAX.toSeconds()));
  }

  /** An idle id has no process to wait for. A new process means that it has started again. */
  private boolean awaitDeletion(ProcessName name, Optional<Pid> stopped)
      throws InterruptedException {
    Predicate<Pid> isNew = pid -> !stopped.equals(Optional.of(pid));
    BooleanSupplier runs = () -> parts.names().whereis(name).filter(isNew).isPresent();
    return Waits.poll(() -> !fleet.isDesired(name) || runs.getAsBoolean(), POLL_DELAY, WAIT_MAX);
  }

  private Object acceptLoss() {
    if (admin.storeStatus().isPresent()) {
      return Answer.conflict(
          "expected the memory store, got: a database; after a restore, run 'roster store accept-loss'");
    }
    var before =
        admin
            .memoryStatus()
            .orElseThrow(() -> new IllegalStateException("the memory store has not replied yet"));
    admin.acceptLoss();
    return Map.of("lostPercent", before.lostPercent(), "lostAtStop", before.lostAtStop());
  }

  private Object drain() throws Exception {
    try {
      DrainReport report = fleet.drain().get(DRAIN_MAX.toSeconds(), TimeUnit.SECONDS);
      return Map.of("moved", report.moved(), "ended", report.ended());
    } catch (TimeoutException _) {
      return Answer.conflict("the drain continues; repeat the request to wait for it");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CancellationException) {
        return Answer.conflict("the drain was cancelled by an undrain");
      }
      throw e;
    }
  }

  private Object undrain() {
    try {
      return Map.of("wasDrained", fleet.undrain());
    } catch (IllegalStateException e) {
      return Answer.conflict(String.valueOf(e.getMessage()));
    }
  }
}
