package io.roster.node.locks;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Labelled;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.quorum.internal.Leases;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The process that registers a lock's name for the lock's owner. Its exit releases the lock or
 * cancels the pending registration. Thread-safe.
 */
final class LockHolder {

  private final ProcessSystem system;
  private final Leases leases;
  private final Pid pid;
  private final AtomicInteger acquisitions = new AtomicInteger();
  private volatile boolean isReleased;
  private volatile long token;

  private LockHolder(ProcessSystem system, Pid pid) {
    this.system = system;
    this.leases = Leases.of(system);
    this.pid = pid;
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

  /** Starts a holder that exits with {@code owner}, a {@link Pid} or a {@link Thread}. */
  static LockHolder start(ProcessSystem system, Object owner) {
    var holder = new LockHolder(system, system.spawn(new Waiting(owner)));
    if (owner instanceof Pid process) {
      holder.tieTo(process);
    }
    return holder;
  }

  private void tieTo(Pid owner) {
    ExitHook release = (_, _) -> release();
    if (!system.onExit(owner, release)) {
      release();
    }
    system.whenExited(
        pid,
        reason -> {
          system.removeOnExit(owner, release);
          if (isReleased || token == 0) {
            return;
          }
          if (reason instanceof ExitReason.QuorumLost) {
            leases.end(owner);
          } else {
            signal(owner, reason);
          }
        });
  }

  Pid pid() {
    return pid;
  }

  boolean isAlive() {
    return !isReleased && system.isAlive(pid);
  }

  void granted(long token) {
    this.token = token;
  }

  /** Counts one more acquisition by the owner. */
  HeldLock acquire() {
    acquisitions.incrementAndGet();
    var closed = new AtomicBoolean();
    return new HeldLock() {
      @Override
      public long token() {
        return token;
      }

      @Override
      public String toString() {
        return "lock with token " + token;
      }

      @Override
      public boolean isHeld() {
        return !closed.get() && isAlive() && leases.isHeld();
      }

      @Override
      public void close() {
        if (!closed.getAndSet(true) && isAlive()) {
          // The messages that a worker sent under the lock go out before the release.
          system.sendsThrough().orElse(Runnable::run).execute(LockHolder.this::releaseOne);
        }
      }
    };
  }

  private void releaseOne() {
    if (acquisitions.decrementAndGet() == 0) {
      release();
    }
  }

  void release() {
    isReleased = true;
    signal(pid, ExitReason.shutdown());
  }

  /** Delivers immediately, even if the caller has exited or is a worker that delays its output. */
  private void signal(Pid to, ExitReason reason) {
    var _ = SignalGateway.of(system).deliver(pid, to, new Signal.Exit(pid, reason, false));
  }
}
