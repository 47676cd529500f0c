package io.roster.node.internal;

import io.roster.core.internal.log.Loggers;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;

/** Closes resources in reverse order, and continues if one fails. Not thread-safe. */
public final class StopStack {

  private static final Logger LOG = Loggers.of(StopStack.class);

  private final Deque<Entry> entries = new ArrayDeque<>();

  private record Entry(String name, AutoCloseable resource) {}

  public <T extends AutoCloseable> T push(String name, T resource) {
    entries.push(new Entry(name, resource));
    return resource;
  }

  public void stopAll() {
    while (!entries.isEmpty()) {
      var entry = entries.pop();
      try {
        entry.resource().close();
      } catch (Exception e) {
        LOG.warn("{} did not stop cleanly", entry.name(), e);
      }
    }
  }
}
