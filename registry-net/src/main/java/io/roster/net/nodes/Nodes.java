package io.roster.net.nodes;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.hook.MonitorEvent;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.net.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The nodes that this node has a link to. Thread-safe.
 *
 * @see <a
 *     href="https://www.erlang.org/doc/apps/kernel/net_kernel.html#monitor_nodes/1">monitor_nodes</a>
 */
public final class Nodes {

  /** An unregistered name. The node replies "no process" without running user code. */
  private static final ProcessName UNREGISTERED = new ProcessName("$ping");

  private static final Duration CONNECT_INTERVAL = Duration.ofMillis(200);

  /** Opens and closes links. */
  public interface Network {

    /** Returns the live member at a gossip address. If there is none, starts to join it. */
    Optional<NodeName> meet(InetSocketAddress address);

    boolean disconnect(NodeName node);
  }

  private final ProcessSystem system;
  private final Network network;
  private final ExitHook exitHook = (pid, reason) -> demonitor(pid);

  // Guarded by this, so that a monitor misses no event after its first list.
  private final Set<NodeId> connected = new TreeSet<>();

  /** Each flag is true until its monitor is removed. */
  private final Map<Pid, AtomicBoolean> monitors = new HashMap<>();

  private Nodes(ProcessSystem system, Network network) {
    this.system = system;
    this.network = network;
  }

  /** Starts on a transport that has no links yet. */
  public static Nodes start(ProcessSystem system, Transport transport, Network network) {
    var nodes = new Nodes(system, network);
    transport.onLinks(Transport.LinkListener.of(nodes::up, nodes::down));
    return nodes;
  }

  /** The other nodes that are connected, sorted by name. */
  public synchronized List<NodeId> list() {
    return List.copyOf(connected);
  }

  /**
   * Sends the local process {@code pid} a {@link NodeEvent} for every change. Idempotent.
   *
   * @return the nodes that are connected before the first event
   */
  public synchronized List<NodeId> monitor(Pid pid) {
    system.requireHere(pid);
    if (system.onExit(pid, exitHook)) {
      monitors.putIfAbsent(pid, new AtomicBoolean(true));
    }
    return list();
  }

  /** Removes the monitor, and its events that {@code pid} has not yet received. */
  public synchronized void demonitor(Pid pid) {
    AtomicBoolean isActive = monitors.remove(pid);
    if (isActive != null) {
      isActive.set(false);
      system.removeOnExit(pid, exitHook);
    }
  }

  /** Sends a message to {@code node} and waits for the reply. */
  public PingResult ping(NodeName node, Duration timeout) {
    long start = System.nanoTime();
    return switch (Request.of(system).call(new Named(UNREGISTERED, node), true, timeout)) {
      case Request.Outcome.ServerEnded ended ->
          new PingResult.Pong(node, Duration.ofNanos(System.nanoTime() - start));
      case Request.Outcome.Replied replied ->
          new PingResult.Pong(node, Duration.ofNanos(System.nanoTime() - start));
      case Request.Outcome.Refused(SendResult.ConnectionLost lost) -> new PingResult.NotConnected();
      case Request.Outcome.Refused refused -> new PingResult.TimedOut();
      case Request.Outcome.NotSent notSent -> new PingResult.TimedOut();
      case Request.Outcome.TimedOut timedOut -> new PingResult.TimedOut();
      case Request.Outcome.Cancelled cancelled -> new PingResult.TimedOut();
    };
  }

  /** Joins the node at a gossip address and pings it. Cluster name and secret must match. */
  public PingResult connect(InetSocketAddress address, Duration timeout) {
    checkArgument(!address.isUnresolved(), "expected a resolved address, got: %s", address);
    long start = System.nanoTime();
    while (true) {
      Duration left = timeout.minusNanos(System.nanoTime() - start);
      PingResult result =
          network
              .meet(address)
              .map(node -> ping(node, left))
              .orElseGet(PingResult.NotConnected::new);
      if (result instanceof PingResult.Pong || left.compareTo(CONNECT_INTERVAL) <= 0) {
        return result;
      }
      try {
        Thread.sleep(CONNECT_INTERVAL);
      } catch (InterruptedException e) {
        throw system.interrupted("connecting to " + address);
      }
    }
  }

  /**
   * Closes the link to {@code node}: process links and monitors fire with {@code NoConnection}. The
   * node stays a member, so it reconnects. Returns false if there was no link.
   */
  public boolean disconnect(NodeName node) {
    return network.disconnect(node);
  }

  private synchronized void up(NodeId node) {
    connected.add(node);
    inform(new NodeEvent.Up(node));
  }

  private synchronized void down(NodeId node) {
    connected.remove(node);
    inform(new NodeEvent.Down(node));
  }

  private void inform(NodeEvent event) {
    monitors.forEach((pid, isActive) -> system.inform(pid, new MonitorEvent(event, isActive::get)));
  }
}
