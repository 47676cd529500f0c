package io.roster.node.fleet.internal.host.delivery;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import io.roster.node.fleet.internal.shard.ShardTraffic.DueIds;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The due ids that a {@link DueReader} has sent to this node. For a type without a working reader,
 * and after an overflow, it reads the store instead. Confined to the part.
 */
final class DueInbox {

  static final int IDS_MAX = 20_000;

  /** A reader that is silent for so many seconds has failed, or has no link. */
  private static final int SILENCE_MAX = 3;

  /** A reader must be ahead of this node's clock by the time until its next pass. */
  private static final long LEAD_MILLIS = 1_000;

  /** Reads one page of the store. */
  interface Store {
    CompletableFuture<List<Due>> due(Set<String> types, Due after, long untilMillis);
  }

  private final Store store;
  private final NavigableSet<Due> ids = new TreeSet<>(Due.ORDER);
  private final Map<String, Integer> silence = new HashMap<>();
  private boolean hasOverflowed;

  /** The store is read from the start once a second. Other passes skip what is before this. */
  private Due unread = Due.START;

  private boolean isFullPassDue;

  DueInbox(Store store) {
    this.store = store;
  }

  void add(DueIds sent, long nowMillis) {
    if (sent.areSenders() || sent.untilMillis() >= nowMillis + LEAD_MILLIS) {
      sent.types().forEach(type -> silence.put(type, 0));
    } else {
      isFullPassDue |= silence.keySet().removeAll(sent.types());
    }
    for (Due id : sent.ids()) {
      if (ids.add(id) && ids.size() > IDS_MAX) {
        ids.removeLast();
        hasOverflowed = true;
      }
    }
  }

  /** Counting calls instead of time keeps a pause of this node from looking like silence. */
  void onSecond(Predicate<String> hasReader) {
    isFullPassDue = true;
    silence.replaceAll((_, seconds) -> seconds + 1);
    silence.entrySet().removeIf(it -> it.getValue() >= SILENCE_MAX || !hasReader.test(it.getKey()));
  }

  /** Returns the types that the pass has to read from the store. */
  Set<String> beginPass(Set<String> types) {
    Set<String> unserved =
        hasOverflowed ? types : Set.copyOf(Sets.difference(types, silence.keySet()));
    if (isFullPassDue || hasOverflowed) {
      unread = Due.START;
    }
    isFullPassDue = false;
    hasOverflowed = false;
    return unserved;
  }

  /**
   * A page as the store returns it, with the sent ids. Each of those is returned as due only once.
   */
  CompletableFuture<List<Due>> take(Set<String> unserved, Due after, long untilMillis) {
    CompletableFuture<List<Due>> stored =
        unserved.isEmpty()
            ? CompletableFuture.completedFuture(List.of())
            : read(unserved, after, untilMillis);
    return stored.thenApply(
        read -> {
          List<Due> page = ids.isEmpty() ? read : merge(read, after, untilMillis);
          if (page.size() < Alarms.PAGE) {
            unread = new Due(untilMillis + 1, "");
          }
          return page;
        });
  }

  private CompletableFuture<List<Due>> read(Set<String> types, Due after, long untilMillis) {
    return store.due(types, Comparators.max(after, unread, Due.ORDER), untilMillis);
  }

  private List<Due> merge(List<Due> read, Due after, long untilMillis) {
    var all = new TreeSet<>(Due.ORDER);
    all.addAll(read);
    all.addAll(Due.page(ids.tailSet(after, false), untilMillis, Alarms.PAGE));
    List<Due> page = Due.page(all, untilMillis, Alarms.PAGE);
    page.stream().filter(id -> id.millis() <= untilMillis).forEach(ids::remove);
    return page;
  }
}
