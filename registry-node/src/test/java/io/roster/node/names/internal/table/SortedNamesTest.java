package io.roster.node.names.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedNamesTest {
  private static final String[] PIECES = {"a", "b", "/", "é", "日", "😀", "\uffee", "x".repeat(40)};

  private final SortedNames names = new SortedNames();
  private final TreeSet<String> expected = new TreeSet<>();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void it_has_the_order_of_strings_while_it_grows_and_shrinks(long seed) {
    var random = new Random(seed);
    for (int round = 0; round < 30; round++) {
      for (int i = 0; i < 200; i++) {
        change(random, round % 10 < 4);
      }
      String first = anyName(random);
      assertThat(ImmutableList.copyOf(names.from(first)))
          .isEqualTo(ImmutableList.copyOf(expected.tailSet(first)));
    }
    assertThat(names.from("")).isExhausted();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_reader_gets_each_name_that_stays_once_while_leaves_split_and_go(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      change(random, true);
    }
    var staying = new TreeSet<>(expected);
    var read = new ArrayList<String>();

    for (Iterator<String> reader = names.from(""); reader.hasNext(); ) {
      read.add(reader.next());
      for (int i = 0; i < 5; i++) {
        change(random, random.nextInt(3) > 0);
        staying.retainAll(expected);
      }
    }

    assertThat(staying).isNotEmpty();
    assertThat(read).isSorted().doesNotHaveDuplicates().containsAll(staying);
  }

  @Test
  void ascending_changes_keep_the_order_and_leave_a_frozen_copy_alone() {
    for (int step : new int[] {3, 1, 3, 1, 2}) {
      List<String> before = List.copyOf(expected);
      Iterator<String> frozen = names.frozen();
      for (int i = 1_000; i < 3_000; i += step) {
        String name = "name-" + i;
        if (expected.add(name)) {
          names.add(name);
        } else {
          expected.remove(name);
          names.remove(name);
        }
      }

      assertThat(ImmutableList.copyOf(frozen)).isEqualTo(before);
      assertThat(ImmutableList.copyOf(names.from(""))).isEqualTo(List.copyOf(expected));
    }
  }

  private void change(Random random, boolean isAddition) {
    String name = anyName(random);
    if (isAddition && expected.add(name)) {
      names.add(name);
    } else if (!isAddition && !expected.isEmpty()) {
      String gone = expected.ceiling(name) == null ? expected.first() : expected.ceiling(name);
      expected.remove(gone);
      names.remove(gone);
    }
  }

  private static String anyName(Random random) {
    var name = new StringBuilder();
    for (int i = random.nextInt(6); i >= 0; i--) {
      name.append(PIECES[random.nextInt(PIECES.length)]);
    }
    return name.toString();
  }
}
