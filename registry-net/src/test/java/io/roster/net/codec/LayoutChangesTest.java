package io.roster.net.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.TypeResolver;
import com.google.common.reflect.TypeToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import com.google.protobuf.Timestamp;
import io.roster.net.internal.codec.LocalCodec;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Which changes of a state's type are refused, and which still load. */
@Timeout(60)
class LayoutChangesTest {

  record Account(String owner, String city, long balance) {}

  record Inserted(String owner, String street, String city, long balance) {}

  record Removed(String city, long balance) {}

  record Swapped(String city, String owner, long balance) {}

  record Retyped(String owner, String city, double balance) {}

  record Renumbered(@Field(1) String owner, @Field(2) String city, @Field(300) long balance) {}

  record Appended(String owner, String city, long balance, List<String> tags) {}

  record Shortened(String owner) {}

  record Renamed(String holder, String town, int cents) {}

  record Reordered(@Field(9) String street, @Field(3) long balance, @Field(1) String owner) {}

  enum Status {
    OPEN,
    CLOSED
  }

  enum StatusInserted {
    OPEN,
    FROZEN,
    CLOSED
  }

  enum StatusExtended {
    ACTIVE,
    CLOSED,
    FROZEN
  }

  record Box<T>(T content) {}

  record Two<A, B>(A first, B second) {}

  record Tree<T>(List<Tree<T>> children, T value) {}

  record Chain(String name, Optional<Chain> next) {}

  record Head(String name, Optional<Tail> next) {}

  record Tail(Optional<Head> next, String name) {}

  sealed interface Event<T> {}

  record Opened<T>(T account) implements Event<T> {}

  record Closed<T>(String reason) implements Event<T> {}

  sealed interface LaterEvent {}

  record Audited(double score) implements LaterEvent {}

  @WireName("Opened")
  record Created(Renamed account) implements LaterEvent {}

  /** The names {@code firstPrice} and {@code maxDate} have the same hash. */
  record Colliding(String firstPrice, long maxDate) {}

  record FirstOfColliding(String firstPrice) {}

  record SecondOfColliding(@Field(2) long maxDate) {}

  sealed interface CollidingVariants {}

  @WireName("firstPrice")
  record Text(String value) implements CollidingVariants {}

  @WireName("maxDate")
  record Count(long value) implements CollidingVariants, OneVariant {}

  sealed interface OneVariant {}

  private static final Account ACCOUNT = new Account("ann", "Oslo", 7);
  private static final Renamed RENAMED = new Renamed("ann", "Oslo", 7);
  private static final ZonedDateTime NOON =
      LocalDate.of(2020, 1, 2).atTime(12, 0).atZone(ZoneOffset.ofHours(1));

  private final LocalCodec<CodecException> local = local(MessageTypes.standard());

  @SuppressWarnings("unchecked") // the only implementation
  static LocalCodec<CodecException> local(MessageTypes types) {
    return types.unwrap(LocalCodec.class);
  }

  private static Type of(Class<?> raw, Type... arguments) {
    var resolver = new TypeResolver();
    for (int i = 0; i < arguments.length; i++) {
      resolver = resolver.where(raw.getTypeParameters()[i], arguments[i]);
    }
    return resolver.resolveType(TypeToken.of(Object.class).getSubtype(raw).getType());
  }

  private static Type box(Type content) {
    return of(Box.class, content);
  }

  private static Type list(Type element) {
    return of(List.class, element);
  }

  private static Type optional(Type content) {
    return of(Optional.class, content);
  }

  /** A change of a component's type. */
  private static Arguments boxed(Type before, Object stored, Type now, Object loaded) {
    return Arguments.of(box(before), new Box<>(stored), box(now), new Box<>(loaded));
  }

  private static Arguments plain(Object stored, Object loaded) {
    return Arguments.of(stored.getClass(), stored, loaded.getClass(), loaded);
  }

  static Stream<Arguments> safeChanges() {
    var appended = new Appended("ann", "Oslo", 7, List.of());
    var timestamp = Timestamp.newBuilder().setSeconds(5).build();
    return Stream.of(
        plain(ACCOUNT, appended),
        plain(ACCOUNT, new Shortened("ann")),
        plain(ACCOUNT, RENAMED),
        plain(RENAMED, ACCOUNT),
        plain(ACCOUNT, new Reordered("", 7, "ann")),
        plain(new Reordered("x", 7, "ann"), new Account("ann", "", 7)),
        plain(Status.CLOSED, StatusExtended.CLOSED),
        plain(StatusExtended.ACTIVE, Status.OPEN),
        plain("ann", new Account("ann", "", 0)),
        plain(new Shortened("ann"), StringValue.of("ann")),
        plain(StringValue.of("ann"), new Shortened("ann")),
        plain(7, 7L),
        plain(URI.create("a:b"), "a:b"),
        plain("ann", "ann".getBytes(UTF_8)),
        plain(OptionalInt.of(7), OptionalLong.of(7)),
        plain(NOON, NOON.toOffsetDateTime()),
        plain(Instant.ofEpochSecond(5), timestamp),
        plain(new FirstOfColliding("a"), new Colliding("a", 0)),
        plain(new Colliding("a", 7), new FirstOfColliding("a")),
        plain(new Colliding("a", 7), new SecondOfColliding(7)),
        Arguments.of(CollidingVariants.class, new Count(7), OneVariant.class, new Count(7)),
        Arguments.of(OneVariant.class, new Count(7), CollidingVariants.class, new Count(7)),
        Arguments.of(
            of(Event.class, Account.class),
            new Opened<>(ACCOUNT),
            LaterEvent.class,
            new Created(RENAMED)),
        Arguments.of(
            of(Tree.class, Account.class),
            new Tree<>(List.of(new Tree<>(List.of(), ACCOUNT)), ACCOUNT),
            of(Tree.class, Renamed.class),
            new Tree<>(List.of(new Tree<>(List.of(), RENAMED)), RENAMED)),
        boxed(list(Long.class), List.of(7L), of(Set.class, Long.class), Set.of(7L)),
        boxed(String.class, "a", optional(String.class), Optional.of("a")),
        boxed(Long.class, 0L, optional(Long.class), Optional.empty()),
        boxed(optional(Status.class), Optional.of(Status.OPEN), Status.class, Status.OPEN),
        boxed(Account.class, ACCOUNT, list(Appended.class), List.of(appended)),
        boxed(double[].class, new double[] {1, 2}, list(Double.class), List.of(1d, 2d)),
        boxed(float[].class, new float[] {1, 2}, list(Float.class), List.of(1f, 2f)),
        boxed(boolean[].class, new boolean[] {true}, list(Boolean.class), List.of(true)),
        boxed(byte[].class, timestamp.toByteArray(), Timestamp.class, timestamp),
        boxed(Account[].class, new Account[] {ACCOUNT}, Renamed[].class, new Renamed[] {RENAMED}),
        boxed(
            BigDecimal.class,
            new BigDecimal("0.10"),
            of(Two.class, BigInteger.class, Integer.class),
            new Two<>(BigInteger.TEN, 2)),
        boxed(
            of(Map.class, String.class, Long.class),
            Map.of("a", 7L),
            list(of(Two.class, String.class, Long.class)),
            List.of(new Two<>("a", 7L))));
  }

  @ParameterizedTest(name = "{0} to {2}")
  @MethodSource("safeChanges")
  void a_safe_change_is_accepted_and_loads(Type before, Object stored, Type now, Object loaded)
      throws CodecException {
    ByteString bytes = local.snapshot(before, stored, null, 1024, null).bytes();

    local.checkLayout(now, local.layoutOf(before));

    Object state =
        local.loadState(
            now,
            bytes,
            alias -> {
              throw new AssertionError("expected no reply handle, got: " + alias);
            });
    assertThat(Objects.deepEquals(content(state), content(loaded))).as("%s", state).isTrue();
  }

  private static Object content(Object state) {
    return state instanceof Box<?> box ? box.content() : state;
  }

  static Stream<Arguments> changedRecords() {
    return Stream.of(
        Arguments.of(
            Inserted.class, "Inserted.city: was stored with number 2, and now has number 3"),
        Arguments.of(Removed.class, "Removed.city: was stored with number 2, and now has number 1"),
        Arguments.of(Swapped.class, "Swapped.city: was stored with number 2, and now has number 1"),
        Arguments.of(
            Renumbered.class,
            "Renumbered.balance: was stored with number 3, and now has number 300"),
        Arguments.of(
            Retyped.class,
            "Retyped.balance: was stored with the type integer, and now has the type double"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("changedRecords")
  void a_moved_or_retyped_component_is_refused_with_advice(Type now, String message) {
    assertRefused(Account.class, now)
        .hasMessage(
            message
                + "; append new components, keep the old numbers with @Field, or convert the state"
                + " with withVersion and withMigration");
  }

  static Stream<UnaryOperator<Type>> containers() {
    return Stream.of(
        it -> it,
        it -> box(box(it)),
        it -> box(optional(it)),
        it -> list(list(it)),
        it -> box(of(Map.class, it, String.class)),
        it -> of(Map.class, String.class, of(Set.class, it)),
        it -> box(((Class<?>) it).arrayType()),
        it -> of(Tree.class, it),
        it -> list(of(Event.class, it)));
  }

  @ParameterizedTest(name = "container {index}")
  @MethodSource("containers")
  void a_change_is_found_at_any_depth(UnaryOperator<Type> in) throws CodecException {
    local.checkLayout(in.apply(Appended.class), local.layoutOf(in.apply(Account.class)));

    assertRefused(in.apply(Account.class), in.apply(Swapped.class))
        .hasMessageStartingWith("Swapped.city: ");
    assertRefused(in.apply(Account.class), in.apply(Retyped.class))
        .hasMessageStartingWith("Retyped.balance: ");
    assertRefused(in.apply(Status.class), in.apply(StatusInserted.class))
        .hasMessage(
            "StatusInserted.CLOSED: was stored with ordinal 1, and now has ordinal 2; append new"
                + " constants, or convert the state with withVersion and withMigration");
  }

  static Stream<Arguments> misreadTypes() {
    return Stream.of(
        Arguments.of(Boolean.class, Integer.class),
        Arguments.of(Boolean.class, Status.class),
        Arguments.of(Character.class, Integer.class),
        Arguments.of(Status.class, Integer.class),
        Arguments.of(Status.class, optional(Status.class)),
        Arguments.of(Status.class, list(Status.class)),
        Arguments.of(Status.class, Timestamp.class),
        Arguments.of(Status.class, Account.class),
        Arguments.of(Float.class, Double.class),
        Arguments.of(String.class, UUID.class),
        Arguments.of(String.class, BigInteger.class),
        Arguments.of(String.class, list(Long.class)),
        Arguments.of(String.class, Timestamp.class),
        Arguments.of(Shortened.class, String.class),
        Arguments.of(Object.class, Shortened.class),
        Arguments.of(LaterEvent.class, Shortened.class),
        Arguments.of(LocalDate.class, Date.class),
        Arguments.of(Long.class, LocalDate.class),
        Arguments.of(LocalTime.class, Long.class),
        Arguments.of(Long.class, Date.class),
        Arguments.of(Integer.class, Year.class),
        Arguments.of(String.class, Locale.class),
        Arguments.of(byte[].class, BigInteger.class),
        Arguments.of(UUID.class, byte[].class),
        Arguments.of(Timestamp.class, LocalDateTime.class),
        Arguments.of(OffsetDateTime.class, LocalDateTime.class),
        Arguments.of(of(Two.class, Integer.class, Integer.class), YearMonth.class),
        Arguments.of(LocalDateTime.class, OffsetDateTime.class),
        Arguments.of(Instant.class, Duration.class),
        Arguments.of(Instant.class, of(Two.class, Long.class, Integer.class)),
        Arguments.of(BigDecimal.class, Shortened.class),
        Arguments.of(int[].class, long[].class),
        Arguments.of(long[].class, list(Long.class)),
        Arguments.of(double[].class, Double.class),
        Arguments.of(list(double[].class), list(Double.class)),
        Arguments.of(list(String.class), String.class),
        Arguments.of(list(String.class), optional(String.class)),
        Arguments.of(list(String.class), String[].class),
        Arguments.of(list(String.class), of(Map.class, String.class, String.class)),
        Arguments.of(
            of(Map.class, String.class, Long.class), of(Map.class, String.class, Boolean.class)));
  }

  @ParameterizedTest(name = "{0} to {1}")
  @MethodSource("misreadTypes")
  void another_type_under_the_same_number_is_refused(Type before, Type now) {
    assertRefused(box(before), box(now)).hasMessageMatching("(Box.content|Shortened.owner): .*");
  }

  @Test
  void a_recursive_record_is_compared_with_every_record_that_replaces_it() {
    assertRefused(Chain.class, Head.class).hasMessageStartingWith("Tail.next: ");
  }

  @Test
  void a_state_that_is_no_record_is_named_by_its_type() {
    assertRefused(Long.class, String.class).hasMessageStartingWith("java.lang.String: ");
  }

  @Test
  void a_class_with_a_codec_is_compared_by_its_form() throws CodecException {
    Type state = list(AtomicReference.class);
    ByteString stored = withForm(Account.class).layoutOf(state);

    withForm(Appended.class).checkLayout(state, stored);

    assertThat(stored).isEqualTo(local.layoutOf(list(Account.class)));
    assertThatThrownBy(() -> withForm(Swapped.class).checkLayout(state, stored))
        .hasMessageStartingWith("Swapped.city: ");
  }

  private static <F> LocalCodec<CodecException> withForm(Class<F> form) {
    return local(
        MessageTypes.builder()
            .codec(
                "cell",
                AtomicReference.class,
                form,
                it -> form.cast(it.get()),
                AtomicReference::new)
            .build());
  }

  @Test
  void objects_and_protobuf_messages_are_not_checked() throws CodecException {
    local.checkLayout(box(LaterEvent.class), local.layoutOf(box(Object.class)));

    assertThat(local.layoutOf(Timestamp.class)).isEqualTo(local.layoutOf(StringValue.class));
  }

  @Test
  void the_colliding_names_of_this_test_collide() {
    assertThat(local.layoutOf(Colliding.class).substring(2, 4))
        .isEqualTo(local.layoutOf(Colliding.class).substring(5, 7));
  }

  private AbstractThrowableAssert<?, ?> assertRefused(Type before, Type now) {
    ByteString stored = local.layoutOf(before);
    return assertThatThrownBy(() -> local.checkLayout(now, stored))
        .isInstanceOf(CodecException.class);
  }
}
