package io.roster.node.names.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefixIndexTest {
  private final PrefixIndex<String> index = new PrefixIndex<>();

  @Test
  void a_name_finds_the_values_of_all_its_prefixes_and_no_others() {
    for (String prefix : List.of("ab/cd", "", "ab/", "ab/c", "ax/", "a")) {
      var _ = index.add(prefix, prefix);
    }

    assertThat(find("ab/c")).containsExactly("", "a", "ab/", "ab/c");
  }

  @Test
  void a_repeated_removal_affects_no_other_value() {
    Runnable first = index.add("a/", "first");
    var _ = index.add("a/", "second");
    Runnable other = index.add("b/", "other");

    List.of(first, first, other, other).forEach(Runnable::run);

    assertThat(find("a/1")).containsExactly("second");
    assertThat(find("b/1")).isEmpty();
  }

  private List<String> find(String name) {
    var found = new ArrayList<String>();
    index.forEach(name, found::add);
    return found;
  }
}
