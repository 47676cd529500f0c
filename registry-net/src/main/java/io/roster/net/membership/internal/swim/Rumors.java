package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.Sizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rumors to send: the newest one per name. Sends the least-sent first, then the oldest.
 *
 * <p>Accusations do not carry their age, because late receivers would then leave no time for a
 * refutation.
 */
final class Rumors {

  /** No rumor is shorter. */
  private static final int BYTES_MIN = 30;

  private static final class Entry {
    final Rumor rumor;
    final int bytes;
    int sent;
    boolean dropped;

    Entry(Rumor rumor) {
      this.rumor = rumor;
      this.bytes = Sizes.of(rumor);
    }

    NodeName name() {
      return rumor.about().name();
    }
  }

  private final Map<NodeName, Entry> byName = new HashMap<>();

  /** Indexed by the number of sends. Dropped entries are removed lazily. */
  private final List<Deque<Entry>> tiers = new ArrayList<>();

  private int queued;

  void add(Rumor rumor) {
    drop(rumor.about().name());
    if (queued > 2 * byName.size() + 64) {
      tiers.forEach(tier -> tier.removeIf(entry -> entry.dropped));
      queued = byName.size();
    }
    var entry = new Entry(rumor);
    byName.put(entry.name(), entry);
    tier(0).addLast(entry);
    queued++;
  }

  void drop(NodeName name) {
    var entry = byName.remove(name);
    if (entry != null) {
      entry.dropped = true;
    }
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  int size() {
    return byName.size();
  }

  /** Takes the rumors for one packet. A rumor is removed after {@code sendsMax} sends. */
  List<Rumor> take(int bytesMax, int sendsMax) {
    if (byName.isEmpty()) {
      return List.of();
    }
    var taken = new ArrayList<Entry>();
    int room = bytesMax;
    for (int i = 0; i < tiers.size() && room >= BYTES_MIN; i++) {
      room = take(tiers.get(i), room, taken);
    }
    var rumors = new ArrayList<Rumor>(taken.size());
    for (Entry entry : taken) {
      rumors.add(entry.rumor);
      entry.sent++;
      if (entry.sent >= sendsMax) {
        byName.remove(entry.name());
        queued--;
      } else {
        tier(entry.sent).addLast(entry);
      }
    }
    return rumors;
  }

  private int take(Deque<Entry> tier, int bytesMax, List<Entry> taken) {
    int room = bytesMax;
    var tooLong = new ArrayDeque<Entry>(0);
    while (!tier.isEmpty() && room >= BYTES_MIN) {
      var entry = tier.removeFirst();
      if (entry.dropped) {
        queued--;
      } else if (entry.bytes <= room) {
        taken.add(entry);
        room -= entry.bytes;
      } else {
        tooLong.addLast(entry);
      }
    }
    while (!tooLong.isEmpty()) {
      tier.addFirst(tooLong.removeLast());
    }
    return room;
  }

  private Deque<Entry> tier(int sent) {
    while (tiers.size() <= sent) {
      tiers.add(new ArrayDeque<>());
    }
    return tiers.get(sent);
  }
}
