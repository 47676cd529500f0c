package io.roster.node.fleet.internal.host.routing;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.protocol.CallCycle;
import io.roster.node.fleet.internal.protocol.CallCycle.Hop;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Carries the probes of {@link CallCycle} to the waiting workers, and fails calls on other nodes.
 * Thread-safe.
 *
 * <p>A worker handles probes on its own thread, inside its wait. It therefore cannot continue
 * between finding a queued call and refusing it.
 */
public final class CallProbes {

  /** Most calls return sooner, and cost nothing. */
  public static final Duration FIRST_PROBE = Duration.ofMillis(20);

  private static final Logger LOG = Loggers.of(CallProbes.class);

  /** The last worker to wait finds a cycle with its first probe. Repeats replace lost probes. */
  private static final long REPEAT_NANOS = Duration.ofMillis(500).toNanos();

  private static final int PROBES_MAX = 1_000;

  /** The state of a call at its receiver. */
  public enum Position {
    QUEUED,
    BEING_HANDLED,
    /** Handled or abandoned. Its reply does not depend on the running handler. */
    ELSEWHERE
  }

  private final NodeName self;
  private final BiConsumer<NodeName, FleetMessage> send;
  private final SignalGateway gateway;
  private final FailureLog log;
  private final Map<Pid, Wait> waits = new ConcurrentHashMap<>();

  /** The local processes that the probe of a local worker has reached since its last repeat. */
  private final Cache<Pid, Boolean> awaited =
      CacheBuilder.newBuilder()
          .expireAfterWrite(Duration.ofNanos(REPEAT_NANOS).plus(FIRST_PROBE))
          .build();

  public CallProbes(
      NodeName self,
      SignalGateway gateway,
      FailureLog log,
      BiConsumer<NodeName, FleetMessage> send) {
    this.self = self;
    this.gateway = gateway;
    this.log = log;
    this.send = send;
  }

  /** A caller's monitor has the id of its reply address. */
  public static Alias addressOf(Ref monitor) {
    return new Alias(monitor.node(), monitor.id());
  }

  /** Starts a wait on the thread of the worker's process. */
  public Wait begin(ProcessName name, Pid pid, Function<Ref, Position> calls) {
    var wait = new Wait(name, pid, calls);
    waits.put(pid, wait);
    return wait;
  }

  /** Drops a probe for a process that does not wait: it sends its own when it begins to. */
  public void deliver(FleetMessage.Probe probe) {
    Pid to = gateway.latest(probe.to());
    if (!to.nodeName().equals(self)) {
      send.accept(to.nodeName(), new FleetMessage.Probe(to, probe.hops()));
      return;
    }
    if (probe.hops().stream().anyMatch(hop -> hop.call().node().name().equals(self))) {
      awaited.put(to, true);
    }
    Wait wait = waits.get(to);
    if (wait != null && wait.probes.offer(probe.hops())) {
      LockSupport.unpark(wait.thread);
    }
  }

  /** Whether a worker of this node has just waited for {@code process}, perhaps through others. */
  public boolean isAwaited(Pid process) {
    return awaited.getIfPresent(process) != null;
  }

  /** Fails a call on its caller's node. */
  public void deliver(FleetMessage.CallFailed failed) {
    Alias call = failed.call();
    if (!call.nodeName().equals(self)) {
      send.accept(call.nodeName(), failed);
    } else if (failed.mayHaveRun()) {
      gateway.replyLost(call, failed.reason());
    } else {
      gateway.refuseUnsent(call, failed.reason());
    }
  }

  /** Fails a call whose caller monitors another process, because that one passed the call on. */
  public void failUnmonitored(Alias call, ExitReason reason) {
    deliver(new FleetMessage.CallFailed(call, Ending.describe(reason), true));
  }

  /** Refuses a call that is queued here, so that it never runs. */
  public void refuse(Alias call, String reason) {
    var _ = gateway.endMonitor(call);
    deliver(new FleetMessage.CallFailed(call, reason, false));
  }

  /** One worker's wait for one reply. Confined to its thread. */
  public final class Wait {
    private final ProcessName name;
    private final Pid pid;
    private final Function<Ref, Position> calls;
    private final Thread thread = Thread.currentThread();
    private final Queue<List<Hop>> probes = new LinkedBlockingQueue<>(PROBES_MAX);
    private long probeNanos = System.nanoTime();

    private Wait(ProcessName name, Pid pid, Function<Ref, Position> calls) {
      this.name = name;
      this.pid = pid;
      this.calls = calls;
    }

    /** Sends and passes on probes. Returns the time until the next one is due. */
    public long poll(Ref own, Pid server) {
      long now = System.nanoTime();
      if (now - probeNanos >= 0) {
        probeNanos = now + REPEAT_NANOS;
        deliver(new FleetMessage.Probe(server, List.of(new Hop(name, own, false))));
      }
      for (List<Hop> hops = probes.poll(); hops != null; hops = probes.poll()) {
        onProbe(hops, own, server);
      }
      return probeNanos - now;
    }

    private void onProbe(List<Hop> hops, Ref own, Pid server) {
      Ref call = hops.getLast().call();
      Position position = calls.apply(call);
      if (position == Position.ELSEWHERE) {
        return;
      }
      switch (CallCycle.next(hops, position == Position.QUEUED, name, own)) {
        case CallCycle.Step.Drop() -> {}
        case CallCycle.Step.Forward(var more) -> deliver(new FleetMessage.Probe(server, more));
        case CallCycle.Step.Refuse(String reason) -> {
          log.warn(LOG, "cycle", "worker %s: refused a call: %s".formatted(name, reason), null);
          refuse(addressOf(call), reason);
        }
      }
    }

    public void end() {
      waits.remove(pid, this);
    }
  }
}
