package io.roster.bench.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.bench.Rounds;
import io.roster.bench.load.Figures;
import io.roster.bench.load.LiveHeap;
import io.roster.bench.names.NamesRun.Filled;
import io.roster.bench.names.NamesRun.Stage;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NamesFiguresTest {

  @Test
  void a_name_is_visible_when_the_last_node_sees_it() {
    var first = new double[100];
    var second = new double[100];
    first[3] = 30;
    second[7] = 40;

    assertThat(Figures.percentile(first, 99)).isZero();
    assertThat(Figures.percentile(Figures.worst(List.of(first, second)), 99)).isEqualTo(30);
  }

  @Test
  void a_race_counts_the_winners_of_a_name_and_lasts_until_the_last_node_is_done() {
    double[] first = {1, 0, 0.25};

    assertThat(Race.of(List.of(first, new double[] {0, 1, 0.5})))
        .isEqualTo(new Race(1, Rounds.of(4)));
    assertThat(Race.of(List.of(first, new double[] {1, 1, 0.5})).owners()).isEqualTo(2);
    assertThatThrownBy(() -> Race.of(List.of(first, first))).hasMessageContaining("a winner");
  }

  @Test
  void growth_above_one_means_that_a_name_costs_more_among_many() {
    var filled = new Filled(new Stage(100, 1, 400), new Stage(1_000, 20, 500), 200, 0);

    assertThat(filled.timeGrowth()).isEqualTo(2);
    assertThat(filled.memoryGrowth()).isEqualTo(1.25);
    assertThat(filled.ownBytes()).isEqualTo(300);
  }

  @Test
  void the_shares_of_a_range_have_each_of_its_names_of_20_bytes_once() {
    var range = new NameRange("name-", 95, 106, 1);

    assertThat(IntStream.range(0, 3).mapToObj(part -> range.share(part, 3)))
        .flatMap(share -> names(NameRange.parse(share.toString())))
        .containsExactlyInAnyOrderElementsOf(names(range));
    assertThat(names(range)).hasSize(11).doesNotHaveDuplicates().allMatch(it -> it.length() == 20);
  }

  @Test
  void the_live_heap_is_that_of_the_last_marking_without_eden() throws IOException {
    String marking =
        """
        GC(3) ### PHASE Post-Marking @ 0.704
        GC(3) ###   OLD  0xfc000000-0xfc100000    1048576     %d   UNTRA        808          0
        GC(3) ###   HUMS 0xfcd00000-0xfce00000    1048576       20   CMPLT        328          3
        GC(3) ###   EDEN 0xff000000-0xff100000    1048576     5000   CMPLT        328          1
        GC(3) ###   SURV 0xff100000-0xff200000    1048576        1   CMPLT        328          1
        GC(3) ### SUMMARY  capacity: 64.00 MB
        GC(3) ### PHASE Post-Cleanup @ 0.713
        GC(3) ###   OLD  0xfc000000-0xfc100000    1048576     7000   UNTRA        808          0
        """;

    assertThat(LiveHeap.parse(marking.formatted(900) + marking.formatted(300))).isEqualTo(321);
    assertThatIOException().isThrownBy(() -> LiveHeap.parse(""));
  }

  private static List<String> names(NameRange range) {
    return IntStream.range(0, range.size()).mapToObj(i -> range.get(i).value()).toList();
  }
}
