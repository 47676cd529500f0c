package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.machine.Machine;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.internal.metrics.NodeMeters;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state and services that the classes of one node's fleet share. The methods are thread-safe.
 * The view and all changes to the table are confined to the {@link Part}.
 */
final class FleetContext {
  private static final Logger LOG = LoggerFactory.getLogger(FleetContext.class);
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration IDLE_TICK = Duration.ofSeconds(1);

  final Fleet api;
  final FleetPorts ports;
  final ProcessSystem system;
  final NodeName self;
  final Part part;
  final NodeMeters meters;
  final FleetView view;
  final int messageBytesMax;
  final HandlerWatch handlers;
  final CallProbes probes;
  final WorkerFailures failures;
  final DesiredTable table = new DesiredTable();
  final Map<String, WorkerType<?, ?, ?>> types = new ConcurrentHashMap<>();

  private final BooleanSupplier onTick;
  private Timers.Scheduled timer = () -> false;
  private long tickNanos = Machine.NEVER;

  /**
   * {@code onTick} runs periodically after the first task, and returns whether the fleet is idle.
   */
  FleetContext(Fleet api, FleetPorts ports, FleetOptions options, BooleanSupplier onTick) {
    this.api = api;
    this.ports = ports;
    this.onTick = onTick;
    system = ports.processes();
    self = system.node().name();
    meters = NodeMeters.of(system);
    part = Part.start(system, "workers");
    messageBytesMax = options.messageBytesMax();
    handlers = new HandlerWatch(part.nowNanos());
    probes = new CallProbes(this);
    failures = WorkerFailures.of(system);
    view =
        new FleetView(
            ports.membership().self(), options, ports.records()::isCutOff, part.nowNanos());
  }

  long now() {
    return part.nowNanos();
  }

  void execute(Runnable task) {
    after(Duration.ZERO, task);
  }

  void after(Duration delay, Runnable task) {
    var _ =
        part.after(
            delay,
            () -> {
              tickWithin(TICK); // the task may give an idle fleet something to do
              task.run();
            });
  }

  private void tickWithin(Duration delay) {
    long dueNanos = now() + delay.toNanos();
    if (dueNanos < tickNanos) {
      var _ = timer.cancel();
      tickNanos = dueNanos;
      timer = part.after(delay, this::tick);
    }
  }

  private void tick() {
    tickNanos = Machine.NEVER;
    tickWithin(IDLE_TICK); // first, so that ticks continue after a crash
    if (!onTick.getAsBoolean()) {
      tickWithin(TICK);
    }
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

  /** False if this node lacks the worker's type. */
  boolean isPerId(DesiredWorker desired) {
    var type = types.get(desired.workerType());
    return type != null && type.isPerId();
  }

  /** Whether only a message starts the worker. Its first start needs none. */
  boolean startsOnDemand(DesiredWorker desired) {
    return desired.status() != DesiredWorker.Status.NEW && isPerId(desired);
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
      LOG.error("fleet: dropped a frame of {} bytes for {}: the limit is {}", bytes, to, bytesMax);
    }
  }
}
