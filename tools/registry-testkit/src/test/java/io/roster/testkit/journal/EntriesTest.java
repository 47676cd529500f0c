package io.roster.testkit.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.journal.Entries.Range;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EntriesTest {

  @Test
  void successive_numbers_are_one_range() {
    assertThat(entries(1, 2, 3)).isEqualTo(new Entries(List.of(new Range(1, 3)), 0, 0));
  }

  @Test
  void a_missing_number_is_counted_up_to_the_last_one_asked_for() {
    var entries = entries(1, 2, 5, 6);

    assertThat(entries.missing(2)).isZero();
    assertThat(entries.missing(4)).isEqualTo(2);
    assertThat(entries.missing(8)).isEqualTo(4);
  }

  @Test
  void a_number_that_comes_twice_is_counted_and_kept_once() {
    assertThat(entries(1, 2, 2)).isEqualTo(new Entries(List.of(new Range(1, 2)), 1, 0));
  }

  @Test
  void a_number_that_comes_after_a_greater_one_is_counted_and_kept() {
    assertThat(entries(1, 3, 2)).isEqualTo(new Entries(List.of(new Range(1, 3)), 0, 1));
  }

  @Test
  void a_merge_counts_common_history_once() {
    var before = entries(1, 2, 2);

    var merged = before.with(3).merge(before.with(4));

    assertThat(merged).isEqualTo(new Entries(List.of(new Range(1, 4)), 1, 0));
  }

  @Test
  void journal_contents_survive_a_round_trip() {
    var held = new WriterEntries("journal-1", "client1", entries(1, 2, 2, 7, 5));

    assertThat(
            AgentLine.parse(held.toLine(WriterEntries.VERB).toString()).map(WriterEntries::parse))
        .contains(held);
  }

  @Test
  void a_read_survives_a_round_trip() {
    var read = new ReadResult("eve", "j", 5, 6, Map.of("ada", entries(1, 2, 7), "bob", entries(1)));

    assertThat(AgentLine.parse(read.toLine().toString()).map(ReadResult::parse)).contains(read);
  }

  private static Entries entries(long... numbers) {
    return LongStream.of(numbers).boxed().reduce(Entries.NONE, Entries::with, (_, last) -> last);
  }
}
