package io.roster.node.names.internal.table;

import com.google.common.base.Strings;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.HybridClock;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The global names of running workers on shards. Thread-safe.
 *
 * <p>The store has already decided where such a worker runs. So its name needs no arbiter and no
 * conflict resolution: each node reports its own, and the later epoch wins. A registered process
 * goes before a worker of the same name.
 */
public final class WorkerNames {

  /** A name of one node. The serial is zero if its worker no longer runs. */
  public record Update(ProcessName name, long serial, long epoch, long sinceMicros) {}

  /** The owner of a name has changed. */
  public record Event(ProcessName name, @Nullable Pid before, @Nullable Pid now) {}

  /** One node's reports, from one complete list to the next. */
  private static final class Source {
    final NodeId node;
    volatile boolean isUp = true;
    volatile boolean isComplete;

    Source(NodeId node) {
      this.node = node;
    }
  }

  private record Entry(Source source, long serial, long epoch, long sinceMicros) {
    Pid pid() {
      return new Pid(source.node, serial);
    }

    boolean isLaterThan(Entry other) {
      return epoch == other.epoch ? serial > other.serial : epoch > other.epoch;
    }
  }

  public final LostNames lost = new LostNames();

  /** The hidden sources that may still have entries. */
  private final Set<Source> unswept = ConcurrentHashMap.newKeySet();

  private final Source own;
  private final Map<ProcessName, Entry> entries = new ConcurrentHashMap<>();

  /** The keys of {@link #entries}. A name changes here only while its entry is locked. */
  private final NavigableSet<String> sorted = new ConcurrentSkipListSet<>();

  /** The names of this node's workers, by the serials of their processes. */
  private final Map<Long, ProcessName> ownBySerial = new ConcurrentHashMap<>();

  private final Map<NodeId, List<Source>> sources = new ConcurrentHashMap<>();
  private final Queue<Event> events = new ConcurrentLinkedQueue<>();
  private volatile Runnable onEvents = () -> {};
  private volatile Predicate<ProcessName> reserved = _ -> false;

  public WorkerNames(NodeId self) {
    own = new Source(self);
  }

  public static WorkerNames of(ProcessSystem system) {
    return system.extension(WorkerNames.class, () -> new WorkerNames(system.node()));
  }

  /** Sets the test for the names that belong to a known type or a declared worker. */
  public void reserve(Predicate<ProcessName> isWorker) {
    reserved = isWorker;
  }

  /** Whether the name is that of a worker, which may be idle or not created yet. */
  public boolean isReserved(ProcessName name) {
    return reserved.test(name);
  }

  public Optional<Pid> whereis(ProcessName name) {
    Entry entry = entries.get(name);
    return entry != null && entry.source.isUp ? Optional.of(entry.pid()) : Optional.empty();
  }

  public Optional<Claim> claim(ProcessName name) {
    return Optional.ofNullable(entries.get(name))
        .filter(entry -> entry.source.isUp)
        .map(entry -> claimOf(name, entry));
  }

  /** Whether the process only refuses calls. Such a process has epoch zero. */
  public boolean isUnreachable(ProcessName name) {
    Entry entry = entries.get(name);
    return entry != null && entry.source.isUp && entry.epoch == 0;
  }

  /** Empty unless the local process runs a worker. */
  public Optional<ProcessName> nameOf(Pid local) {
    return Optional.ofNullable(ownBySerial.get(local.serial()));
  }

  public Stream<ProcessName> names() {
    return entries.keySet().stream();
  }

  /** The claims that begin with {@code prefix} and sort behind {@code after}, in order. */
  Iterator<Claim> claims(String prefix, String after) {
    return new PrefixScan(
        prefix, after, first -> sorted.tailSet(first).iterator(), it -> claim(new ProcessName(it)));
  }

  /** Whether a claim is from such a table, and not from a registration. */
  public static boolean isWorker(Claim claim) {
    return claim.id().number() < 0;
  }

  private static Claim claimOf(ProcessName name, Entry entry) {
    return new Claim(
        name,
        Math.max(1, entry.sinceMicros),
        new HybridClock(() -> entry.sinceMicros / 1_000).next(),
        entry.pid(),
        new RegistrationId(entry.source.node, -entry.serial),
        Optional.empty(),
        Map.of(Claim.FENCE, Strings.padStart(Long.toString(entry.epoch), 19, '0')));
  }

  /** What this node reports about a name now. */
  public Update report(ProcessName name) {
    Entry entry = entries.get(name);
    return entry != null && entry.source == own
        ? new Update(name, entry.serial, entry.epoch, entry.sinceMicros)
        : new Update(name, 0, 0, 0);
  }

  public void addOwn(Update update) {
    apply(own, update);
  }

  public void removeOwn(ProcessName name, Pid process) {
    removeIf(name, entry -> entry.source == own && entry.serial == process.serial());
  }

  /**
   * Takes the report of another node, in the order of sending. Until the next complete list, it
   * ignores a node that has been {@linkplain #hide hidden}.
   */
  public void onReport(NodeId node, boolean isFirst, boolean isLast, List<Update> updates) {
    if (isFirst) {
      sources.computeIfAbsent(node, _ -> new CopyOnWriteArrayList<>()).add(new Source(node));
    }
    List<Source> known = sources.get(node);
    if (known == null || known.isEmpty()) {
      return;
    }
    Source latest = known.getLast();
    updates.forEach(update -> apply(latest, update));
    if (isLast) {
      latest.isComplete = true;
      lost.forget(node);
    }
    if (isLast && known.size() > 1) {
      known.stream().filter(source -> source != latest).forEach(source -> source.isUp = false);
      known.removeIf(source -> !source.isUp);
      sweep(_ -> {});
    }
  }

  /** Whether a complete list of that node has arrived. */
  public boolean hasListOf(NodeId node) {
    return sources.getOrDefault(node, List.of()).stream().anyMatch(source -> source.isComplete);
  }

  /** Lookups no longer find the names of this node. Call {@link #sweep} afterwards. */
  public void hide(NodeId node) {
    List<Source> known = sources.remove(node);
    if (known != null) {
      unswept.addAll(known);
      known.forEach(source -> source.isUp = false);
    }
  }

  /** Releases the hidden names, and passes them to {@code released}. */
  public void sweep(Consumer<ProcessName> released) {
    List<Source> hidden = unswept.stream().filter(source -> !source.isUp).toList();
    entries.forEach(
        (name, entry) -> {
          if (!entry.source.isUp) {
            if (!hasListOf(entry.source.node)) {
              lost.add(entry.source.node, name.value());
            }
            removeIf(name, current -> !current.source.isUp);
            released.accept(name);
          }
        });
    hidden.forEach(unswept::remove);
  }

  /** Whether the span lacks a worker of a hidden node that may still hold a quorum lease. */
  public boolean doubts(NameSpan span) {
    return (!unswept.isEmpty()
            && span.anyMatch(it -> sorted.tailSet(it).iterator(), this::isHiddenHolder))
        || lost.covers(span, _ -> true, name -> whereis(new ProcessName(name)).isEmpty());
  }

  private boolean isHiddenHolder(String name) {
    Entry entry = entries.get(new ProcessName(name));
    return entry != null && !entry.source.isUp && lost.mayHold(entry.source.node);
  }

  private void apply(Source source, Update update) {
    if (update.serial == 0) {
      removeIf(update.name, entry -> entry.source.node.equals(source.node));
      return;
    }
    var next = new Entry(source, update.serial, update.epoch, update.sinceMicros);
    entries.compute(
        update.name,
        (name, before) -> {
          if (before != null && before.source.isUp && before.isLaterThan(next)) {
            return before;
          }
          if (before == null) {
            sorted.add(name.value());
          } else if (before.source == own) {
            ownBySerial.remove(before.serial);
          }
          if (source == own) {
            ownBySerial.put(next.serial, name);
          }
          events.add(new Event(name, before == null ? null : before.pid(), next.pid()));
          return next;
        });
  }

  private void removeIf(ProcessName name, Predicate<Entry> isOver) {
    entries.computeIfPresent(
        name,
        (_, before) -> {
          if (!isOver.test(before)) {
            return before;
          }
          sorted.remove(name.value());
          if (before.source == own) {
            ownBySerial.remove(before.serial);
          }
          events.add(new Event(name, before.pid(), null));
          return null;
        });
  }

  /** Sets the task that makes the names call {@link #takeEvents}. */
  public void onEvents(Runnable task) {
    onEvents = task;
  }

  /** Call it after a batch of changes. */
  public void announceEvents() {
    if (!events.isEmpty()) {
      onEvents.run();
    }
  }

  public void takeEvents(Consumer<Event> listener) {
    for (Event event = events.poll(); event != null; event = events.poll()) {
      listener.accept(event);
    }
  }
}
