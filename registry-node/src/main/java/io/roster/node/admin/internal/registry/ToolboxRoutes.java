package io.roster.node.admin.internal.registry;

import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.nodes.PingResult;
import io.roster.net.rpc.RemoteFunction;
import io.roster.net.rpc.RpcResult;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.CallTimeout;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.common.internal.Words;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.config.HostPort;
import io.roster.node.groups.PublishResult;
import io.roster.node.internal.NodeParts;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.turns.LineHost;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** HTTP routes for nodes, functions, groups, topics and locks. Row components are JSON keys. */
public record ToolboxRoutes(NodeParts parts, JsonMessages messages) {

  record NodeRow(String node, long incarnation, String route, int protocol) {}

  record FunctionRow(String function, String argument, String result) {}

  record ProcessTypeRow(String type, String argument) {}

  public void install(AdminRoutes routes) {
    routes.get("/nodes", list(NodeRow.class, NodeRow::node, this::nodes));
    routes.post("/nodes/connect", this::connect);
    routes.post("/nodes/{node}/ping", this::ping);
    routes.post("/nodes/{node}/disconnect", this::disconnect);
    routes.get("/functions", list(FunctionRow.class, FunctionRow::function, this::functions));
    routes.get("/process-types", list(ProcessTypeRow.class, ProcessTypeRow::type, this::types));
    routes.post("/nodes/{node}/functions/{name}", request -> call(function(request), request));
    new GroupRoutes(parts.toolbox().groups(), parts.toolbox().topics()).install(routes);
    routes.post("/topics/{topic}", this::publish);
    routes.get("/locks", this::locks);
  }

  private static <R> AdminRoutes.Handler list(
      Class<R> type, Function<R, String> name, Supplier<Stream<R>> rows) {
    return request -> new ListPager<>(type, name).answer(request, rows.get());
  }

  private Stream<NodeRow> nodes() {
    return parts.toolbox().nodes().list().stream().map(this::row);
  }

  private NodeRow row(NodeId node) {
    var relay = parts.transport().relays().get(node.name());
    return new NodeRow(
        node.name().value(),
        node.incarnation(),
        relay == null ? "direct" : "via " + relay,
        parts.transport().protocol(node.name()));
  }

  private Stream<FunctionRow> functions() {
    return parts.toolbox().rpc().functions().stream()
        .map(
            it ->
                new FunctionRow(
                    it.name(), it.argument().getSimpleName(), it.result().getSimpleName()));
  }

  private Stream<ProcessTypeRow> types() {
    return parts.toolbox().rpc().processTypes().stream()
        .map(it -> new ProcessTypeRow(it.name(), it.argument().getSimpleName()));
  }

  private Object locks(Request request) {
    var query = ListQuery.of(request);
    var replica = parts.services().replica();
    var leases = parts.services().registry().leases();
    var lines = LineHost.of(parts.system()).table;
    String after = query.after().isEmpty() ? "" : Claim.LOCK_PREFIX + query.after();
    var claims = replica.claims(Claim.LOCK_PREFIX + query.prefix(), after);
    return new ListPager<>(ListedLock.class, ListedLock::lock)
        .answerSorted(
            request,
            Iterators.transform(claims, it -> ListedLock.of(it, replica.table, leases, lines)));
  }

  private Object connect(Request request) {
    var seed = HostPort.parse(request.required("address"));
    var address = new InetSocketAddress(seed.host(), seed.port());
    return answer(seed, parts.toolbox().nodes().connect(address, CallTimeout.of(request)));
  }

  private Object ping(Request request) {
    return answer(
        node(request), parts.toolbox().nodes().ping(node(request), CallTimeout.of(request)));
  }

  private static Object answer(Object asked, PingResult result) {
    return switch (result) {
      case PingResult.Pong(var node, var roundTrip) ->
          Map.of("node", node.value(), "roundTripMicros", roundTrip.toNanos() / 1_000);
      case PingResult.NotConnected() -> Answer.conflict("no link to " + asked);
      case PingResult.TimedOut() -> Answer.conflict("no reply from " + asked + " in time");
    };
  }

  private Object disconnect(Request request) {
    var node = node(request);
    return parts.toolbox().nodes().disconnect(node)
        ? Map.of("disconnected", node.value())
        : Answer.conflict("no link to " + node);
  }

  private RemoteFunction<?, ?> function(Request request) {
    var known = Maps.uniqueIndex(parts.toolbox().rpc().functions(), RemoteFunction::name);
    var function = known.get(request.segment("name"));
    if (function == null) {
      throw new IllegalArgumentException(
          "expected one of the functions %s, got: %s"
              .formatted(known.keySet(), request.segment("name")));
    }
    return function;
  }

  private <A> Object call(RemoteFunction<A, ?> function, Request request) {
    boolean isStandard = JsonMessages.isStandard(request.optional(JsonMessages.FORM, ""));
    A argument = messages.argument(function.name(), function.argument(), request.body());
    var result =
        parts.toolbox().rpc().call(node(request), function, argument, CallTimeout.of(request));
    if (result instanceof RpcResult.Raised<?> raised) {
      return Answer.conflict(
          "%s raised %s: %s".formatted(function.name(), raised.type(), raised.message()));
    }
    if (!(result instanceof RpcResult.Returned<?> returned)) {
      return Answer.conflict(function.name() + ": " + Words.of(result));
    }
    try {
      Object value = returned.value();
      return Map.of("result", isStandard ? messages.writeReply(value) : messages.write(value));
    } catch (IllegalArgumentException e) {
      return Answer.conflict(
          function.name() + " ran, but its result cannot be written as JSON: " + e.getMessage());
    }
  }

  private Object publish(Request request) {
    var message = messages.read(request.required("type"), request.body(), Optional.empty());
    var result = parts.toolbox().topics().publish(request.segment("topic"), message);
    return result instanceof PublishResult.Published
        ? Map.of("published", true)
        : Answer.conflict("publish: " + Words.of(result));
  }

  private static NodeName node(Request request) {
    return new NodeName(request.segment("node"));
  }
}
