package io.roster.net.client;

import com.google.common.collect.Sets;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.AfterSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the names with a prefix from the entry node. Only {@link #close} is thread-safe. */
final class NameReader implements AutoCloseable {
  private static final int FEW_NAMES = 32;

  final String prefix;
  private final RegistryCalls calls;

  /** The last snapshot if other readers have it too. It never changes. */
  private Map<String, RegistryReply.@Nullable Entry> shared = Map.of();

  /** The other names and changes. Null stands for a shared name that is gone. */
  private Map<String, RegistryReply.@Nullable Entry> own = new HashMap<>();

  private boolean hasRead;

  /** Null while the node has no watch. */
  private final AtomicReference<@Nullable WatchInbox> inbox = new AtomicReference<>();

  private final AfterSnapshot then;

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

  /** Like {@link #snapshot}, but with a single attempt. */
  List<NameEntry> snapshotAtOnce() {
    RegistryReply reply = readSnapshot();
    if (!(reply instanceof Changes)) {
      throw RegistryCalls.failure("continue a watch", reply);
    }
    return entries();
  }

  /** Whether its watch has ended only because of a planned move. */
  boolean hasMoved() {
    WatchInbox open = inbox.get();
    return open != null && open.hasMoved();
  }

  /** A copy of the names that it has reported and not taken back. */
  Map<String, NameEntry> reported() {
    var all = new HashMap<String, NameEntry>();
    for (String name : Sets.union(shared.keySet(), own.keySet())) {
      Optional.ofNullable(known(name)).ifPresent(entry -> all.put(name, entryOf(entry)));
    }
    return all;
  }

  /** The snapshot that this reader has just read, in the node's order, which is by name. */
  List<NameEntry> entries() {
    var entries = new ArrayList<NameEntry>(own.size());
    own.values().forEach(entry -> entries.add(entryOf(Objects.requireNonNull(entry))));
    return Collections.unmodifiableList(entries);
  }

  private RegistryReply readSnapshot() {
    close();
    var names = new LinkedHashMap<String, RegistryReply.@Nullable Entry>();
    long id = calls.nextWatch();
    inbox.set(then == AfterSnapshot.FOLLOW ? calls.polls.open(id) : new WatchInbox(id));
    for (boolean isFirst = true; ; isFirst = false) {
      RegistryReply reply = calls.call(new RegistryRequest.Poll(id, prefix, isFirst, then));
      if (!(reply instanceof Changes part)) {
        close();
        return reply;
      }
      part.unregistered().forEach(names::remove);
      part.registered().forEach(entry -> names.put(entry.name(), entry));
      if (part.isSynced()) {
        shared = Map.of();
        own = names;
        hasRead = true;
        onSynced(id, part.session());
        return part;
      }
    }
  }

  /** Whether the next snapshot will probably be small. */
  boolean hadFewNames() {
    return hasRead && shared.size() + own.size() <= FEW_NAMES;
  }

  private void onSynced(long id, long session) {
    if (inbox.get() == null) {
      unwatch(id); // the close may have reached the node before the first poll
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
    Optional<WatchInbox> copy = Optional.ofNullable(other.inbox.get()).flatMap(calls.polls::share);
    if (copy.isPresent()) {
      close();
      inbox.set(copy.get());
      shared = other.shareSnapshot();
      own = new HashMap<>();
      hasRead = true;
    }
    return copy.isPresent();
  }

  private Map<String, RegistryReply.@Nullable Entry> shareSnapshot() {
    if (!own.isEmpty()) {
      shared = own;
      own = new HashMap<>();
    }
    return shared;
  }

  /** Waits for changes and reports them. Returns false if a new snapshot is necessary. */
  boolean readChanges(Consumer<NameEntry> onRegistered, Consumer<String> onUnregistered) {
    WatchInbox open = inbox.get();
    if (open == null) {
      return false;
    }
    Optional<Changes> part = open.take();
    if (part.isPresent()) {
      apply(part.get(), onRegistered, onUnregistered);
    }
    return part.isPresent();
  }

  private void apply(
      Changes part, Consumer<NameEntry> onRegistered, Consumer<String> onUnregistered) {
    for (String name : part.unregistered()) {
      if (known(name) != null) {
        var unused = shared.containsKey(name) ? own.put(name, null) : own.remove(name);
        onUnregistered.accept(name);
      }
    }
    for (RegistryReply.Entry found : part.registered()) {
      if (!found.equals(known(found.name()))) {
        own.put(found.name(), found);
        onRegistered.accept(entryOf(found));
      }
    }
  }

  private RegistryReply.@Nullable Entry known(String name) {
    return own.getOrDefault(name, shared.get(name));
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
