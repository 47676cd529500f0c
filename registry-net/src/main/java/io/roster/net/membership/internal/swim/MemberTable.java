package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.internal.SplitMix;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.StreamMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The latest entry of each member, the probe order, and a digest of the entries. Stores only the
 * differences from a {@link Base}, so that ten thousand simulated nodes fit in memory.
 */
final class MemberTable {

  private final NodeName self;
  private final RandomGenerator random;
  private final Base base;
  private final Map<NodeName, Optional<Member>> changes = new HashMap<>();

  private final Map<NodeName, Long> downSinceNanos = new LinkedHashMap<>();

  final DeadList dead = new DeadList();

  private final NameOrder order;

  /** The other members in probe order; valid up to {@code ringSize}. */
  private NodeName[] ring;

  /** Members that are down but still in the ring. */
  private final Set<NodeName> departed = new HashSet<>();

  private Consumer<NodeName> watcher = node -> {};
  private int ringSize;
  private int cursor;
  private int size;
  private int suspects;
  private long hash;

  /** Live members that many tables share. The names are sorted. */
  record Base(Map<NodeName, Member> rows, List<NodeName> names, long hash) {

    static final Base EMPTY = new Base(Map.of(), List.of(), 0);

    static Base of(Iterable<Member> members) {
      var rows = new HashMap<NodeName, Member>();
      long hash = 0;
      for (Member member : members) {
        rows.put(member.id().name(), member);
        hash ^= hashOf(member);
      }
      return new Base(Map.copyOf(rows), rows.keySet().stream().sorted().toList(), hash);
    }
  }

  MemberTable(NodeName self, Base base, RandomGenerator random) {
    this.self = self;
    this.base = base;
    this.random = random;
    this.size = base.rows().size();
    this.hash = base.hash();
    this.order = new NameOrder(base.names());
    order.add(self);
    this.ring = new NodeName[Math.max(8, size)];
    for (NodeName name : base.names()) {
      if (!name.equals(self)) {
        ring[ringSize++] = name;
      }
    }
    shuffle();
  }

  Optional<Member> get(NodeName name) {
    var change = changes.get(name);
    return change != null ? change : Optional.ofNullable(base.rows().get(name));
  }

  /** The entry of exactly this incarnation. */
  Optional<Member> get(NodeId id) {
    return get(id.name()).filter(entry -> entry.id().equals(id));
  }

  void put(Member member, long downSince) {
    var name = member.id().name();
    var old = get(name);
    old.ifPresent(entry -> account(entry, -1));
    account(member, 1);
    changes.put(name, Optional.of(member));
    order.add(name);
    if (!name.equals(self)) {
      boolean wasUp = old.isPresent() && old.get().isUp();
      if (member.isUp() && !wasUp) {
        join(name);
      } else if (!member.isUp() && wasUp) {
        depart(name);
      }
    }
    if (member.state() == MemberState.DEAD) {
      dead.add(name);
    } else {
      dead.remove(name);
    }
    if (member.isUp()) {
      downSinceNanos.remove(name);
    } else {
      downSinceNanos.put(name, downSince);
    }
    watcher.accept(name);
  }

  /** Does nothing if the member is up. */
  void forget(NodeName name) {
    var member = get(name).orElse(null);
    if (member == null || member.isUp()) {
      return;
    }
    account(member, -1);
    downSinceNanos.remove(name);
    dead.remove(name);
    order.remove(name);
    if (base.rows().containsKey(name)) {
      changes.put(name, Optional.empty());
    } else {
      changes.remove(name);
    }
    watcher.accept(name);
  }

  void watch(Consumer<NodeName> other) {
    watcher = other;
  }

  void forEach(Consumer<Member> action) {
    // Map.copyOf iterates in a different order in each JVM, which would break seeded runs.
    for (NodeName name : base.names()) {
      if (!changes.containsKey(name)) {
        action.accept(Objects.requireNonNull(base.rows().get(name)));
      }
    }
    for (var change : changes.values()) {
      change.ifPresent(action);
    }
  }

  Map<NodeName, Long> downSinceNanos() {
    return downSinceNanos;
  }

  /** Includes this node. */
  int upCount() {
    return ringSize - departed.size() + 1;
  }

  /** How many others are up and not suspected. */
  int trustedCount() {
    return upCount() - 1 - suspects;
  }

  int size() {
    return size;
  }

  StreamMessage.Digest digest() {
    return new StreamMessage.Digest(size, hash);
  }

  /** Each round covers every member once, in a new order. */
  Optional<Member> nextToProbe() {
    if (upCount() == 1) {
      return Optional.empty();
    }
    while (true) {
      if (cursor >= ringSize) {
        shuffle();
        cursor = 0;
      }
      var name = ring[cursor++];
      if (!departed.contains(name)) {
        return get(name);
      }
    }
  }

  /** The {@code nth} live member after this node in name order. */
  Optional<Member> neighbour(int nth) {
    int left = nth;
    var name = order.after(self);
    while (!name.equals(self)) {
      var member = get(name).filter(each -> each.state() == MemberState.ALIVE);
      if (member.isPresent() && --left == 0) {
        return member;
      }
      name = order.after(name);
    }
    return Optional.empty();
  }

  /** Up to {@code count} distinct random members that are up and match, excluding this node. */
  List<Member> pick(int count, Predicate<Member> filter) {
    var picked = new ArrayList<Member>(Math.min(count, ringSize));
    if (ringSize <= 4 * count) {
      var all = new ArrayList<>(Arrays.asList(ring).subList(0, ringSize));
      for (int left = all.size(); left > 0 && picked.size() < count; left--) {
        int at = random.nextInt(left);
        consider(all.get(at), filter, picked);
        all.set(at, all.get(left - 1));
      }
      return picked;
    }
    for (int tries = 6 * count; tries > 0 && picked.size() < count; tries--) {
      consider(ring[random.nextInt(ringSize)], filter, picked);
    }
    return picked;
  }

  private void consider(NodeName name, Predicate<Member> filter, List<Member> picked) {
    get(name)
        .filter(member -> member.isUp() && filter.test(member) && !picked.contains(member))
        .ifPresent(picked::add);
  }

  /** Adds (+1) or removes (-1) an entry in the digest and the counts. */
  private void account(Member member, int sign) {
    hash ^= hashOf(member);
    size += sign;
    if (member.state() == MemberState.SUSPECT) {
      suspects += sign;
    }
  }

  /** A new member gets a random position in the probe order. */
  private void join(NodeName name) {
    if (departed.remove(name)) {
      return;
    }
    if (ringSize == ring.length) {
      ring = Arrays.copyOf(ring, ring.length * 2);
    }
    int at = random.nextInt(ringSize + 1);
    ring[ringSize++] = ring[at];
    ring[at] = name;
  }

  /** Compacts the ring in batches, to keep the cost per member constant. */
  private void depart(NodeName name) {
    departed.add(name);
    if (departed.size() * 4 < ringSize) {
      return;
    }
    int kept = 0;
    int probed = 0;
    for (int i = 0; i < ringSize; i++) {
      if (!departed.contains(ring[i])) {
        probed += i < cursor ? 1 : 0;
        ring[kept++] = ring[i];
      }
    }
    Arrays.fill(ring, kept, ringSize, self);
    ringSize = kept;
    cursor = probed;
    departed.clear();
  }

  private void shuffle() {
    Collections.shuffle(Arrays.asList(ring).subList(0, ringSize), random);
  }

  private static long hashOf(Member member) {
    long mixed = 0xcbf29ce484222325L;
    var name = member.id().name().value();
    for (int i = 0; i < name.length(); i++) {
      mixed = (mixed ^ name.charAt(i)) * 0x100000001b3L;
    }
    mixed = SplitMix.mix(mixed ^ member.id().incarnation());
    mixed = SplitMix.mix(mixed + member.version());
    return SplitMix.mix(mixed + Precedence.weight(member.state()));
  }
}
