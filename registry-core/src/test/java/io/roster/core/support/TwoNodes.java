package io.roster.core.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.hook.RemoteRouter;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Report;
import io.roster.core.process.SendResult;
import io.roster.core.signal.Signal;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Two process systems with an in-memory connection that a test can delay or cut. */
public final class TwoNodes implements AfterEachCallback {

  private final List<Report> reports = new CopyOnWriteArrayList<>();
  private final ProcessSystem a = system("a");
  private final ProcessSystem b = system("b");
  private volatile boolean connected = true;
  private volatile boolean heldBack;
  private volatile Runnable beforeSignal = () -> {};
  private final Queue<Runnable> toA = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> toB = new ConcurrentLinkedQueue<>();

  public TwoNodes() {
    var byName = Map.of(a.node().name(), a, b.node().name(), b);
    SignalGateway.of(a).connect(new Link(byName));
    SignalGateway.of(b).connect(new Link(byName));
  }

  private ProcessSystem system(String name) {
    return ProcessSystem.builder(new NodeId(new NodeName(name), 1)).reporter(reports::add).build();
  }

  public ProcessSystem a() {
    return a;
  }

  public ProcessSystem b() {
    return b;
  }

  /** Queues all further signals until the test delivers them. */
  public void holdBack() {
    heldBack = true;
  }

  /** Runs {@code action} on the sender's thread before each further signal. */
  public void beforeEachSignal(Runnable action) {
    beforeSignal = action;
  }

  /** Delivers the oldest signal queued for A. Returns false if there is none. */
  public boolean deliverToA() {
    return deliver(toA);
  }

  public boolean deliverToB() {
    return deliver(toB);
  }

  @SuppressWarnings("EmptyBlockStatement") // the condition does the work
  public void deliverAll() {
    while (deliverToA() || deliverToB()) {}
  }

  private static boolean deliver(Queue<Runnable> way) {
    Runnable oldest = way.poll();
    if (oldest != null) {
      oldest.run();
    }
    return oldest != null;
  }

  private void carry(ProcessSystem target, Runnable arrival) {
    beforeSignal.run();
    if (heldBack) {
      (target.equals(a) ? toA : toB).add(arrival);
    } else {
      arrival.run();
    }
  }

  /** Breaks the connection on both sides and drops queued signals. */
  public void cut() {
    connected = false;
    toA.clear();
    toB.clear();
    SignalGateway.of(a).nodeDown(b.node());
    SignalGateway.of(b).nodeDown(a.node());
  }

  private final class Link implements RemoteRouter {

    private final Map<NodeName, ProcessSystem> byName;

    private Link(Map<NodeName, ProcessSystem> byName) {
      this.byName = byName;
    }

    @Override
    public SendResult route(Pid from, Destination to, Signal signal) {
      ProcessSystem target = byName.get(to.nodeName());
      if (!connected || target == null) {
        return new SendResult.ConnectionLost(to.nodeName());
      }
      // As on a real connection, the sender does not see the result.
      carry(
          target,
          () -> {
            var _ = SignalGateway.of(target).deliver(from, to, signal);
          });
      return SendResult.delivered();
    }

    @Override
    public SendResult route(Pid from, NodeName to, Signal signal) {
      ProcessSystem target = byName.get(to);
      if (!connected || target == null) {
        return new SendResult.ConnectionLost(to);
      }
      if (signal instanceof Signal.Down down) {
        carry(target, () -> SignalGateway.of(target).deliver(from, down));
      }
      return SendResult.delivered();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    deliverAll();
    heldBack = false;
    LocalNode.auditOf(a);
    LocalNode.auditOf(b);
    a.close();
    b.close();
    deliverAll();
    for (ProcessSystem system : List.of(a, b)) {
      LocalNode.eventually("no zombie is left", () -> system.stats().zombies() == 0);
      LocalNode.eventually("no process is left", () -> system.stats().processes() == 0);
      assertThat(system.stats().aliases()).as("aliases left").isZero();
      // Another thread may still be forwarding a request.
      LocalNode.eventually(
          "no remote link or monitor is left", () -> system.stats().remoteRelations() == 0);
    }
    // A killed process that is slow to return is reported, and has returned by now.
    assertThat(reports).as("reports").allMatch(ProcessReport.Zombie.class::isInstance);
  }
}
