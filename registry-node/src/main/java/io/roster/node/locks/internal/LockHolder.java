package io.roster.node.locks.internal;

import io.roster.core.identity.Pid;
import io.roster.core.internal.holder.CheckPace;
import io.roster.core.internal.holder.Holder;
import io.roster.core.internal.holder.HolderKind;
import io.roster.core.internal.hook.Labelled;
import io.roster.core.internal.hook.SteppedOutput;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.locks.internal.LockHolders.Owned;
import io.roster.node.names.internal.conflict.LockOwners;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The process that registers a lock's name for the lock's owner. Its exit releases the lock or
 * cancels the pending registration. Thread-safe.
 */
public final class LockHolder {

  public final CheckPace checks;

  private final ProcessSystem system;
  private final LockSide side;
  private final Pid pid;
  private final String name;
  private final Object owner;
  private final CountDownLatch exited = new CountDownLatch(1);
  private volatile boolean isReleased;
  private volatile long token;
  private volatile Runnable beforeRelease = () -> {};

  // Guarded by this. An acquisition that is closed may still wait for its owner's output.
  private int unclosed;
  private int unreleased;
  private long closedInStep;

  /** The code under the lock, from the first acquisition until the last is closed. */
  private volatile @Nullable Holder code;

  private LockHolder(ProcessSystem system, LockSide side, Owned lock) {
    this.system = system;
    this.side = side;
    checks = new CheckPace(system.ticker());
    name = lock.name().value();
    owner = lock.owner();
    pid = system.spawn(new Waiting(owner));
  }

  private record Waiting(Object owner) implements ProcessBody, Labelled {
    @Override
    public void run(ProcessContext self) throws InterruptedException {
      if (owner instanceof Thread thread) {
        thread.join();
      } else {
        var _ = self.receive(Void.class);
      }
    }

    @Override
    public String label() {
      return "lock of " + owner;
    }
  }

  /** Starts a holder that exits with the owner of the lock. */
  public static LockHolder start(ProcessSystem system, LockSide side, Owned lock) {
    var holder = new LockHolder(system, side, lock);
    side.add(holder.pid);
    system.whenExited(holder.pid, holder::onExit);
    if (lock.owner() instanceof Pid process) {
      holder.tieTo(process);
    }
    return holder;
  }

  private void onExit(ExitReason reason) {
    exited.countDown();
    if (reason instanceof ExitReason.Normal) {
      endCode(); // with the thread that owned the lock
    } else {
      lose(reason.getClass().getSimpleName());
    }
  }

  private void lose(String reason) {
    Holder open = code;
    if (open != null) {
      open.lose(reason, checks);
    }
  }

  private void tieTo(Pid owner) {
    var owners = LockOwners.of(system);
    owners.add(pid, owner);
    ExitHook release =
        (_, reason) -> {
          owners.ownerExited(pid, reason);
          if (code != null) {
            endCode(); // the process is watched as a whole from now on
            ProcessRuntime.of(system).holders.leaves(owner, name, token);
          }
          release();
        };
    if (!system.onExit(owner, release)) {
      release();
    }
    system.whenExited(
        pid,
        reason -> {
          owners.remove(pid);
          system.removeOnExit(owner, release);
          if (isReleased || token == 0) {
            return;
          }
          if (reason instanceof ExitReason.QuorumLost) {
            side.end(owner);
          } else {
            signal(owner, reason);
          }
        });
  }

  public Pid pid() {
    return pid;
  }

  public boolean isAlive() {
    return !isReleased && system.isAlive(pid);
  }

  public long token() {
    return token;
  }

  /** Counts the first acquisition. */
  public synchronized void granted(long token, Runnable beforeRelease) {
    this.beforeRelease = beforeRelease;
    this.token = token;
    unclosed = 1;
    unreleased = 1;
    beginCode();
  }

  private void beginCode() {
    var runtime = ProcessRuntime.of(system);
    code =
        owner instanceof Pid process
            ? runtime
                .codeOf(process)
                .map(it -> runtime.zombies.lock(HolderKind.LOCK, name, token, it.thread()))
                .orElse(null)
            : runtime.zombies.lock(HolderKind.LOCK, name, token);
  }

  /**
   * Counts one more acquisition, unless the owner has given the lock up. A worker can enter again
   * until the end of its handler, because the release waits for that.
   */
  public boolean reenter() {
    return reenter(currentStep()); // outside this lock, because a release can hold the output's
  }

  private synchronized boolean reenter(long step) {
    if (!isAlive() || unreleased == 0 || (unclosed == 0 && closedInStep < step)) {
      return false;
    }
    if (unclosed++ == 0) {
      beginCode();
    }
    unreleased++;
    return true;
  }

  private long currentStep() {
    return system.sendsThrough().orElse(null) instanceof SteppedOutput output
        ? output.current()
        : 0;
  }

  /** Ends one acquisition. The messages that a worker sent under the lock go out first. */
  public void close() {
    boolean isHeld = isAlive();
    long step = currentStep();
    synchronized (this) {
      if (--unclosed == 0) {
        if (!isHeld || !side.isHeld()) {
          lose("it was no longer held");
        }
        endCode();
        if (isHeld) {
          ProcessRuntime.of(system).onEffect();
        }
      }
      closedInStep = Math.max(closedInStep, step);
    }
    if (isHeld) {
      SteppedOutput.Cleanup release = this::releaseOne;
      system.sendsThrough().orElse(Runnable::run).execute(release);
    }
  }

  private void endCode() {
    Holder open = code;
    code = null;
    if (open != null) {
      open.end();
    }
  }

  private void releaseOne() {
    synchronized (this) {
      if (--unreleased > 0) {
        return;
      }
    }
    release();
  }

  public boolean awaitExit(long nanos) throws InterruptedException {
    return exited.await(nanos, TimeUnit.NANOSECONDS);
  }

  public void release() {
    endCode();
    beforeRelease.run();
    isReleased = true;
    signal(pid, ExitReason.shutdown());
  }

  /** Delivers immediately, even if the caller has exited or is a worker that delays its output. */
  private void signal(Pid to, ExitReason reason) {
    var _ = SignalGateway.of(system).deliver(pid, to, new Signal.Exit(pid, reason, false));
  }
}
