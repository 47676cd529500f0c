package io.roster.node.internal;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.MemberState;
import io.roster.node.config.NodeOptions;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.quorum.internal.Majority;
import io.roster.node.quorum.internal.protocol.MajorityMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The steps that stop a node. They block, within the timeouts of the options plus the time to hand
 * over the node's copies, and ignore interrupts.
 */
public record NodeStopper(NodeOptions options, NodeParts parts, StopStack stops) {
  private static final Logger LOG = Loggers.of(NodeStopper.class);
  private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(2);

  /** Moves the workers to other nodes, then leaves the cluster. */
  public void drainAndLeave() {
    Majority.of(parts.system()).beginStop();
    run(
        callers -> {
          var spent = Stopwatch.createStarted();
          try {
            drain();
            // After the drain, which gives a load balancer time to see that the node is not ready.
            parts
                .http()
                .ifPresent(
                    port -> await(port.leave(), options.drainTimeout().minus(spent.elapsed())));
          } finally {
            Duration unspent = options.drainTimeout().minus(spent.elapsed());
            stop(callers, Comparators.max(Duration.ZERO, unspent), this::announceLeave);
          }
        });
  }

  /** Leaves the cluster without moving workers. */
  public void leave() {
    Majority.of(parts.system()).beginStop();
    run(callers -> stop(callers, Duration.ZERO, this::announceLeave));
  }

  /** Stops without notifying other nodes, which see a crash. */
  public void stopSilently() {
    parts.services().locks().close();
    run(callers -> stop(callers, Duration.ZERO, () -> {}));
  }

  /** Like {@link #stopSilently}, but kills the processes. */
  public void crash() {
    parts.services().locks().close();
    run(_ -> stops.stopAll());
  }

  private void run(Consumer<Set<?>> steps) {
    Set<?> callers = parts.services().callers();
    StopThread.run(options.name().value(), () -> steps.accept(callers));
  }

  private void drain() {
    var drained = parts.fleet().drainToLeave();
    var clientsGone = parts.clients().leave();
    parts.services().registry().endWatchesAndWaits(); // they would keep their clients here
    // Replies to the clients of this node pass through it, also from workers on other nodes.
    if (!await(CompletableFuture.allOf(drained, clientsGone), options.drainTimeout())) {
      // The remaining workers still need time to store their states.
      parts.fleet().endDrain();
      var _ = await(drained, options.stopTimeout().dividedBy(4));
    }
  }

  private boolean await(CompletableFuture<?> drained, Duration timeout) {
    try {
      var _ = drained.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      LOG.warn("{}: could not move the workers", parts.system().node(), e.getCause());
    }
    return true;
  }

  /**
   * Processes get the unspent time of the drain and half of the timeout, which leaves time for the
   * parts.
   */
  private void stop(Set<?> callers, Duration unspent, Runnable afterProcesses) {
    var timeout = options.stopTimeout();
    long startNanos = System.nanoTime();
    var rest = timeout.dividedBy(2);
    try {
      parts.services().stopProcesses(unspent.plus(timeout.dividedBy(2)), callers);
      rest =
          Comparators.min(
              timeout, timeout.plus(unspent).minusNanos(System.nanoTime() - startNanos));
      afterProcesses.run(); // has its own limits, and may take longer than the timeout
    } finally {
      stopParts(rest);
    }
  }

  /** Uses a daemon thread, so that a part that hangs blocks neither the caller nor the JVM. */
  private void stopParts(Duration timeout) {
    var thread =
        Thread.ofPlatform().daemon().name("stop-parts@" + options.name()).start(stops::stopAll);
    try {
      if (!thread.join(timeout)) {
        LOG.warn("{}: some parts did not stop in time", parts.system().node());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Why states may have been lost by the leave, if that is so. A database loses none. */
  public Optional<String> leaveFailure() {
    return handOverFailure().filter(_ -> !parts.hasDatabase());
  }

  private Optional<String> handOverFailure() {
    return parts.arbiter().member().flatMap(HazelcastArbiter::leaveFailure);
  }

  private void handOverCopies() {
    var node = parts.system().node();
    if (parts.fleet().admin().memoryStatus().filter(store -> store.bytes() > 0).isPresent()) {
      parts.arbiter().member().ifPresent(HazelcastArbiter::awaitHeir);
      if (parts.arbiter().members().size() == 1
          && parts.membership().members().stream().anyMatch(it -> it.state() == MemberState.DEAD)) {
        LOG.warn("{}: no node that it reaches has a copy of its states", node);
      }
    }
    parts.arbiter().leave();
    var level = leaveFailure().isPresent() ? Level.ERROR : Level.WARN;
    handOverFailure().ifPresent(why -> LOG.atLevel(level).log("{}: {}", node, why));
  }

  private void announceLeave() {
    var majority = Majority.of(parts.system());
    var leaseGivenUp = majority.leave();
    handOverCopies();
    Duration handOver = majority.hasList() ? MajorityMachine.HAND_OVER_MAX : Duration.ZERO;
    var _ = await(leaseGivenUp, ANNOUNCE_TIMEOUT.plus(handOver));
    await(parts.services().handover().leave(), ANNOUNCE_TIMEOUT);
    // The other nodes close their links now. Reconnecting would look like a rejoin.
    parts.transport().stopLinking();
    try {
      if (!parts.membership().leave(ANNOUNCE_TIMEOUT)) {
        LOG.warn("{}: timed out announcing that this node leaves", parts.system().node());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
