package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.internal.codec.LocalCodec;
import io.roster.net.internal.codec.Snapshot;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What is stored can be loaded, and what would not be restored is refused. */
@Timeout(120)
@SuppressWarnings({"JavaUtilDate", "IdentityHashMapUsage"}) // the cases under test
class SnapshotTest {

  private static final int BYTES_MAX = 1 << 24;

  record Item(String name, List<Long> counts) {}

  record Shop(
      Map<String, Item> items,
      Set<String> tags,
      List<String> empty,
      Object extra,
      Optional<DayOfWeek> closed) {}

  record Holder(Object value) {}

  record Bag(Collection<String> values) {}

  /** Counts how often it is encoded. */
  record Probe(String text) {
    static final AtomicInteger READS = new AtomicInteger();

    @Override
    public String text() {
      READS.incrementAndGet();
      return text;
    }
  }

  record Counted(long counter, Map<String, List<Probe>> big, List<String> log) {}

  record Small(List<String> items) {
    Small {
      if (items.size() > 1) {
        throw new IllegalArgumentException("too many items");
      }
    }
  }

  record Guarded(List<String> items) {
    @Override
    public List<String> items() {
      return List.copyOf(items);
    }

    void add(String item) {
      items.add(item);
    }
  }

  record Dated(Date date) {}

  static final class Recent extends LinkedHashMap<String, String> {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
      return size() > 2;
    }
  }

  @SuppressWarnings("unchecked") // it throws no other checked exception
  private final LocalCodec<CodecException> local = MessageTypes.standard().unwrap(LocalCodec.class);

  private Snapshot store(Object state, @Nullable Snapshot previous) throws CodecException {
    return local.snapshot(state.getClass(), state, previous, BYTES_MAX, null);
  }

  private <T> T load(Class<T> type, ByteString bytes) throws CodecException {
    return type.cast(local.loadState(type, bytes, SnapshotTest::noReply));
  }

  private static ReplyTo<?> noReply(Alias alias) {
    throw new AssertionError("expected no reply handle, got: " + alias);
  }

  private Object reload(Object value) throws CodecException {
    return load(Holder.class, store(new Holder(value), null).bytes()).value();
  }

  @Test
  void a_state_without_marks_loads_with_mutable_collections_and_keeps_its_bytes() throws Exception {
    var released = // written by commit f2de1a1e
        ByteString.fromHex(
            "0a100a0374656112090a03546561100210040a0c0a03696e6b12050a03496e6b12017a120161"
                + "22170a046c697374120f0a0d0a06737472696e6712030a01782806");

    Shop shop = load(Shop.class, released);

    assertThat(shop.items().values())
        .containsExactly(new Item("Tea", List.of(1L, 2L)), new Item("Ink", List.of()));
    assertThat(shop.tags()).containsExactly("z", "a");
    assertThat(shop.closed()).contains(DayOfWeek.SUNDAY);
    assertThat(shop.items()).isInstanceOf(HashMap.class);
    assertThat(shop.tags()).isInstanceOf(HashSet.class);
    assertThat(List.of(shop.empty(), shop.extra())).hasOnlyElementsOfType(ArrayList.class);
    assertThat(store(shop, null).bytes()).isEqualTo(released);
  }

  @Test
  void the_limits_for_messages_do_not_apply_to_a_state() throws Exception {
    var colliding = new HashSet<List<Integer>>();
    IntStream.range(0, 300).forEach(i -> colliding.add(List.of(i, -31 * i)));

    assertThat(reload(colliding)).isEqualTo(colliding);
  }

  @Test
  void encoding_stops_at_the_size_limit() throws Exception {
    var endless = new Item("a", Collections.nCopies(Integer.MAX_VALUE, 1L));
    var small = new Item("a".repeat(300), List.of());
    int size = store(small, null).size();

    var refusal = catchThrowableOfType(CodecException.class, () -> store(endless, null));

    assertThat(refusal.kind()).isEqualTo(Kind.LIMIT);
    assertThat(refusal).hasMessageContaining("at most " + BYTES_MAX + " bytes");
    assertThat(local.snapshot(Item.class, small, null, size, null).size()).isEqualTo(size);
    assertThatThrownBy(() -> local.snapshot(Item.class, small, store(small, null), size - 1, null))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void the_same_immutable_state_has_the_same_snapshot() throws Exception {
    var state = new Item("a", List.of(1L));
    Snapshot first = store(state, null);

    assertThat(store(state, first)).isSameAs(first);
  }

  @Test
  void an_unchanged_immutable_part_is_not_encoded_again() throws Exception {
    var probes = IntStream.range(0, 500).mapToObj(i -> new Probe("p" + i)).toList();
    var big = Map.of("kept", probes);
    Snapshot snapshot = store(new Counted(0, big, new ArrayList<>()), null);
    var last = new Counted(2, Map.of("kept", probes, "new", List.of()), List.of("x"));
    int reads = Probe.READS.get();

    snapshot = store(new Counted(1, big, new ArrayList<>()), snapshot);
    snapshot = store(last, snapshot);

    assertThat(Probe.READS).hasValue(reads);
    assertThat(load(Counted.class, snapshot.bytes())).isEqualTo(last);
  }

  @Test
  void a_state_that_its_constructor_would_reject_is_refused() throws Exception {
    var state = new Small(new ArrayList<>(List.of("a")));
    Snapshot first = store(state, null);
    state.items().add("b");

    assertThatThrownBy(() -> store(state, first)).hasMessageContaining("too many items");
    assertThat(load(Small.class, first.bytes()).items()).containsExactly("a");
  }

  @Test
  void a_stored_form_that_cannot_be_converted_back_is_refused() {
    assertThatThrownBy(
            () ->
                local.snapshot(
                    String.class, "x", null, BYTES_MAX, form -> Integer.valueOf((String) form)))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("NumberFormatException");
  }

  @Test
  void an_accessor_that_copies_does_not_hide_a_mutable_collection() throws Exception {
    var state = new Guarded(new ArrayList<>());
    Snapshot first = store(state, null);
    state.add("a");

    Guarded loaded = load(Guarded.class, store(state, first).bytes());
    loaded.add("b");

    assertThat(loaded.items()).containsExactly("a", "b");
  }

  @Test
  @SuppressWarnings("unchecked") // the lists of this test
  void an_unmodifiable_view_still_follows_its_list() throws Exception {
    var list = new ArrayList<String>();

    var loaded = (List<List<String>>) reload(List.of(Collections.unmodifiableList(list), list));
    loaded.getLast().add("a");

    assertThat(loaded.getFirst()).containsExactly("a").isUnmodifiable();
  }

  @Test
  void a_view_of_a_map_that_is_not_stored_becomes_a_collection() throws Exception {
    var map = new HashMap<>(Map.of("a", 1));

    assertThat(reload(List.of(map.keySet(), map.values())))
        .isEqualTo(List.of(Set.of("a"), List.of(1)));
  }

  static Stream<Arguments> lossy() {
    var map = new HashMap<String, String>();
    var byLength = Comparator.comparingInt(String::length);
    return Stream.of(
        Arguments.of("comparator", new Holder(new TreeSet<>(byLength))),
        Arguments.of("comparator", new Bag(new PriorityQueue<>(byLength))),
        Arguments.of(
            "comparator", new Holder(Collections.unmodifiableSet(new TreeSet<>(byLength)))),
        Arguments.of("Recent", new Holder(new Recent())),
        Arguments.of("Recent", new Holder(Collections.synchronizedMap(new Recent()))),
        Arguments.of("IdentityHashMap", new Holder(new IdentityHashMap<>())),
        Arguments.of("Identity", new Holder(Collections.newSetFromMap(new IdentityHashMap<>()))),
        Arguments.of("ArrayBlockingQueue", new Bag(new ArrayBlockingQueue<>(1))),
        Arguments.of("capacity", new Holder(new LinkedBlockingQueue<>(1))),
        Arguments.of("keySet()", new Holder(List.of(map, map.keySet()))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("lossy")
  void behaviour_that_would_not_be_restored_is_refused(String loss, Object state) throws Exception {
    Snapshot snapshot = store(state, store(state, null));

    assertThatThrownBy(
            () -> local.checkLosses(state.getClass(), snapshot, SnapshotTest::noReply, it -> it))
        .hasMessageContaining(loss);
  }

  static Stream<Arguments> unrestorable() {
    var cycle = new ArrayList<Object>();
    cycle.add(List.of(cycle));
    return Stream.of(
        Arguments.of("ArrayBlockingQueue", new Holder(new ArrayBlockingQueue<>(1))),
        Arguments.of("null", new Holder(Collections.singletonList(null))),
        Arguments.of("surrogate", new Holder("\ud800")),
        Arguments.of("Timestamp", new Dated(new Timestamp(1))),
        Arguments.of("levels", new Holder(cycle)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unrestorable")
  void what_cannot_be_restored_is_refused_with_the_reason(String reason, Object state) {
    assertThatThrownBy(() -> store(state, null))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining(reason);
  }
}
