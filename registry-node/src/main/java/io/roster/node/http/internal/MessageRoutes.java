package io.roster.node.http.internal;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.javalin.http.HandlerType;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerRef;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.OwnerRef;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Calls and casts to workers, to global names and to the local names of a node. Thread-safe. */
public final class MessageRoutes {

  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int TIMEOUT_MILLIS_MAX = 60_000;

  private final ProcessSystem system;
  private final NodeFleet fleet;
  private final Predicate<NodeName> isLinked;
  private final JsonMessages messages;
  private final Map<String, Class<?>> classes;
  private final ListMultimap<String, String> namesByClass;

  /** The type is empty unless the recipient is a worker whose module this node has. */
  private record Recipient(WorkerRef<Object> ref, Optional<WorkerType<?, ?, ?>> type) {}

  public MessageRoutes(
      ProcessSystem system, NodeFleet fleet, Predicate<NodeName> isLinked, JsonMessages messages) {
    this.system = system;
    this.fleet = fleet;
    this.isLinked = isLinked;
    this.messages = messages;
    classes = Maps.toMap(messages.names(), messages::find);
    namesByClass = Multimaps.index(classes.keySet(), name -> messages.find(name).getSimpleName());
  }

  List<HttpRoute> routes() {
    return Stream.of(
            routes("/v1/workers/{type}/{id}/{message}", this::worker),
            routes("/v1/names/{name}/{message}", this::global),
            routes("/v1/nodes/{node}/names/{name}/{message}", this::local))
        .flatMap(List::stream)
        .toList();
  }

  private List<HttpRoute> routes(String path, Function<PortRequest, Recipient> to) {
    var query = List.of("timeoutMs", JsonMessages.FORM);
    return List.of(
        new HttpRoute(
            HandlerType.POST, path, List.of(Verb.CALL), query, it -> call(it, to.apply(it))),
        new HttpRoute(
            HandlerType.POST,
            path + "/cast",
            List.of(Verb.CAST),
            query,
            it -> cast(it, to.apply(it))));
  }

  private Recipient worker(PortRequest request) {
    String alias = request.segment("type");
    String id = request.segment("id");
    WorkerType<?, ?, ?> type =
        fleet
            .type(alias)
            .orElseThrow(() -> Code.NO_SUCH_TYPE.expected("a worker type of this node", alias));
    ProcessName name =
        request.allowed(type.isPerId() ? PortRequest.valid(() -> type.nameOf(id)).value() : id);
    return new Recipient(JsonCall.worker(fleet, type, name), Optional.of(type));
  }

  private Recipient global(PortRequest request) {
    ProcessName name = request.allowed(request.segment("name"));
    Optional<WorkerType<?, ?, ?>> type = fleet.refs().typeOf(name);
    return new Recipient(
        type.isPresent()
            ? JsonCall.worker(fleet, type.get(), name)
            : GlobalRef.of(system, fleet, name),
        type);
  }

  private Recipient local(PortRequest request) {
    ProcessName name = request.allowed(request.segment("name"));
    if ((name + ".").startsWith("roster.")) {
      throw Code.FORBIDDEN.expected("a process of the application", "the node's part " + name);
    }
    NodeName node = PortRequest.valid(() -> new NodeName(request.segment("node")));
    // The failure of the call would not prove that nothing was sent.
    if (!node.equals(system.node().name()) && !isLinked.test(node)) {
      throw Code.UNAVAILABLE.because("no link to node " + node);
    }
    return new Recipient(
        new OwnerRef<>(name.value(), ServerRef.of(system, new Named(name, node))),
        Optional.empty());
  }

  private void call(PortRequest request, Recipient to) throws IOException {
    String type = messageType(request, to);
    checkForm(request);
    JsonCall call = PortRequest.valid(() -> JsonCall.read(system, messages, type, request.body()));
    call.requireReplyHandle();
    Object reply =
        HttpFailure.valueOf(
            withKey(request, to, call).call(call::message, timeout(request)),
            "call " + to.ref.name());
    request.respond(200, Map.of("reply", JsonCall.write(reply, messages::writeReply)));
  }

  private void cast(PortRequest request, Recipient to) throws IOException {
    String type = messageType(request, to);
    checkForm(request);
    Object message = PortRequest.valid(() -> messages.read(type, request.body(), Optional.empty()));
    var _ = HttpFailure.valueOf(to.ref.cast(message, timeout(request)), "cast to " + to.ref.name());
    request.respond(202, Map.of());
  }

  private static WorkerRef<Object> withKey(PortRequest request, Recipient to, JsonCall call) {
    String key = request.context().header(JsonCall.KEY_HEADER);
    if (key == null) {
      return to.ref;
    }
    if (key.isEmpty() || key.equals("\"\"") || key.length() > OnceCall.KEY_CHARS_MAX) {
      throw Code.BAD_REQUEST.expected(
          "an Idempotency-Key of 1 to " + OnceCall.KEY_CHARS_MAX + " characters", "'" + key + "'");
    }
    if (to.type.filter(type -> type.traits().isExactlyOnce()).isEmpty()) {
      throw Code.KEY_UNSUPPORTED.expected(
          "a worker with withExactlyOnce() for an Idempotency-Key", to.ref.name());
    }
    return call.withKey(to.ref, JsonCall.key(request.token().name(), key));
  }

  /** The full name of the message. That of a worker may be given by the name of its class. */
  private String messageType(PortRequest request, Recipient to) {
    String given = request.segment("message");
    Class<?> accepted = to.type.isPresent() ? to.type.get().messages() : Object.class;
    Map<String, Class<?>> fitting = Maps.filterValues(classes, accepted::isAssignableFrom);
    List<String> named =
        fitting.containsKey(given)
            ? List.of(given)
            : namesByClass.get(given).stream()
                .filter(name -> to.type.isPresent() && fitting.containsKey(name))
                .toList();
    List<String> allowed = named.stream().filter(request.token()::allowsMessage).toList();
    if (allowed.size() == 1) {
      return allowed.getFirst();
    }
    Code code = allowed.isEmpty() && !named.isEmpty() ? Code.FORBIDDEN : Code.NO_SUCH_TYPE;
    throw code.expected(
        "one of the messages " + Sets.filter(fitting.keySet(), request.token()::allowsMessage),
        given);
  }

  private static void checkForm(PortRequest request) {
    var _ = PortRequest.valid(() -> JsonMessages.isStandard(request.query(JsonMessages.FORM, "")));
  }

  private static Duration timeout(PortRequest request) {
    return Duration.ofMillis(request.number("timeoutMs", TIMEOUT_MILLIS, 1, TIMEOUT_MILLIS_MAX));
  }
}
