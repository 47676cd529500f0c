package io.roster.node.fleet.internal.host.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobTurnsTest {

  /** A key is the owner's letter and the time at which the job became ready. */
  private static List<String> order(int sizeMax, String... keys) {
    var turns = new JobTurns(sizeMax);
    for (String key : keys) {
      turns.add(
          new JobTurns.Entry(key, key.substring(0, 1), Long.parseLong(key.substring(1)), false));
    }
    return Stream.generate(turns::poll)
        .takeWhile(Optional::isPresent)
        .map(it -> it.get().key())
        .toList();
  }

  @Test
  void owners_take_turns_each_with_its_oldest_job() {
    assertThat(order(9, "a3", "a1", "a2", "b5", "c7", "b4", "a1"))
        .containsExactly("a1", "b4", "c7", "a2", "b5", "a3");
  }

  @Test
  void a_full_queue_forgets_the_last_jobs_of_the_owner_with_the_most() {
    assertThat(order(4, "a1", "a2", "a3", "a4", "a5", "b6", "c7"))
        .containsExactly("a1", "b6", "c7", "a2");
  }
}
