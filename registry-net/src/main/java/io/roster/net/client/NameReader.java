package io.roster.net.client;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Reads the names with a prefix from the entry node. Only {@link #close} is thread-safe. */
final class NameReader implements AutoCloseable {
  final String prefix;
  private final RegistryCalls calls;
  private final Map<String, NameEntry> known = new TreeMap<>();

  /** Zero while the node has no watch. */
  private final AtomicLong watch = new AtomicLong();

  NameReader(RegistryCalls calls, String prefix) {
    this.calls = calls;
    this.prefix = prefix;
  }

  /** Starts anew, and returns the names in order. Throws if that fails. */
  List<NameEntry> snapshot() {
    RegistryCalls.retry(
        Changes.class, "list the names with the prefix \"" + prefix + "\"", this::readSnapshot);
    return entries();
  }

  List<NameEntry> entries() {
    return List.copyOf(known.values());
  }

  private RegistryReply readSnapshot() {
    close();
    known.clear();
    long id = calls.nextWatch();
    watch.set(id);
    for (boolean isFirst = true; ; isFirst = false) {
      RegistryReply reply = calls.call(new RegistryRequest.Poll(id, prefix, isFirst));
      if (!(reply instanceof Changes part)) {
        close();
        return reply;
      }
      apply(part, _ -> {}, _ -> {});
      if (part.isSynced()) {
        return part;
      }
    }
  }

  /** Waits for changes and reports them. Returns false if a new snapshot is necessary. */
  boolean readChanges(Consumer<NameEntry> onRegistered, Consumer<String> onUnregistered) {
    if (calls.call(new RegistryRequest.Poll(watch.get(), prefix, false)) instanceof Changes part) {
      apply(part, onRegistered, onUnregistered);
      return true;
    }
    return false;
  }

  private void apply(
      Changes part, Consumer<NameEntry> onRegistered, Consumer<String> onUnregistered) {
    for (String name : part.unregistered()) {
      if (known.remove(name) != null) {
        onUnregistered.accept(name);
      }
    }
    for (RegistryReply.Entry found : part.registered()) {
      var entry = new NameEntry(found.name(), found.owner(), found.metadata());
      if (!entry.equals(known.put(entry.name(), entry))) {
        onRegistered.accept(entry);
      }
    }
  }

  @Override
  public void close() {
    long id = watch.getAndSet(0);
    if (id != 0) {
      var _ = calls.send(new RegistryRequest.Unwatch(id), RegistryCalls.TIMEOUT);
    }
  }
}
