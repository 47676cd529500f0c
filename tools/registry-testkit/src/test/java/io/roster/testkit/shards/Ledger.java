package io.roster.testkit.shards;

import io.roster.core.identity.ProcessName;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks what the store holds and what callers see. A state is a string with one character for each
 * entry, and a handler appends one.
 */
final class Ledger {

  /** {@code deletions} tells the lives of a worker apart. */
  record Stored(int deletions, String entries) {}

  private final boolean holdsAnswers;
  private final Map<ProcessName, Stored> stored = new HashMap<>();
  private final BitSet everStored = new BitSet();
  private final BitSet refused = new BitSet();

  Ledger(boolean holdsAnswers) {
    this.holdsAnswers = holdsAnswers;
  }

  Stored of(ProcessName worker) {
    return stored.getOrDefault(worker, new Stored(0, ""));
  }

  /** The row has this state now. */
  void onRow(ProcessName worker, Optional<String> state) {
    Stored before = of(worker);
    if (state.isEmpty()) {
      stored.put(worker, new Stored(before.deletions + 1, ""));
      return;
    }
    String entries = state.get();
    require(entries.startsWith(before.entries), "a write to continue the stored state", worker);
    for (char entry : entries.substring(before.entries.length()).toCharArray()) {
      require(!holdsAnswers || !everStored.get(entry), "an entry to be stored once", worker);
      require(!refused.get(entry), "a refused call to leave no trace", worker);
      everStored.set(entry);
    }
    stored.put(worker, new Stored(before.deletions, entries));
  }

  void onRefused(ProcessName worker, char entry) {
    require(!everStored.get(entry), "a stored call not to be refused", worker);
    refused.set(entry);
  }

  /** A worker sends a reply to a call that began when the store had {@code atCall}. */
  void onReply(ProcessName worker, Stored atCall, String seen) {
    if (!holdsAnswers) {
      return;
    }
    Stored now = of(worker);
    if (now.deletions == atCall.deletions) {
      require(now.entries.startsWith(seen), "a reply to show only what is stored", worker);
      require(seen.startsWith(atCall.entries), "a reply not to be stale", worker);
    }
  }

  boolean hasStored(char entry) {
    return everStored.get(entry);
  }

  private static void require(boolean holds, String expected, ProcessName worker) {
    if (!holds) {
      throw new AssertionError("worker " + worker + ": expected " + expected);
    }
  }
}
