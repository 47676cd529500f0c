package io.roster.core.internal.holder;

import io.roster.core.identity.Pid;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The {@link Holder}s of a node's processes. Thread-safe.
 *
 * <p>A process gets one only when it loses a name or is killed while it runs, so that the many
 * others cost nothing. In a drill, it gets one with its first name.
 */
public final class ProcessHolders {

  /** {@code thread} is empty while none of the code runs. */
  public record Code(Supplier<String> label, Supplier<Optional<Thread>> thread) {}

  private final ZombieWatch watch;
  private final Function<Pid, Optional<Code>> living;
  private final Map<Pid, Holder> holders = new ConcurrentHashMap<>();

  /** {@code living} finds a local process that has not exited. */
  public ProcessHolders(ZombieWatch watch, Function<Pid, Optional<Code>> living) {
    this.watch = watch;
    this.living = living;
  }

  public boolean isInDrill() {
    return watch.journal != null;
  }

  public boolean has(Pid pid) {
    return holders.containsKey(pid);
  }

  /** The number of processes that have exited while their code still runs. */
  public int countKilled() {
    return (int) holders.values().stream().filter(Holder::isLost).count();
  }

  /** The code of a living process runs for this name until it exits or releases the name. */
  public void owns(Pid pid, String name, long token) {
    living.apply(pid).map(code -> holder(pid, code)).ifPresent(it -> it.own(name, token));
    // Unless it has exited in between, and has not seen the holder.
    Holder holder = holders.get(pid);
    if (holder != null && living.apply(pid).isEmpty() && holder.asZombie().isEmpty()) {
      returned(pid);
    }
  }

  /** A living process has lost the name, and is about to get an exit signal. */
  public void loses(Pid pid, String name, long token) {
    owns(pid, name, token);
    Optional.ofNullable(holders.get(pid)).ifPresent(Holder::keepNames);
  }

  /** A process has exited with this name or lock, which its code keeps if that still runs. */
  public void leaves(Pid pid, String name, long token) {
    Holder holder = holders.get(pid);
    if (holder != null) {
      holder.own(name, token);
    }
  }

  public void releases(Pid pid, String name) {
    Holder holder = holders.get(pid);
    if (holder != null) {
      holder.release(name);
    }
  }

  /** A process waits for messages, although it has got the exit signal {@code reason}. */
  public void ignores(Pid pid, String reason) {
    Holder holder = holders.get(pid);
    if (holder != null) {
      holder.err(
          "trapped the exit signal %s, went on, and had to be killed. Stop the process when it gets that signal"
              .formatted(reason));
    }
  }

  /** A process has exited while its code runs. {@code report} gets it if that does not return. */
  public void killed(Pid pid, Code code, String reason, Consumer<StaleCode> report) {
    holder(pid, code).lose(reason, Holder.GRACE, report);
    if (code.thread.get().isEmpty()) {
      returned(pid);
    }
  }

  /** A process has exited, and none of its code runs. */
  public void returned(Pid pid) {
    Holder holder = holders.remove(pid);
    if (holder != null) {
      holder.end();
    }
  }

  private Holder holder(Pid pid, Code code) {
    return holders.computeIfAbsent(
        pid, key -> new Holder(watch, HolderKind.PROCESS, code.label, code.thread));
  }
}
