package io.roster.demo.chat;

import java.util.ArrayList;
import java.util.List;

/**
 * The state of a room. Applies each post once, in sequence order. It is mutable, because copying
 * the entries for each post would take quadratic time.
 */
public final class ChatLog {

  private final long moves;
  private final List<ChatEntry> entries;
  private ChatDigest digest;

  private ChatLog(List<ChatEntry> entries, long moves) {
    this.moves = moves;
    this.entries = new ArrayList<>(entries.size());
    this.digest = ChatDigest.EMPTY;
    entries.forEach(this::append);
  }

  static ChatLog empty() {
    return new ChatLog(List.of(), 0);
  }

  static ChatLog of(List<ChatEntry> entries, long moves) {
    return new ChatLog(entries, moves);
  }

  PostOutcome post(ChatEntry entry) {
    long next = entries.size() + 1L;
    if (entry.sequence() == next) {
      append(entry);
      return new PostOutcome.Applied(next);
    }
    if (entry.sequence() < 1 || entry.sequence() > next) {
      return new PostOutcome.OutOfSequence(next, entry.sequence());
    }
    return entries.get((int) entry.sequence() - 1).equals(entry)
        ? new PostOutcome.Repeated(entry.sequence())
        : new PostOutcome.Conflicting(entry.sequence());
  }

  /** Up to {@code max} entries, starting at sequence number {@code first}. */
  List<ChatEntry> read(long first, int max) {
    int from = Math.clamp(first - 1, 0, entries.size());
    int to = Math.min(entries.size(), from + Math.max(0, max));
    return List.copyOf(entries.subList(from, to));
  }

  List<ChatEntry> entries() {
    return List.copyOf(entries);
  }

  long moves() {
    return moves;
  }

  int count() {
    return entries.size();
  }

  ChatDigest digest() {
    return digest;
  }

  private void append(ChatEntry entry) {
    entries.add(entry);
    digest = digest.then(entry.user(), entry.text());
  }
}
