package io.roster.core.internal.collection;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Allocates the pids of one node and maps their serials to processes. Thread-safe. */
public final class ProcessTable<P> {

  /*
   * Serials are consecutive, so processes are stored in pages and most spawns write only one slot.
   * A page is removed when all its processes have exited. Pages are small (about 350 bytes)
   * because a single process can retain one.
   */

  private static final int PAGE_BITS = 6;
  private static final int PAGE_LENGTH = 1 << PAGE_BITS;
  private static final int RECENT_PAGES = 1 << 11;

  private final NodeId node;
  private final int sizeMax;
  private final ConcurrentHashMap<Long, Page<P>> pages = new ConcurrentHashMap<>();

  /**
   * The same as {@link #pages}, in order. A spawn or an exit changes it only once for each page.
   */
  private final ConcurrentSkipListMap<Long, Page<P>> sorted = new ConcurrentSkipListMap<>();

  private final AtomicLong serials = new AtomicLong();
  private final LongAdder removed = new LongAdder();

  /** A lower bound of {@code removed}, so that most spawns need not sum it. */
  private volatile long removedSeen;

  /**
   * The newest of {@link #pages}, by the low bits of their numbers. It saves boxing and hashing.
   */
  private final AtomicReferenceArray<@Nullable Page<P>> recent =
      new AtomicReferenceArray<>(RECENT_PAGES);

  private static final class Page<P> {

    private final long number;
    private final AtomicReferenceArray<@Nullable P> slots = new AtomicReferenceArray<>(PAGE_LENGTH);
    private final AtomicInteger remaining = new AtomicInteger(PAGE_LENGTH);

    private Page(long number) {
      this.number = number;
    }

    private void forEach(Consumer<P> action) {
      for (int i = 0; i < PAGE_LENGTH; i++) {
        P process = slots.get(i);
        if (process != null) {
          action.accept(process);
        }
      }
    }
  }

  public ProcessTable(NodeId node, int sizeMax) {
    this.node = node;
    this.sizeMax = sizeMax;
    // Serial 0 is never used.
    page(0).remaining.decrementAndGet();
  }

  /** Allocates a pid, which the caller must {@link #add}. */
  public Pid nextPid() {
    if (serials.get() - removedSeen >= sizeMax) {
      removedSeen = removed.sum();
      if (serials.get() - removedSeen >= sizeMax) {
        throw new IllegalStateException(
            "process system " + node + ": already has " + sizeMax + " processes");
      }
    }
    return new Pid(node, serials.incrementAndGet());
  }

  public void add(Pid pid, P process) {
    long serial = pid.serial();
    page(serial >> PAGE_BITS).slots.set(slot(serial), process);
  }

  private Page<P> page(long number) {
    Page<P> page = recent.get(recentIndex(number));
    if (page == null || page.number != number) {
      page = pages.computeIfAbsent(number, key -> sorted.computeIfAbsent(key, Page::new));
      recent.set(recentIndex(number), page);
    }
    return page;
  }

  public void remove(Pid pid, P process) {
    long serial = pid.serial();
    Page<P> page = findPage(serial >> PAGE_BITS);
    if (page != null && page.slots.compareAndSet(slot(serial), process, null)) {
      removed.increment();
      if (page.remaining.decrementAndGet() == 0) {
        pages.remove(page.number, page);
        sorted.remove(page.number, page);
        recent.compareAndSet(recentIndex(page.number), page, null);
      }
    }
  }

  public @Nullable P get(long serial) {
    Page<P> page = findPage(serial >> PAGE_BITS);
    return page == null ? null : page.slots.get(slot(serial));
  }

  private @Nullable Page<P> findPage(long number) {
    Page<P> page = recent.get(recentIndex(number));
    return page != null && page.number == number ? page : pages.get(number);
  }

  private static int recentIndex(long number) {
    return (int) number & (RECENT_PAGES - 1);
  }

  private static int slot(long serial) {
    return (int) serial & (PAGE_LENGTH - 1);
  }

  /** An unordered snapshot that may include dead processes. */
  public List<P> all() {
    var all = new ArrayList<P>();
    forEach(all::add);
    return List.copyOf(all);
  }

  public void forEach(Consumer<P> action) {
    pages.values().forEach(page -> page.forEach(action));
  }

  /** Up to {@code limit} of the wanted processes whose serial is above {@code serial}, in order. */
  public List<P> after(long serial, int limit, Predicate<P> isWanted) {
    var found = new ArrayList<P>();
    for (Page<P> page : sorted.tailMap(serial >> PAGE_BITS).values()) {
      int first = page.number == serial >> PAGE_BITS ? slot(serial) + 1 : 0;
      for (int i = first; i < PAGE_LENGTH; i++) {
        if (found.size() == limit) {
          return found;
        }
        P process = page.slots.get(i);
        if (process != null && isWanted.test(process)) {
          found.add(process);
        }
      }
    }
    return found;
  }

  /** Includes processes that are starting or exiting. */
  public int size() {
    return (int) (serials.get() - removed.sum());
  }
}
