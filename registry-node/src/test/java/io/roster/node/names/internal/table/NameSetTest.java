package io.roster.node.names.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NameSetTest {
  @Test
  void it_behaves_as_a_sorted_set() {
    var random = new Random(1);
    for (int names : new int[] {2, 5, 60, 300}) {
      var set = new NameSet();
      var model = new TreeSet<ProcessName>();
      for (int i = 0; i < 2_000; i++) {
        int number = random.nextInt(names);
        var name = new ProcessName(number + (number % 7 == 0 ? "я" : "x".repeat(number / 50 * 50)));
        if (random.nextBoolean()) {
          set.add(name);
          model.add(name);
        } else {
          assertThat(set.remove(name)).isEqualTo(model.remove(name));
        }
        assertThat(set.size()).isEqualTo(model.size());
        assertThat(set.stream().toList()).isEqualTo(List.copyOf(model));
      }
    }
  }
}
