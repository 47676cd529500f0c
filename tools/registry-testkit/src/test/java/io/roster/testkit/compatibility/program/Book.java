package io.roster.testkit.compatibility.program;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A state with many kinds of values. All of it follows from the owner and the numbers of the
 * entries, so a reader can tell whether any part was damaged.
 */
public record Book(
    String owner, List<Entry> entries, Set<Long> numbers, Map<String, Payment> payments) {

  public record Entry(long number, Side side, Instant at, UUID id, Optional<String> note) {}

  public enum Side {
    DEBIT,
    CREDIT
  }

  public sealed interface Payment {}

  public record Cash(double amount) implements Payment {}

  public record Card(List<Integer> digits, boolean isApproved) implements Payment {}

  static Book of(String owner, List<Long> numbers) {
    var entries = new ArrayList<Entry>();
    var payments = new TreeMap<String, Payment>();
    for (long number : numbers) {
      boolean isEven = number % 2 == 0;
      entries.add(
          new Entry(
              number,
              isEven ? Side.DEBIT : Side.CREDIT,
              Instant.ofEpochSecond(number, number),
              new UUID(number, -number),
              isEven ? Optional.empty() : Optional.of("Größe " + number)));
      payments.put(
          "payment " + number,
          isEven ? new Cash(number / 4.0) : new Card(List.of(0, (int) -number), true));
    }
    return new Book(owner, entries, new HashSet<>(numbers), payments);
  }

  /** Keeps the existing values, so that a damaged one stays visible. */
  Book with(long number) {
    var added = of(owner, List.of(number));
    var next =
        new Book(owner, new ArrayList<>(entries), new HashSet<>(numbers), new TreeMap<>(payments));
    next.entries.addAll(added.entries);
    next.numbers.addAll(added.numbers);
    next.payments.putAll(added.payments);
    return next;
  }

  List<Long> numbersInOrder() {
    return entries.stream().map(Entry::number).toList();
  }
}
