package io.roster.core.partition;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartName;
import io.roster.core.supervisor.ChildResult;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.SupervisorRef;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/** The partitions of one run of a partition supervisor. Thread-safe. */
final class Partitions implements NameRegistry {

  private final ProcessSystem system;
  private final ConcurrentHashMap<ProcessName, Pid> holders = new ConcurrentHashMap<>();
  private final int max;

  private final List<ProcessName> names;

  /** Written only under {@link #resizing}. */
  private volatile int count;

  private final ReentrantLock resizing = new ReentrantLock();

  Partitions(ProcessSystem system, int count) {
    this.system = system;
    this.max = count;
    this.names =
        IntStream.range(0, count).mapToObj(i -> new ProcessName(String.valueOf(i))).toList();
    this.count = count;
  }

  /** Empty if these are not the children of a partition supervisor. */
  static Optional<Partitions> of(List<ChildSpec> specs) {
    return specs.stream()
        .map(spec -> spec.options().name())
        .filter(StartName.InRegistry.class::isInstance)
        .map(name -> ((StartName.InRegistry) name).via().registry())
        .filter(Partitions.class::isInstance)
        .map(Partitions.class::cast)
        .findFirst();
  }

  int count() {
    return count;
  }

  Via via(int partition) {
    return new Via(this, names.get(partition));
  }

  int partitionOf(Object key) {
    int present = count;
    if (present == 0) {
      throw new IllegalStateException("expected one partition or more, got: 0");
    }
    return partitionOf(key, present);
  }

  private static int partitionOf(Object key, int present) {
    return switch (key) {
      case Byte number -> (int) Math.abs(number.longValue() % present);
      case Short number -> (int) Math.abs(number.longValue() % present);
      case Integer number -> (int) Math.abs(number.longValue() % present);
      case Long number -> (int) Math.abs(number.longValue() % present);
      case BigInteger number -> number.abs().mod(BigInteger.valueOf(present)).intValue();
      default -> Math.floorMod(spread(key.hashCode()), present);
    };
  }

  /** Spreads the adjacent hash codes of similar keys. */
  private static int spread(int hash) {
    return (hash * 0x9E3779B9) >>> 7;
  }

  ResizeResult resize(SupervisorRef supervisor, int wanted) {
    if (wanted < 0 || wanted > max) {
      throw new IllegalArgumentException("expected 0 to " + max + " partitions, got: " + wanted);
    }
    try {
      resizing.lockInterruptibly();
    } catch (InterruptedException e) {
      throw system.interrupted("waiting for another resize");
    }
    try {
      // A caller that was killed during a resize may have left unused children.
      stopUnused(supervisor);
      ResizeResult result = start(supervisor, wanted);
      if (result instanceof ResizeResult.Resized) {
        count = wanted;
      }
      stopUnused(supervisor);
      return result;
    } finally {
      resizing.unlock();
    }
  }

  private void stopUnused(SupervisorRef supervisor) {
    for (int i = max - 1; i >= count; i--) {
      supervisor.terminateChild(String.valueOf(i));
    }
  }

  private ResizeResult start(SupervisorRef supervisor, int wanted) {
    for (int i = count; i < wanted; i++) {
      ChildResult started = supervisor.restartChild(String.valueOf(i));
      if (!isSuccess(started)) {
        return new ResizeResult.NotStarted(i, started);
      }
    }
    return new ResizeResult.Resized(wanted);
  }

  /** A partition may choose not to run, as at the supervisor's start. */
  private static boolean isSuccess(ChildResult started) {
    return switch (started) {
      case ChildResult.Started unused -> true;
      case ChildResult.Ignored unused -> true;
      case ChildResult.Running unused -> true;
      case ChildResult.Restarting unused -> true;
      case ChildResult.StandingBy unused -> false;
      case ChildResult.Failed unused -> false;
      case ChildResult.AlreadyStarted unused -> false;
      case ChildResult.AlreadyPresent unused -> false;
      case ChildResult.Done unused -> false;
      case ChildResult.NotFound unused -> false;
      case ChildResult.MaxChildren unused -> false;
      case ChildResult.BadSpec unused -> false;
    };
  }

  @Override
  public Registration register(ProcessName name, Pid pid) {
    Pid holder =
        holders.compute(
            name, (key, present) -> present != null && system.isAlive(present) ? present : pid);
    if (!holder.equals(pid)) {
      return new Registration.AlreadyRegistered(name, holder);
    }
    boolean alive = system.onExit(pid, (dead, reason) -> holders.remove(name, dead));
    if (!alive) {
      holders.remove(name, pid);
      return new Registration.NotAlive(name, pid);
    }
    return new Registration.Registered(name, pid);
  }

  @Override
  public boolean unregister(ProcessName name, Pid pid) {
    return holders.remove(name, pid);
  }

  Optional<Pid> holderOf(Object key) {
    int present = count;
    return present == 0 ? Optional.empty() : whereis(partitionOf(key, present));
  }

  Optional<Pid> whereis(int partition) {
    return whereis(names.get(partition));
  }

  @Override
  public Optional<Pid> whereis(ProcessName name) {
    return Optional.ofNullable(holders.get(name));
  }
}
