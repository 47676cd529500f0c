package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeadListTest {

  @Test
  void a_draw_has_no_duplicates_and_no_removed_members() {
    var random = new Random(1);
    var dead = new DeadList();
    var names = IntStream.range(0, 8).mapToObj(i -> new NodeName("n" + i)).toList();
    names.forEach(dead::add);

    assertThat(dead.draw(9, random)).containsExactlyInAnyOrderElementsOf(names);
    dead.remove(names.get(2));
    dead.remove(names.get(7));

    assertThat(dead.draw(3, random)).hasSize(3).doesNotHaveDuplicates();
    assertThat(dead.draw(6, random))
        .hasSize(6)
        .doesNotHaveDuplicates()
        .doesNotContain(names.get(2), names.get(7));
  }
}
