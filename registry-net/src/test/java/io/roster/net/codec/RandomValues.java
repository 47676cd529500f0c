package io.roster.net.codec;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.worker.ReplyCache;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates values of all supported types. The same seed gives the same values. */
// The obsolete and unusual classes are the cases under test.
@SuppressWarnings({
  "JdkObsolete",
  "JavaUtilDate",
  "ArrayRecordComponent",
  "NonApiType",
  "UnnecessaryStringBuilder"
})
final class RandomValues {

  sealed interface Event {
    record Opened(LocalDate day) implements Event {}

    record Paid(BigDecimal amount, Currency currency, List<Object> notes) implements Event {}
  }

  /** Has a component for each way to declare a collection. */
  record Declared(
      List<Object> list,
      Set<String> set,
      Map<String, Object> map,
      Collection<String> collection,
      Queue<String> queue,
      Deque<String> deque,
      NavigableSet<String> sortedSet,
      SortedMap<String, Object> sortedMap,
      SequencedMap<String, Object> sequenced,
      HashMap<String, Object> hashMap,
      EnumMap<Month, Object> byMonth,
      EnumSet<DayOfWeek> days,
      Optional<Object> maybe,
      long[] longs,
      Event[] events,
      ZoneId zone,
      OptionalInt count,
      StringBuilder text,
      ReplyCache<Object> replies) {}

  static final MessageTypes TYPES =
      MessageTypes.builder()
          .codec(
              "text",
              StringBuilder.class,
              String.class,
              StringBuilder::toString,
              StringBuilder::new)
          .register("event", Event.class)
          .register("declared", Declared.class)
          .register("saved", ReplyCache.Saved.class)
          .build();

  private static final List<String> ZONES = ZoneId.getAvailableZoneIds().stream().sorted().toList();

  private final Random random;

  /** Whether a value may occur twice, which only a state preserves. */
  private final boolean isState;

  private final List<Object> earlier = new ArrayList<>();

  RandomValues(long seed, boolean isState) {
    random = new Random(new Random(seed).nextLong());
    this.isState = isState;
  }

  Object any(int depth) {
    if (isState && !earlier.isEmpty() && random.nextInt(12) == 0) {
      return earlier.get(random.nextInt(earlier.size()));
    }
    Object value = depth <= 0 || random.nextBoolean() ? leaf() : container(depth - 1);
    earlier.add(value);
    return value;
  }

  private Object container(int depth) {
    return this.<Object>one(
        () -> list(depth),
        () -> map(depth),
        this::set,
        () -> new ArrayDeque<>(many(() -> any(depth))),
        () -> Optional.of(any(depth)),
        () -> many(() -> any(depth)).toArray(),
        () -> event(depth),
        () -> declared(depth));
  }

  Declared declared(int depth) {
    var byMonth = new EnumMap<Month, Object>(Month.class);
    many(this::month).forEach(month -> byMonth.put(month, any(depth)));
    var days = EnumSet.noneOf(DayOfWeek.class);
    days.addAll(many(() -> DayOfWeek.of(1 + random.nextInt(7))));
    return new Declared(
        list(depth),
        set(),
        map(depth),
        this.<Collection<String>>one(this::set, this::queue, () -> List.copyOf(many(this::text))),
        queue(),
        deque(),
        add(new TreeSet<>(comparator())),
        put(new TreeMap<>(comparator()), depth),
        put(new LinkedHashMap<>(16, 0.75f, random.nextBoolean()), depth),
        put(new HashMap<>(), depth),
        byMonth,
        days,
        random.nextBoolean() ? Optional.empty() : Optional.of(any(depth)),
        random.longs(size()).toArray(),
        many(() -> event(0)).toArray(Event[]::new),
        zone(),
        random.nextBoolean() ? OptionalInt.empty() : OptionalInt.of(random.nextInt(2)),
        new StringBuilder(text()),
        ReplyCache.ofSize(2).with(text(), any(depth)));
  }

  private Event event(int depth) {
    return random.nextBoolean()
        ? new Event.Opened(date())
        : new Event.Paid(decimal(), Currency.getInstance("EUR"), list(depth));
  }

  private List<Object> list(int depth) {
    List<Object> items = many(() -> any(depth));
    return one(
        () -> items,
        () -> List.copyOf(items),
        () -> items.stream().toList(),
        () -> ImmutableList.copyOf(items),
        () -> new LinkedList<>(items),
        () -> Arrays.asList(items.toArray()),
        () -> items.subList(0, items.size() / 2),
        () -> new CopyOnWriteArrayList<>(items),
        () -> new Vector<>(items),
        () -> Stream.of(new Stack<>()).peek(stack -> stack.addAll(items)).toList().getFirst(),
        () -> Collections.unmodifiableList(items),
        () -> Collections.synchronizedList(items),
        () -> Collections.nCopies(size(), text()));
  }

  private Set<String> set() {
    return one(
        () -> add(new HashSet<>()),
        () -> add(new LinkedHashSet<>()),
        () -> add(new TreeSet<>(comparator())),
        () -> add(new ConcurrentSkipListSet<>(comparator())),
        () -> add(ConcurrentHashMap.newKeySet()),
        () -> add(new CopyOnWriteArraySet<>()),
        () -> add(Collections.newSetFromMap(new TreeMap<>(comparator()))),
        () -> Set.copyOf(many(this::text)),
        () -> ImmutableSet.copyOf(many(this::text)),
        () -> ImmutableSortedSet.copyOf(String.CASE_INSENSITIVE_ORDER, many(this::text)),
        () -> Collections.unmodifiableSet(set()),
        () -> Collections.synchronizedSet(add(new TreeSet<>(comparator()))));
  }

  private Map<String, Object> map(int depth) {
    return one(
        () -> put(new HashMap<>(), depth),
        () -> put(new LinkedHashMap<>(16, 0.75f, random.nextBoolean()), depth),
        () -> put(new TreeMap<>(comparator()), depth),
        () -> put(new ConcurrentHashMap<>(), depth),
        () -> put(new ConcurrentSkipListMap<>(comparator()), depth),
        () -> Map.copyOf(put(new HashMap<>(), depth)),
        () -> ImmutableMap.copyOf(put(new LinkedHashMap<>(), depth)),
        () -> ImmutableSortedMap.copyOf(put(new HashMap<>(), depth)),
        () -> Collections.unmodifiableMap(map(depth)),
        () -> Collections.synchronizedMap(put(new LinkedHashMap<>(16, 0.75f, true), depth)));
  }

  private Queue<String> queue() {
    return one(
        this::deque,
        () -> add(new PriorityQueue<>(comparator())),
        () -> add(new ConcurrentLinkedQueue<>()),
        () -> add(new LinkedBlockingQueue<>()));
  }

  private Deque<String> deque() {
    return one(
        () -> add(new ArrayDeque<>()),
        () -> add(new LinkedList<>()),
        () -> add(new ConcurrentLinkedDeque<>()),
        () -> add(new LinkedBlockingDeque<>()));
  }

  private @Nullable Comparator<String> comparator() {
    return switch (random.nextInt(5)) {
      case 0 -> Comparator.naturalOrder();
      case 1 -> Comparator.reverseOrder();
      case 2 -> String.CASE_INSENSITIVE_ORDER;
      case 3 -> String.CASE_INSENSITIVE_ORDER.reversed();
      default -> null;
    };
  }

  Object leaf() {
    return this.<Object>one(
        this::text,
        () -> text().repeat(200),
        random::nextBoolean,
        () -> (byte) random.nextInt(),
        () -> (short) random.nextInt(),
        () -> (char) random.nextInt(),
        random::nextInt,
        random::nextLong,
        () -> Float.intBitsToFloat(random.nextInt()),
        () -> Double.longBitsToDouble(random.nextLong()),
        () -> new UUID(random.nextLong(), random.nextLong()),
        () -> new Pid(new NodeId(new NodeName("n"), 1), 1 + random.nextInt(100)),
        () -> new BigInteger(random.nextInt(3_000), random).negate(),
        this::decimal,
        () -> Instant.ofEpochSecond(random.nextInt(), random.nextInt()),
        () -> Duration.ofNanos(random.nextLong()),
        this::date,
        this::time,
        () -> LocalDateTime.of(date(), time()),
        () -> OffsetTime.of(time(), offset()),
        () -> OffsetDateTime.of(date(), time(), offset()),
        () -> ZonedDateTime.ofInstant(Instant.ofEpochSecond(random.nextInt()), zone()),
        () -> ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Paris]"), // the repeated hour
        this::zone,
        () -> Period.of(random.nextInt(), random.nextInt(), random.nextInt()),
        () -> Year.from(date()),
        () -> YearMonth.from(date()),
        () -> MonthDay.from(date()),
        () -> date().getDayOfWeek(),
        this::month,
        () -> new Date(random.nextLong()),
        () -> Currency.getInstance(random.nextBoolean() ? "JPY" : "USD"),
        () -> URI.create("urn:item:%C3%A9" + random.nextInt() + "#top"),
        () -> one(() -> Locale.ROOT, () -> Locale.CANADA_FRENCH, () -> Locale.of("x", "y", "z")),
        () -> OptionalLong.of(random.nextInt(2)),
        () -> random.nextBoolean() ? OptionalDouble.empty() : OptionalDouble.of(-0.0),
        () -> new StringBuilder(text()),
        () -> EnumSet.of(month()),
        this::array);
  }

  private Object array() {
    return this.<Object>one(
        () -> new BigInteger(random.nextInt(3_000), random).toByteArray(),
        () -> new boolean[] {random.nextBoolean(), true},
        () -> new short[] {(short) random.nextInt()},
        () -> new float[] {random.nextFloat(), -0f},
        () -> text().toCharArray(),
        () -> random.ints(size()).toArray(),
        () -> random.longs(size()).toArray(),
        () -> random.doubles(size()).toArray(),
        () -> new int[][] {random.ints(size()).toArray(), {}},
        () -> many(this::decimal).toArray(BigDecimal[]::new),
        () -> many(this::text).toArray(String[]::new));
  }

  private String text() {
    var text = new StringBuilder();
    for (int i = random.nextInt(4); i > 0; i--) {
      text.append(List.of("a", "A", "b", "B", "z", "é", "😀").get(random.nextInt(7)));
    }
    return text.toString();
  }

  private BigDecimal decimal() {
    return BigDecimal.valueOf(random.nextInt(-3, 4) * 100L, random.nextInt(-5, 30));
  }

  private LocalDate date() {
    return LocalDate.ofEpochDay(
        random.nextLong(LocalDate.MIN.toEpochDay(), LocalDate.MAX.toEpochDay()));
  }

  private LocalTime time() {
    return random.nextBoolean()
        ? LocalTime.MIDNIGHT
        : LocalTime.ofNanoOfDay(random.nextLong(LocalTime.MAX.toNanoOfDay()));
  }

  private Month month() {
    return Month.of(1 + random.nextInt(12));
  }

  private ZoneOffset offset() {
    return ZoneOffset.ofTotalSeconds(random.nextBoolean() ? 0 : random.nextInt(-64_800, 64_800));
  }

  private ZoneId zone() {
    return random.nextBoolean() ? offset() : ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
  }

  private int size() {
    return random.nextInt(10) == 0 ? 20 : random.nextInt(4);
  }

  private <T> List<T> many(Supplier<T> item) {
    var items = new ArrayList<T>();
    for (int i = size(); i > 0; i--) {
      items.add(item.get());
    }
    return items;
  }

  private <C extends Collection<String>> C add(C collection) {
    many(this::text).forEach(collection::add);
    return collection;
  }

  private <M extends Map<String, Object>> M put(M map, int depth) {
    many(this::text).forEach(key -> map.put(key, any(depth)));
    return map;
  }

  @SafeVarargs
  private <T> T one(Supplier<? extends T>... choices) {
    return choices[random.nextInt(choices.length)].get();
  }
}
