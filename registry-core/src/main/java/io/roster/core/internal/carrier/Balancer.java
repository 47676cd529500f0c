package io.roster.core.internal.carrier;

import io.roster.core.internal.carrier.ScalingRule.Check;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that checks the carriers every millisecond while any is active. It moves tasks to idle
 * carriers and adds carriers when all are busy. It ends with the carriers.
 */
final class Balancer implements Runnable {

  private static final long CHECK_NANOS = Duration.ofMillis(1).toNanos();

  private static final long PROBE_EVERY = ScalingRule.CHECK_INTERVAL.toNanos() / CHECK_NANOS;

  /** Idle checks before the thread sleeps, so that it stays awake during short gaps. */
  private static final int QUIET_CHECKS = 3;

  private final Carriers carriers;
  private final BalancingRule<Carrier> balancing = new BalancingRule<>();
  private final BlockedCarriers blocked = new BlockedCarriers();
  private final Thread thread =
      Thread.ofPlatform()
          .daemon()
          .name("roster-carriers")
          .inheritInheritableThreadLocals(false)
          .unstarted(this);
  private ScalingRule rule;
  private int checks;
  private int quiet;
  private int lastBlocked;
  private long probedNanos;
  private volatile boolean probed = true;
  private volatile boolean sleeps;

  Balancer(Carriers carriers, int min) {
    this.carriers = carriers;
    rule = ScalingRule.of(min);
  }

  void start() {
    thread.start();
  }

  void wake() {
    if (sleeps) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void run() {
    carriers.resize(rule.current());
    carriers.setSpreads(false);
    probedNanos = System.nanoTime();
    while (quiet <= QUIET_CHECKS || carriers.isHeld() || !carriers.tryStop()) {
      LockSupport.parkNanos(CHECK_NANOS);
      balance();
      if (++checks % PROBE_EVERY == 0) {
        probe();
      }
      quiet = carriers.areAllIdle() ? quiet + 1 : 0;
      if (quiet > QUIET_CHECKS && rule.isAtMinimum()) {
        sleep();
      }
    }
  }

  private void balance() {
    carriers.ensureIo();
    carriers.ensureShared();
    balancing.beginCheck(carriers.idle());
    for (Carrier carrier : carriers.carriers()) {
      int moved = balancing.toMove(carrier, carrier.turns(), carrier.waiting());
      for (int i = 0; i < moved; i++) {
        Runnable task = carrier.poll();
        if (task == null) {
          break;
        }
        carriers.executeAnywhere(task);
      }
    }
  }

  private void probe() {
    long now = System.nanoTime();
    Check check = Check.of(now - probedNanos, probed);
    boolean isCalm = check != Check.WAITING && rule.isAtMinimum();
    int count = isCalm ? 0 : blocked.count(carriers.carriers(), now);
    // Otherwise each handler of a burst would wait for two checks behind the previous one.
    carriers.setSpreads(count > lastBlocked || (count > 0 && check == Check.WAITING));
    lastBlocked = count;
    rule = rule.after(check, rule.current(), count);
    carriers.resize(rule.current());
    probedNanos = System.nanoTime();
    if (probed && carriers.idle() == 0) {
      probed = false;
      carriers.executeAnywhere(() -> probed = true);
    }
  }

  /** A carrier is counted as active before it reads `sleeps`, so no wake-up is lost. */
  private void sleep() {
    sleeps = true;
    while (carriers.areAllIdle() && carriers.isHeld()) {
      LockSupport.park(this);
    }
    sleeps = false;
    quiet = carriers.isHeld() ? 0 : quiet;
    probedNanos = System.nanoTime();
  }
}
