package io.roster.node.admin;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.NodeWorkerRef;
import io.roster.node.internal.NodeParts;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** HTTP routes that act on the processes and workers of a node. */
record OperatorRoutes(NodeParts parts, JsonMessages messages) {

  private static final Duration DRAIN_MAX = Duration.ofMinutes(2);
  private static final long CALL_TIMEOUT_MS = 5_000;
  private static final long CALL_TIMEOUT_MS_MAX = 60_000;

  void install(AdminRoutes routes, NodeView view) {
    routes.get("/doctor", _ -> Doctor.examine(Doctor.Snapshot.of(view)));
    routes.get("/types", _ -> messages.names());
    routes.post("/names/{name}/call", this::call);
    routes.post("/names/{name}/send", this::send);
    routes.post("/names/{name}/kill", this::kill);
    routes.post("/drain", _ -> drain());
    routes.get("/kept-states/{worker}/{id}", this::readState);
    routes.delete("/kept-states/{worker}/{id}", this::discardState);
  }

  private Object call(Request request) {
    var name = new ProcessName(request.segment("name"));
    var type = request.required("type");

    CallResult<Object> result =
        new NodeWorkerRef<Object>(parts.system(), parts.fleet(), name)
            .call(
                (ReplyTo<Object> replyTo) ->
                    messages.read(type, request.body(), Optional.of(replyTo)),
                timeout(request));
    return switch (result) {
      case CallResult.Replied<Object>(Object value) -> Map.of("reply", JsonMessages.write(value));
      case CallResult.Failed<Object>(var failure) ->
          Answer.conflict("call " + name + ": " + failure);
    };
  }

  static Duration timeout(Request request) {
    long timeoutMs = request.number("timeout", CALL_TIMEOUT_MS);
    if (timeoutMs < 1 || timeoutMs > CALL_TIMEOUT_MS_MAX) {
      throw new IllegalArgumentException(
          "expected a timeout from 1 to " + CALL_TIMEOUT_MS_MAX + " ms, got: " + timeoutMs);
    }
    return Duration.ofMillis(timeoutMs);
  }

  private Object send(Request request) {
    var name = new ProcessName(request.segment("name"));
    var message = messages.read(request.required("type"), request.body(), Optional.empty());
    var to = new NodeWorkerRef<Object>(parts.system(), parts.fleet(), name);
    if (!(to.cast(message, timeout(request)) instanceof CallResult.Failed<?>(var failure))) {
      return Map.of("sent", true);
    }
    return failure instanceof CallFailure.NoSuchName
        ? Answer.notFound("no such name: " + name)
        : Answer.conflict("send " + name + ": " + failure);
  }

  private Object kill(Request request) {
    var name = new ProcessName(request.segment("name"));
    Optional<Pid> owner = parts.names().whereis(name);
    if (owner.isEmpty()) {
      return Answer.notFound("no such name: " + name);
    }
    parts.system().exit(owner.get(), ExitReason.killed());
    return Map.of("killed", owner.get().toString());
  }

  private Object readState(Request request) throws Exception {
    return parts
        .keptStates()
        .read(new ProcessName(request.segment("worker")), request.segment("id"))
        .<Object>map(state -> Map.of("state", JsonMessages.write(state)))
        .orElseGet(() -> noState(request));
  }

  private Object discardState(Request request) throws Exception {
    boolean wasKept =
        parts
            .keptStates()
            .discard(new ProcessName(request.segment("worker")), request.segment("id"));
    return wasKept ? Map.of("discarded", true) : noState(request);
  }

  private static Answer noState(Request request) {
    return Answer.notFound(
        "worker %s has no kept state %s"
            .formatted(request.segment("worker"), request.segment("id")));
  }

  /** Announces the drain first, so that other nodes stop moving workers here. */
  private Object drain() throws Exception {
    parts.membership().updateMetadata(NodeMetadata::asLeaving);
    DrainReport report = parts.fleet().drain().get(DRAIN_MAX.toSeconds(), TimeUnit.SECONDS);
    return Map.of("moved", report.moved(), "ended", report.ended());
  }
}
