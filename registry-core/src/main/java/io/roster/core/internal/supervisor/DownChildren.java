package io.roster.core.internal.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartName;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The supervised children of a node that have lost their names and are not restarted, for
 * operators. Thread-safe.
 */
public final class DownChildren {

  /** Further children are only logged. */
  public static final int CHILDREN_MAX = 10_000;

  public static final String REMEDY = "a named child with standingBy() returns by itself";

  /** Nobody can delete a dynamic child that is down, and its name may never be needed again. */
  private static final long DYNAMIC_NANOS = Duration.ofDays(1).toNanos();

  private static final Logger LOG = Loggers.of("io.roster.reports");

  /** Identifies a child across its starts. */
  public record Key(Pid supervisor, boolean isDynamic, String id, StartName name) {

    /** Dynamic children often share an id. */
    String label() {
      String known =
          switch (name) {
            case StartName.Anonymous() -> id;
            case StartName.Local(var local) -> local.value();
            case StartName.InRegistry(var via) -> via.name().value();
          };
      return known.contains(id) ? known : known + " (" + id + ")";
    }
  }

  private record Exit(Pid pid, long atNanos) {}

  private final ProcessSystem system;
  private final Map<Key, Exit> down = new ConcurrentHashMap<>();

  private volatile Consumer<Pid> listener = pid -> {};

  private DownChildren(ProcessSystem system) {
    this.system = system;
  }

  public static DownChildren of(ProcessSystem system) {
    return system.extension(DownChildren.class, () -> new DownChildren(system));
  }

  /** {@code only} gets the last process of each child that is added. It must not block. */
  public void listen(Consumer<Pid> only) {
    listener = only;
  }

  public void add(Key child, Pid pid, ExitReason reason) {
    listener.accept(pid);
    if (down.size() < CHILDREN_MAX) {
      down.put(child, new Exit(pid, system.ticker().nowNanos()));
    }
    String text =
        "supervisor %s: child %s stays down after %s; %s"
            .formatted(child.supervisor, child.label(), reason, REMEDY);
    ProcessRuntime.of(system).failures.warn(LOG, "child stays down", text, null);
  }

  /** The news of a start can come after the exit of the same process. */
  public void onStarted(Key child, Pid pid) {
    down.computeIfPresent(child, (same, exit) -> exit.pid.equals(pid) ? exit : null);
  }

  public void remove(Key child) {
    down.remove(child);
  }

  /** Their names, or else their ids, in alphabetical order. */
  public List<String> labels() {
    down.entrySet().removeIf(it -> isOver(it.getKey(), it.getValue()));
    return down.keySet().stream().map(Key::label).sorted().toList();
  }

  /** A dynamic child may have been started again on any node. */
  private boolean isOver(Key child, Exit exit) {
    return !system.isAlive(child.supervisor)
        || (child.isDynamic
            && (system.ticker().nowNanos() - exit.atNanos > DYNAMIC_NANOS
                || child.name.holder(system).filter(it -> !it.equals(exit.pid)).isPresent()));
  }
}
