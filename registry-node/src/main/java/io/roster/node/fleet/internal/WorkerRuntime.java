package io.roster.node.fleet.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.CodecException;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.store.StoredArgs;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.internal.metrics.NodeMeters;
import io.roster.worker.WorkerType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the workers of one node need, with any store. Thread-safe. */
final class WorkerRuntime {

  private static final Logger LOG = LoggerFactory.getLogger(WorkerRuntime.class);

  final Fleet api;
  final FleetPorts ports;
  final ProcessSystem system;
  final NodeName self;
  final Part part;
  final NodeMeters meters;
  final int messageBytesMax;
  final HandlerWatch handlers;
  final CallProbes probes;
  final RefusedCasts refusedCasts = new RefusedCasts();
  final WorkerFailures failures;
  final TypeWarnings warnings;
  final Map<String, WorkerType<?, ?, ?>> types = new ConcurrentHashMap<>();

  /** Completes if this node must stop, because an older one has another store. */
  final CompletableFuture<String> refusal = new CompletableFuture<>();

  WorkerRuntime(Fleet api, FleetPorts ports, FleetOptions options) {
    this.api = api;
    this.ports = ports;
    system = ports.processes();
    self = system.node().name();
    meters = NodeMeters.of(system);
    part = Part.start(system, "workers");
    messageBytesMax = options.messageBytesMax();
    handlers = new HandlerWatch(part.nowNanos());
    probes = new CallProbes(this);
    failures = WorkerFailures.of(system);
    warnings = TypeWarnings.of(system);
  }

  /** Adds a type. See {@link Fleet#register}. */
  void register(WorkerType<?, ?, ?> type) {
    ports.messages().requireEncodable(type);
    var _ = meters.ofType(type.alias()); // a series must exist before it can show a rate
    var known = types.putIfAbsent(type.alias(), type);
    if (known != null && !known.equals(type)) {
      throw new IllegalArgumentException(type + ": already registered on this node");
    }
  }

  /** The name of a worker of a registered type. See {@link Fleet#worker}. */
  ProcessName nameOf(WorkerType<?, ?, ?> type, String id) {
    ProcessName name = type.isPerId() ? type.nameOf(id) : new ProcessName(id);
    var known = types.get(type.alias());
    if (known == null || known.isPerId() != type.isPerId()) {
      throw new IllegalArgumentException(
          "expected a module of node %s to register %s %s ids, got: %s"
              .formatted(self, type, type.isPerId() ? "with" : "without", types.keySet()));
    }
    return name;
  }

  /** Throws if the arguments of a worker cannot be encoded, or are too large. */
  ByteString encodeArgs(WorkerType<?, ?, ?> type, Object args) throws CodecException {
    ByteString encoded = ports.messages().encodeValue(type.args(), args);
    int bytes = StoredArgs.decode(encoded).value().size();
    int bytesMax = messageBytesMax - (1 << 20); // leaves room for the rest of a frame
    checkArgument(
        bytes <= bytesMax,
        "expected arguments of at most %s bytes (see roster.message-max), got: %s",
        bytesMax,
        bytes);
    return encoded;
  }

  /** A node with another store would run the same ids from empty states, so the younger stops. */
  void onOtherStore(NodeId peer, String ours, String theirs) {
    String problem =
        "expected the same store (roster.store) on all nodes, got: %s on node %s, and %s on node %s"
            .formatted(ours, self, theirs, peer.name());
    if (peer.incarnation() < system.node().incarnation()) {
      refusal.complete(problem);
    } else {
      LOG.warn("{}; node {} gets no workers", problem, peer.name());
    }
  }

  long now() {
    return part.nowNanos();
  }

  /** Whether this incarnation of a node is up. */
  boolean isUp(NodeId node) {
    var member = ports.membership().member(node.name());
    return member.filter(found -> found.id().equals(node) && found.isUp()).isPresent();
  }

  /** The link to a crashed node breaks before its names are released. */
  boolean isReachable(Pid pid) {
    return pid.node().equals(system.node()) || ports.transport().isLinked(pid.node());
  }

  /** The registered types whose role this node has. */
  Set<String> runnableTypes() {
    Set<String> roles = ports.membership().self().metadata().roles();
    return types.values().stream()
        .filter(type -> type.role().map(roles::contains).orElse(true))
        .map(WorkerType::alias)
        .collect(Collectors.toUnmodifiableSet());
  }

  void broadcast(FleetMessage message) {
    ByteString payload = FleetWire.encode(message);
    ports.transport().peers().forEach(peer -> send(peer.name(), payload));
  }

  /** Drops the message if it cannot be sent: the protocol retries. */
  void send(NodeName to, FleetMessage message) {
    send(to, FleetWire.encode(message));
  }

  private void send(NodeName to, ByteString payload) {
    var sent = ports.transport().send(to, Lane.control(), new Frame(Feature.FLEET, payload));
    if (sent instanceof Sent.TooLarge(long bytes, long bytesMax)) {
      LOG.error(
          "workers: dropped a frame of {} bytes for {}: the limit is {}", bytes, to, bytesMax);
    }
  }
}
