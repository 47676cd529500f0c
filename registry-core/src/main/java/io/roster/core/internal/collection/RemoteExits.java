package io.roster.core.internal.collection;

import io.roster.core.identity.Pid;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The processes of other nodes whose exit a link or monitor has reported to this node. Thread-safe.
 *
 * <p>Names and groups are replicated on other connections than signals, so they learn of an exit
 * later. Their lookups ask here, or a process that an exit has restarted would find the dead one.
 */
public final class RemoteExits {

  /** It remembers at least this many of the latest exits, in at most 6 MB. */
  static final int WORDS_MAX = 32_768;

  /** Each value has a bit for each of 64 consecutive serials, and its key has their quotient. */
  private volatile Map<Pid, Long> young = new ConcurrentHashMap<>();

  private volatile Map<Pid, Long> old = Map.of();

  public synchronized void add(Pid pid) {
    if (young.size() >= WORDS_MAX) {
      old = young; // first, because readers look at the young ones first
      young = new ConcurrentHashMap<>();
    }
    young.merge(wordOf(pid), bitOf(pid), (one, other) -> one | other);
  }

  public boolean contains(Pid pid) {
    return has(young, pid) || has(old, pid);
  }

  private static boolean has(Map<Pid, Long> words, Pid pid) {
    return !words.isEmpty() && (words.getOrDefault(wordOf(pid), 0L) & bitOf(pid)) != 0;
  }

  private static Pid wordOf(Pid pid) {
    return new Pid(pid.node(), pid.serial() / Long.SIZE);
  }

  private static long bitOf(Pid pid) {
    return 1L << (pid.serial() % Long.SIZE);
  }
}
