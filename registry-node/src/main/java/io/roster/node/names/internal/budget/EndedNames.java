package io.roster.node.names.internal.budget;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import java.util.ArrayDeque;

/** The names that have most recently lost their owner, in under 2 % of the budget. Thread-safe. */
final class EndedNames {
  /** A generation holds about half of the smallest names that fit the budget. */
  private static final int BUDGET_BYTES_PER_NAME = 700;

  /** A leak tries millions of names, and must not get in by chance. */
  private static final double FALSE_MATCHES = 1e-8;

  private static final int GENERATION_MIN = 1_000;

  private final ArrayDeque<BloomFilter<CharSequence>> generations = new ArrayDeque<>();
  private long room;

  synchronized void add(String name, long budgetBytes) {
    if (room == 0) {
      if (generations.size() == 2) {
        generations.removeFirst();
      }
      room = Math.max(GENERATION_MIN, budgetBytes / BUDGET_BYTES_PER_NAME);
      generations.add(BloomFilter.create(Funnels.unencodedCharsFunnel(), room, FALSE_MATCHES));
    }
    if (generations.getLast().put(name)) {
      room--;
    }
  }

  synchronized boolean mayContain(String name) {
    return generations.stream().anyMatch(it -> it.mightContain(name));
  }
}
