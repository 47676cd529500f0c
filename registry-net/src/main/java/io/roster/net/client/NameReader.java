package io.roster.net.client;

import com.google.common.collect.Collections2;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.AfterSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the names with a prefix from the entry node. Only {@link #close} is thread-safe. */
final class NameReader implements AutoCloseable {
  final String prefix;
  private final RegistryCalls calls;

  /** The watches that one change has reached share its entry. */
  private final Map<String, RegistryReply.Entry> known = new LinkedHashMap<>();

  /** Zero while the node has no watch. */
  private final AtomicLong watch = new AtomicLong();

  private final AfterSnapshot then;

  /** Null if the node is of an older version, which has a poll for each watch. */
  private @Nullable WatchInbox inbox;

  NameReader(RegistryCalls calls, String prefix, AfterSnapshot then) {
    this.calls = calls;
    this.prefix = prefix;
    this.then = then;
  }

  /** Starts anew, and returns the names in order. Throws if that fails. */
  List<NameEntry> snapshot() {
    RegistryCalls.retry(
        Changes.class, "list the names with the prefix \"" + prefix + "\"", this::readSnapshot);
    return entries();
  }

  List<NameEntry> entries() {
    var entries = new ArrayList<>(Collections2.transform(known.values(), NameReader::entryOf));
    entries.sort(Comparator.comparing(NameEntry::name)); // an older node sends them in any order
    return Collections.unmodifiableList(entries);
  }

  private RegistryReply readSnapshot() {
    close();
    known.clear();
    long id = calls.nextWatch();
    inbox = then == AfterSnapshot.FOLLOW ? calls.polls.open(id) : null;
    watch.set(id);
    for (boolean isFirst = true; ; isFirst = false) {
      RegistryReply reply = calls.call(new RegistryRequest.Poll(id, prefix, isFirst, then));
      if (!(reply instanceof Changes part)) {
        close();
        return reply;
      }
      apply(part, entry -> {}, name -> {});
      if (part.isSynced()) {
        onSynced(id, part.session());
        return part;
      }
    }
  }

  private void onSynced(long id, long session) {
    if (session == 0) {
      calls.polls.close(id);
      inbox = null;
    } else if (then == AfterSnapshot.FOLLOW) {
      calls.polls.follow(id, session);
    } else {
      watch.set(0);
    }
  }

  /** Waits for changes and reports them. Returns false if a new snapshot is necessary. */
  boolean readChanges(Consumer<NameEntry> onRegistered, Consumer<String> onUnregistered) {
    Optional<Changes> part = inbox == null ? poll() : inbox.take();
    part.ifPresent(changes -> apply(changes, onRegistered, onUnregistered));
    return part.isPresent();
  }

  private Optional<Changes> poll() {
    var request = new RegistryRequest.Poll(watch.get(), prefix, false, AfterSnapshot.POLL);
    return calls.call(request) instanceof Changes part ? Optional.of(part) : Optional.empty();
  }

  private void apply(
      Changes part, Consumer<NameEntry> onRegistered, Consumer<String> onUnregistered) {
    for (String name : part.unregistered()) {
      if (known.remove(name) != null) {
        onUnregistered.accept(name);
      }
    }
    for (RegistryReply.Entry found : part.registered()) {
      if (!found.equals(known.put(found.name(), found))) {
        onRegistered.accept(entryOf(found));
      }
    }
  }

  private static NameEntry entryOf(RegistryReply.Entry found) {
    return new NameEntry(found.name(), found.owner(), found.metadata());
  }

  @Override
  public void close() {
    long id = watch.getAndSet(0);
    if (id != 0) {
      calls.polls.close(id);
      var unused = calls.send(new RegistryRequest.Unwatch(id), RegistryCalls.TIMEOUT);
    }
  }
}
