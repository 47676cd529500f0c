package io.roster.testkit.shards;

import io.roster.node.fleet.internal.mail.DeadLetter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the handlers of one activation have done. The audit learns each fact once it is stored. */
final class StepJournal {
  private final List<Runnable> running = new ArrayList<>();
  private Queue<Runnable> accepted = new ArrayDeque<>();

  /** Null before the first step, whose dead letters come from the store. */
  private @Nullable List<UUID> letters;

  void begin() {
    running.clear();
  }

  void add(Runnable fact) {
    running.add(fact);
  }

  void accept() {
    accepted.addAll(running);
  }

  /** A step has ended with these letters. Each new one is a fact. */
  void onDeadLetters(List<DeadLetter> all, Consumer<DeadLetter> fact) {
    for (DeadLetter letter : all) {
      if (letters != null && !letters.contains(letter.id())) {
        accepted.add(() -> fact.accept(letter));
      }
    }
    letters = all.stream().map(DeadLetter::id).toList();
  }

  /** Removes the facts for a write that begins now. */
  Queue<Runnable> take() {
    Queue<Runnable> facts = accepted;
    accepted = new ArrayDeque<>();
    return facts;
  }
}
