package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A comparator cannot be stored. The state is refused, unless loading rebuilds it. */
class RebuiltStateTest {

  record Add(String word, ReplyTo<List<String>> reply) {}

  record Sorting(Set<String> words) {
    Sorting {
      words = byLength(words);
    }
  }

  record Word(String text) {}

  /** Its declared types need a comparator to be loaded at all. */
  record Ranking(SortedSet<Word> set, PriorityQueue<Word> queue) {
    private static final Comparator<Word> SHORT_FIRST =
        Comparator.comparingInt(word -> word.text().length());

    Ranking {
      var sorted = new TreeSet<>(SHORT_FIRST);
      sorted.addAll(set);
      set = sorted;
      var heap = new PriorityQueue<>(SHORT_FIRST);
      heap.addAll(queue);
      queue = heap;
    }
  }

  static final class RankingWorker implements Worker<Ranking, Add> {
    @Override
    public Ranking initialState() {
      return new Ranking(
          new TreeSet<>(Ranking.SHORT_FIRST), new PriorityQueue<>(Ranking.SHORT_FIRST));
    }

    @Override
    public Next<Ranking> handle(Add add, Ranking state) {
      state.set().add(new Word(add.word()));
      state.queue().add(new Word(add.word()));
      assertThat(state.queue().peek()).isEqualTo(state.set().first());
      add.reply().reply(state.set().stream().map(Word::text).toList());
      return Next.proceed(state);
    }
  }

  record Plain(Set<String> words) {}

  record Sorted(SortedSet<String> words) {}

  static final class CopyingWorker implements Worker<Set<String>, Add> {
    @Override
    public Set<String> initialState() {
      return Set.of();
    }

    @Override
    public Next<Set<String>> handle(Add add, Set<String> words) {
      return new SetWorker().handle(add, byLength(words));
    }
  }

  static final class SortingWorker implements Worker<Sorting, Add> {
    @Override
    public Sorting initialState() {
      return new Sorting(Set.of());
    }

    @Override
    public Next<Sorting> handle(Add add, Sorting state) {
      state.words().add(add.word());
      add.reply().reply(List.copyOf(state.words()));
      return Next.proceed(state);
    }
  }

  static final class SetWorker implements Worker<Set<String>, Add> {
    @Override
    public Set<String> initialState() {
      return byLength(Set.of());
    }

    @Override
    public Next<Set<String>> handle(Add add, Set<String> words) {
      words.add(add.word());
      add.reply().reply(List.copyOf(words));
      return Next.proceed(words);
    }
  }

  private static final WorkerType<Set<String>, Add, String> SET =
      WorkerType.perId("words", SetWorker.class, _ -> new SetWorker());

  @Test
  void the_constructor_of_a_record_can_restore_a_comparator() {
    keepsItsOrder(WorkerType.perId("sorting", SortingWorker.class, _ -> new SortingWorker()));
  }

  @Test
  void a_constructor_can_restore_the_comparator_of_a_sorted_declaration() {
    keepsItsOrder(WorkerType.perId("ranking", RankingWorker.class, _ -> new RankingWorker()));
  }

  @Test
  void a_stored_form_can_restore_a_comparator() {
    keepsItsOrder(SET.withStoredForm(Plain.class, Plain::new, form -> byLength(form.words())));
  }

  @Test
  void a_comparator_that_only_the_handler_rebuilds_is_refused() {
    var type = WorkerType.perId("copying", CopyingWorker.class, _ -> new CopyingWorker());

    for (var variant : List.of(type, type.withStoredForm(Plain.class, Plain::new, Plain::words))) {
      try (var cluster = TestCluster.start(1, variant)) {
        assertThat(failureOf(add(cluster.worker(variant, "x"), "a")).toString())
            .contains("the comparator of a TreeSet cannot be restored", "constructor")
            .doesNotContain("declare it as");
      }
    }
  }

  @Test
  void a_sorted_declaration_that_loses_its_comparator_is_refused() {
    var type =
        SET.withStoredForm(Sorted.class, it -> new Sorted((SortedSet<String>) it), Sorted::words);
    try (var cluster = TestCluster.start(1, type)) {
      assertThat(failureOf(add(cluster.worker(type, "x"), "a")).toString())
          .contains("the comparator of a TreeSet cannot be restored");
    }
  }

  private static void keepsItsOrder(WorkerType<?, Add, String> type) {
    try (var cluster = TestCluster.start(1, type)) {
      var worker = cluster.worker(type, "x");
      assertThat(add(worker, "aaa").orElseThrow()).containsExactly("aaa");
      assertThat(add(worker, "bb").orElseThrow()).containsExactly("bb", "aaa");

      cluster.advance(Duration.ofMinutes(3));

      assertThat(add(worker, "z").orElseThrow()).containsExactly("z", "bb", "aaa");
    }
  }

  private static CallResult<List<String>> add(WorkerRef<Add> worker, String word) {
    return worker.call((ReplyTo<List<String>> reply) -> new Add(word, reply), TIMEOUT);
  }

  private static Set<String> byLength(Set<String> words) {
    var sorted = new TreeSet<>(Comparator.comparingInt(String::length));
    sorted.addAll(words);
    return sorted;
  }
}
