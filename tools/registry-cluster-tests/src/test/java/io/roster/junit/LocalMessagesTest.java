package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Messages that reach a worker without crossing a link. */
class LocalMessagesTest {
  private final Scripted words = new Scripted();

  @Test
  void the_call_that_starts_a_worker_is_copied() {
    try (var cluster = TestCluster.start(1, words.perId)) {
      for (int id = 0; id < 100; id++) {
        var worker = cluster.worker(words.perId, "" + id);
        var mine = new ArrayList<>(List.of("sent"));
        var _ =
            worker
                .<Boolean>call(reply -> new Scripted.Replace(mine, reply), Scripted.TIMEOUT)
                .orElseThrow();
        mine.clear();

        assertThat(words.read(worker)).containsExactly("sent");
      }
    }
  }

  @Test
  @SuppressWarnings("NullAway") // the null is the subject
  void a_message_with_null_is_refused_on_the_node_of_the_worker_too() {
    try (var cluster = TestCluster.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "1");
      var list = new ArrayList<>(Collections.nCopies(500, "word"));
      list.add(null);

      var cast = worker.cast(new Scripted.Adopt(list), Scripted.TIMEOUT);
      var call = worker.<Boolean>call(it -> new Scripted.Replace(null, it), Scripted.TIMEOUT);

      assertThat(List.of(Scripted.failureOf(cast), Scripted.failureOf(call)))
          .hasOnlyElementsOfType(CallFailure.NotEncodable.class);
      assertThat(words.read(worker)).isEmpty();
    }
  }

  record Sort(Set<String> words, ReplyTo<Integer> reply) {}

  record Sorter() implements Worker<Integer, Sort> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Sort sort, Integer state) {
      sort.reply().reply(sort.words().size());
      return Next.proceed(state);
    }
  }

  @Test
  void a_message_that_would_lose_its_comparator_is_refused_wherever_the_worker_is() {
    var type = WorkerType.perId("sorter", Sorter.class, _ -> new Sorter());
    var byLength = new TreeSet<>(Comparator.comparingInt(String::length));
    var reversed = new TreeSet<String>(Comparator.reverseOrder());
    List.of(byLength, reversed).forEach(it -> it.addAll(List.of("b", "aa")));
    try (var cluster = TestCluster.start(2, type)) {
      for (int id = 0; id < 20; id++) {
        var worker = cluster.node().worker(type, "" + id);

        var call = worker.<Integer>call(it -> new Sort(byLength, it), Scripted.TIMEOUT);

        assertThat(Scripted.failureOf(call)).isInstanceOf(CallFailure.NotEncodable.class);
        assertThat(worker.<Integer>call(it -> new Sort(reversed, it))).isEqualTo(2);
      }
    }
  }
}
