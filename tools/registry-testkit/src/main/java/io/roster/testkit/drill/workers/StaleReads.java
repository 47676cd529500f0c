package io.roster.testkit.drill.workers;

import static java.util.stream.Collectors.groupingBy;

import io.roster.testkit.journal.Entries;
import io.roster.testkit.journal.Entries.Range;
import io.roster.testkit.journal.ReadResult;
import io.roster.testkit.journal.WriteResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Finds stale reads. A read must contain every write that was acknowledged before the read began,
 * and everything that a read had shown by then, to any client.
 */
final class StaleReads {

  record Stale(ReadResult read, String why) {}

  /** Numbers that a client has seen in a journal. */
  private record Seen(long atNanos, String writer, Entries entries) {}

  private StaleReads() {}

  static List<Stale> find(List<WriteResult> writes, List<ReadResult> reads) {
    var acknowledged =
        writes.stream()
            .filter(WriteResult::isAcknowledged)
            .collect(groupingBy(WriteResult::journal));
    var stale = new ArrayList<Stale>();
    new TreeMap<>(reads.stream().collect(groupingBy(ReadResult::journal)))
        .forEach(
            (journal, its) ->
                stale.addAll(findInJournal(acknowledged.getOrDefault(journal, List.of()), its)));
    return stale;
  }

  private static List<Stale> findInJournal(List<WriteResult> writes, List<ReadResult> reads) {
    var seen = new PriorityQueue<Seen>(Comparator.comparingLong(Seen::atNanos));
    for (var write : writes) {
      var number = Entries.of(new Range(write.number(), write.number()));
      seen.add(new Seen(write.endedNanos(), write.writer(), number));
    }
    for (var read : reads) {
      read.shown().forEach((writer, all) -> seen.add(new Seen(read.endedNanos(), writer, all)));
    }
    var required = new HashMap<String, Entries>();
    var stale = new ArrayList<Stale>();
    for (var read :
        reads.stream().sorted(Comparator.comparingLong(ReadResult::beganNanos)).toList()) {
      while (!seen.isEmpty() && seen.element().atNanos() < read.beganNanos()) {
        var earlier = seen.remove();
        required.merge(earlier.writer(), earlier.entries(), Entries::merge);
      }
      check(read, required).ifPresent(stale::add);
    }
    return stale;
  }

  private static Optional<Stale> check(ReadResult read, Map<String, Entries> required) {
    for (var writer : required.entrySet()) {
      var shown = read.shown().getOrDefault(writer.getKey(), Entries.NONE);
      long lacking = writer.getValue().size() - writer.getValue().countShared(shown);
      if (lacking > 0) {
        return Optional.of(
            new Stale(
                read,
                "%s read %s without %d of %s"
                    .formatted(read.reader(), read.journal(), lacking, writer.getKey())));
      }
    }
    return Optional.empty();
  }
}
