package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.collection.CompactMap;
import io.roster.core.process.ExitHook;
import org.jspecify.annotations.Nullable;

/**
 * The links, monitors, names and other resources of a process. Lazily allocated, as is each map.
 * Guarded by the lock of its {@link ProcessCell}; a thread never holds two such locks.
 */
final class Relations {

  /** Shared and always empty. */
  static final Relations NONE = new Relations();

  private @Nullable CompactMap<Pid, Boolean> links;

  private @Nullable CompactMap<Ref, MonitorTarget> monitors;

  /** Maps a {@link Ref} to its {@link Watcher}, or a {@link Request} to itself. */
  private @Nullable CompactMap<Object, Object> watchers;

  private @Nullable CompactMap<ProcessName, Boolean> names;
  private @Nullable CompactMap<Alias, Boolean> aliases;
  private @Nullable CompactMap<ExitHook, Boolean> hooks;

  private @Nullable CompactMap<HeldKeys<?>, CompactMap<Object, Boolean>> held;

  /** Stored here and not in the cell because few processes have a label. */
  private @Nullable Object label;

  private @Nullable ExitOrigin origin;

  /** A monitor on this process. {@code watcher} is null if it is remote. */
  record Watcher(@Nullable ProcessCell watcher, Destination object, boolean isCall) {}

  /**
   * The target of a monitor that this process created. {@code local} is null if it is remote.
   * {@code mayLag} says that it comes from a lookup that can show a former owner.
   */
  record MonitorTarget(Destination object, @Nullable ProcessCell local, boolean mayLag) {}

  // Use the returned maps only to read and remove.

  CompactMap<Pid, Boolean> links() {
    return CompactMap.orEmpty(links);
  }

  CompactMap<Ref, MonitorTarget> monitors() {
    return CompactMap.orEmpty(monitors);
  }

  CompactMap<Object, Object> watchers() {
    return CompactMap.orEmpty(watchers);
  }

  CompactMap<ProcessName, Boolean> names() {
    return CompactMap.orEmpty(names);
  }

  CompactMap<Alias, Boolean> aliases() {
    return CompactMap.orEmpty(aliases);
  }

  CompactMap<ExitHook, Boolean> hooks() {
    return CompactMap.orEmpty(hooks);
  }

  CompactMap<HeldKeys<?>, CompactMap<Object, Boolean>> held() {
    return CompactMap.orEmpty(held);
  }

  /** Whether the process has anything that ends with it, apart from hooks and its watchers. */
  boolean hasResources() {
    return !(links().isEmpty()
        && monitors().isEmpty()
        && names().isEmpty()
        && aliases().isEmpty()
        && held().isEmpty());
  }

  @Nullable Object label() {
    return label;
  }

  void setLabel(Object label) {
    this.label = label;
  }

  boolean hasOrigin() {
    return origin != null;
  }

  ExitOrigin origin() {
    if (origin == null) {
      origin = new ExitOrigin();
    }
    return origin;
  }

  void addLink(Pid other) {
    links = CompactMap.with(links, other, true);
  }

  void addMonitor(Ref ref, MonitorTarget target) {
    monitors = CompactMap.with(monitors, ref, target);
  }

  void addWatcher(Object key, Object watcher) {
    watchers = CompactMap.with(watchers, key, watcher);
  }

  void addName(ProcessName name) {
    names = CompactMap.with(names, name, true);
  }

  void addAlias(Alias alias) {
    aliases = CompactMap.with(aliases, alias, true);
  }

  void addHook(ExitHook hook) {
    hooks = CompactMap.with(hooks, hook, true);
  }

  void addKey(HeldKeys<?> in, Object key) {
    CompactMap<Object, Boolean> present = held().get(in);
    if (present == null) {
      held = CompactMap.with(held, in, CompactMap.with(null, key, true));
    } else {
      present.put(key, true);
    }
  }

  boolean removeKey(HeldKeys<?> in, Object key) {
    var keys = CompactMap.orEmpty(held().get(in));
    boolean removed = keys.remove(key) != null;
    if (removed && keys.isEmpty()) {
      held().remove(in);
    }
    return removed;
  }
}
