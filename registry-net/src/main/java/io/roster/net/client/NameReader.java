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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the names with a prefix from the entry node. Only {@link #close} is thread-safe. */
final class NameReader implements AutoCloseable {
  final String prefix;
  private final RegistryCalls calls;

  /** The watches that one change has reached share its entry. */
  private final Map<String, RegistryReply.Entry> known = new LinkedHashMap<>();

  /** Null while the node has no watch. */
  private final AtomicReference<@Nullable WatchInbox> inbox = new AtomicReference<>();

  private final AfterSnapshot then;

  /** Whether the node is of an older version, which has a poll for each watch. */
  private boolean pollsAlone;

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
    inbox.set(then == AfterSnapshot.FOLLOW ? calls.polls.open(id) : new WatchInbox(id));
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
    if (inbox.get() == null) {
      unwatch(id); // the close may have reached the node before the first poll
    }
    pollsAlone = session == 0;
    if (pollsAlone) {
      return;
    }
    if (then == AfterSnapshot.FOLLOW) {
      calls.polls.follow(id, session);
    } else {
      inbox.set(null);
    }
  }

  /**
   * Takes the snapshot that {@code other} has just read, and shares its watch on the node. Returns
   * false if it needs a snapshot of its own.
   */
  boolean continueFrom(NameReader other) {
    Optional<WatchInbox> shared =
        Optional.ofNullable(other.pollsAlone ? null : other.inbox.get())
            .flatMap(calls.polls::share);
    if (shared.isPresent()) {
      close();
      inbox.set(shared.get());
      pollsAlone = false;
      known.keySet().retainAll(other.known.keySet());
      known.putAll(other.known);
    }
    return shared.isPresent();
  }

  /** Waits for changes and reports them. Returns false if a new snapshot is necessary. */
  boolean readChanges(Consumer<NameEntry> onRegistered, Consumer<String> onUnregistered) {
    Optional<Changes> part =
        Optional.ofNullable(inbox.get()).flatMap(it -> pollsAlone ? poll(it.watch) : it.take());
    part.ifPresent(changes -> apply(changes, onRegistered, onUnregistered));
    return part.isPresent();
  }

  private Optional<Changes> poll(long watch) {
    var request = new RegistryRequest.Poll(watch, prefix, false, AfterSnapshot.POLL);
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
    WatchInbox open = inbox.getAndSet(null);
    if (open != null && calls.polls.close(open)) {
      unwatch(open.watch);
    }
  }

  private void unwatch(long watch) {
    var unused = calls.send(new RegistryRequest.Unwatch(watch), RegistryCalls.TIMEOUT);
  }
}
