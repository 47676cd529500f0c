package io.roster.testkit.drill.partition;

import io.roster.core.time.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The events of a drill, timestamped by one clock that starts at zero. Thread-safe. */
public final class History {

  public record Entry(long atNanos, Event event) {}

  private final Ticker ticker;
  private final long beginNanos;
  private final List<Entry> entries = new ArrayList<>();

  public History(Ticker ticker) {
    this.ticker = ticker;
    this.beginNanos = ticker.nowNanos();
  }

  public synchronized void add(Event event) {
    entries.add(new Entry(nowNanos(), event));
  }

  public synchronized void addAt(long atNanos, Event event) {
    entries.add(new Entry(atNanos, event));
  }

  public long nowNanos() {
    return ticker.nowNanos() - beginNanos;
  }

  public synchronized List<Entry> entries() {
    return List.copyOf(entries);
  }

  /** The time of the first matching event. */
  static Optional<Long> first(List<Entry> entries, Predicate<Event> passes) {
    return entries.stream().filter(e -> passes.test(e.event())).map(Entry::atNanos).findFirst();
  }
}
