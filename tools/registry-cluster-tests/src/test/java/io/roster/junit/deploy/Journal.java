package io.roster.junit.deploy;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What each version has read of the values that a version has written. Thread-safe. */
public final class Journal {

  /** Where the value was. */
  public enum Kind {
    MESSAGE,
    REPLY,
    PUBLICATION,
    STATE,
    TIMER,
    SEND,
    JOB_INPUT,
    JOB_RESULT,
    /** The reply of a worker type that only the reader's version has. */
    ADDED_TYPE
  }

  private record Key(String alias, Kind kind, int writer, int reader) {}

  private record Entry(Key key, String text) {}

  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  /** {@code text} is the value as the reader has it, or the failure of a call. */
  public void add(String alias, Kind kind, int writer, int reader, String text) {
    entries.add(new Entry(new Key(alias, kind, writer, reader), text));
  }

  List<String> find(String alias, Kind kind, int writer, int reader) {
    var key = new Key(alias, kind, writer, reader);
    return entries.stream().filter(it -> it.key().equals(key)).map(Entry::text).toList();
  }
}
