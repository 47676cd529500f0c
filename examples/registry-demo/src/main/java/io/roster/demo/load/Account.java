package io.roster.demo.load;

import com.google.common.collect.Maps;
import io.roster.demo.chat.ChatLog.Tally;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Counts of posts by outcome.
 *
 * @param problems describes the first few senders whose posts are not all stored
 */
public record Account(Map<Count, Long> counts, List<String> problems) {

  static final Account EMPTY = new Account(Map.of(), List.of());

  private static final int PROBLEMS_MAX = 5;

  /** The rows of the table. */
  public enum Count {
    SENT("posts that the clients sent"),
    ACKNOWLEDGED("posts that a room confirmed"),
    STORED("posts that the rooms have at the end"),
    RETRIED("sent again after a failed call"),
    /** Only in JSON, for programs that read the key. With a database, rooms never merge. */
    MERGED("added from the other side of a split"),
    LOST("acknowledged, but not stored"),
    DUPLICATED("sent once, but handled twice"),
    OUT_OF_ORDER("stored in another order or changed");

    private final String meaning;

    Count(String meaning) {
      this.meaning = meaning;
    }

    public String meaning() {
      return meaning;
    }
  }

  /** The account of one sender. If the checksums differ, all its posts count as out of order. */
  static Account of(long sent, long retried, Tally acknowledged, Tally stored, String problem) {
    boolean differs =
        stored.posts() == acknowledged.posts() && stored.checksum() != acknowledged.checksum();
    var counts =
        Map.of(
            Count.SENT, sent,
            Count.ACKNOWLEDGED, acknowledged.posts(),
            Count.STORED, stored.posts(),
            Count.RETRIED, retried,
            Count.MERGED, stored.merged(),
            Count.LOST, Math.max(0, acknowledged.posts() - stored.posts()),
            Count.DUPLICATED, stored.duplicated(),
            Count.OUT_OF_ORDER, differs ? stored.posts() : 0);
    boolean isOk =
        acknowledged.posts() == sent
            && stored.posts() == sent
            && stored.duplicated() == 0
            && stored.merged() == 0
            && !differs;
    return new Account(counts, isOk ? List.of() : List.of(problem));
  }

  public long get(Count count) {
    return counts.getOrDefault(count, 0L);
  }

  public Account plus(Account other) {
    return new Account(
        Maps.toMap(List.of(Count.values()), count -> get(count) + other.get(count)),
        Stream.concat(problems.stream(), other.problems.stream()).limit(PROBLEMS_MAX).toList());
  }
}
