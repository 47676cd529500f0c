package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.TypeToken;
import com.google.protobuf.ByteString;
import io.roster.net.internal.codec.LocalCodec;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.net.internal.codec.Snapshot;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Old code changes a state that newer code has stored. */
@Timeout(60)
class UnknownComponentsTest {

  record Old(long count) {}

  record New(long count, String note, BigDecimal fee, List<String> tags) {}

  record Box<T>(T content) {}

  record Two<A, B>(A first, B second) {}

  record Chain<T>(T value, Optional<Chain<T>> next) {}

  sealed interface Order<T> {}

  record Draft<T>(T content) implements Order<T> {}

  record Placed<T>(T content) implements Order<T> {}

  record Cancelled<T>(String reason) implements Order<T> {}

  private static final Type OLD_LIST = new TypeToken<Box<List<Old>>>() {}.getType();
  private static final Type NEW_LIST = new TypeToken<Box<List<New>>>() {}.getType();
  private static final Type OLD_ORDER = new TypeToken<Order<Old>>() {}.getType();
  private static final Type NEW_ORDER = new TypeToken<Order<New>>() {}.getType();

  private LocalCodec<CodecException> local = LayoutChangesTest.local(MessageTypes.standard());

  private record Row(ByteString state, ByteString layout) {

    /** As release 7 has written it. */
    Row withoutGuard() {
      assertThat(layout.byteAt(layout.size() - 1)).isZero();
      return new Row(state, layout.substring(0, layout.size() - 1));
    }
  }

  private static New newer(long count) {
    return new New(count, "n".repeat(200), new BigDecimal("1.50"), List.of("a", "b"));
  }

  private static New blank(long count) {
    return new New(count, "", BigDecimal.ZERO, List.of());
  }

  private Row store(Type type, Object state) throws CodecException {
    return new Row(local.snapshot(type, state, null, 9_000, null).bytes(), local.layoutOf(type));
  }

  private Object load(Type type, Row row) throws CodecException {
    local.checkLayout(type, row.layout());
    return local.loadState(
        type,
        row.state(),
        alias -> {
          throw new AssertionError("expected no reply handle, got: " + alias);
        });
  }

  /** Loads the row as a worker does, whose handlers then return these states. */
  private Row change(Type type, Row row, Object... states) throws CodecException {
    var worker = new OldCode<Object>(type, row, false);
    for (Object state : states) {
      worker.handle(null, _ -> state);
    }
    return worker.row;
  }

  /** A worker that has loaded a row. */
  private final class OldCode<S> {
    private final Type type;
    private final boolean isCopy;
    private S state;
    private @Nullable Snapshot last;
    private Row row;

    @SuppressWarnings("unchecked")
    OldCode(Type type, Row row, boolean isCopy) throws CodecException {
      this.type = type;
      this.row = row;
      this.isCopy = isCopy;
      state = (S) load(type, row);
      last =
          local
              .findUnknown(type, row.state(), row.layout())
              .map(it -> it.decodedAs(state, isCopy))
              .orElse(null);
    }

    void handle(@Nullable Object message, UnaryOperator<S> handler) throws CodecException {
      S next = handler.apply(state);
      Snapshot basis =
          message != null && last instanceof PartlyKnown wider
              ? new PartlyKnown.Receiving(wider, List.of(message))
              : last;
      last = local.snapshot(type, next, basis, 9_000, isCopy ? it -> it : null);
      state = next;
      row =
          new Row(
              last.bytes(), last instanceof PartlyKnown it ? it.layout() : local.layoutOf(type));
    }
  }

  private static Arguments place(TypeToken<?> old, TypeToken<?> now, UnaryOperator<Object> wrap) {
    return Arguments.of(old.getType(), now.getType(), wrap);
  }

  static Stream<Arguments> fixedPlaces() {
    return Stream.of(
        place(TypeToken.of(Old.class), TypeToken.of(New.class), it -> it),
        place(
            new TypeToken<Two<Box<Old>, String>>() {},
            new TypeToken<Two<Box<New>, String>>() {},
            it -> new Two<>(new Box<>(it), "after")),
        place(
            new TypeToken<Two<List<String>, Optional<Old>>>() {},
            new TypeToken<Two<List<String>, Optional<New>>>() {},
            it -> new Two<>(List.of("before".repeat(99)), Optional.of(it))),
        place(TypeToken.of(OLD_ORDER), TypeToken.of(NEW_ORDER), Draft::new));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("fixedPlaces")
  void appended_components_outlast_changes_and_loads_by_old_code(
      Type old, Type now, UnaryOperator<Object> wrap) throws CodecException {
    Row stored = store(now, wrap.apply(newer(1)));

    Row once = change(old, stored, wrap.apply(new Old(0)), wrap.apply(new Old(2)));
    Row twice = change(old, once, wrap.apply(new Old(3)));

    assertThat(load(now, twice)).isEqualTo(wrap.apply(newer(3)));
    assertThat(twice.layout()).isEqualTo(once.layout());
    assertThat(change(old, stored, wrap.apply(new Old(1))).state()).isEqualTo(stored.state());
  }

  @Test
  void each_nested_record_keeps_its_own_components() throws CodecException {
    Type now = new TypeToken<Two<New, New>>() {}.getType();
    Row stored = store(now, new Two<>(blank(1), newer(2)));

    Row changed =
        change(
            new TypeToken<Two<Old, Old>>() {}.getType(), stored, new Two<>(new Old(3), new Old(4)));

    assertThat(load(now, changed)).isEqualTo(new Two<>(blank(3), newer(4)));
  }

  @Test
  void a_record_that_is_declared_as_object_keeps_its_components() throws CodecException {
    var newCode = LayoutChangesTest.local(MessageTypes.builder().register("m", New.class).build());
    local = newCode;
    Row stored = store(Box.class, new Box<>(newer(1)));

    local = LayoutChangesTest.local(MessageTypes.builder().register("m", Old.class).build());
    Row changed = change(Box.class, stored, new Box<>(new Old(2)));

    local = newCode;
    assertThat(load(Box.class, changed)).isEqualTo(new Box<>(newer(2)));
  }

  static Stream<Arguments> elements() {
    return Stream.of(
        place(TypeToken.of(OLD_LIST), TypeToken.of(NEW_LIST), it -> new Box<>(List.of(it))),
        place(new TypeToken<Set<Old>>() {}, new TypeToken<Set<New>>() {}, Set::of),
        place(
            new TypeToken<Map<String, Box<Old>>>() {},
            new TypeToken<Map<String, Box<New>>>() {},
            it -> Map.of("a", new Box<>(it))),
        place(TypeToken.of(Old[].class), TypeToken.of(New[].class), it -> new New[] {(New) it}),
        place(
            new TypeToken<Chain<Old>>() {},
            new TypeToken<Chain<New>>() {},
            it -> new Chain<>(it, Optional.of(new Chain<>(it, Optional.empty())))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("elements")
  void an_unknown_value_in_an_element_is_refused_unless_release_7_has_stored_it(
      Type old, Type now, UnaryOperator<Object> wrap) throws CodecException {
    Row stored = store(now, wrap.apply(newer(1)));

    assertThatThrownBy(() -> change(old, stored))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("$Old has no component number 2", "withMigration");
    assertThat(change(old, stored.withoutGuard(), load(old, stored)).state().size())
        .isLessThan(stored.state().size());
  }

  enum Status {
    OPEN,
    CLOSED
  }

  record Flagged(long count, Status status, String note, List<String> tags) {}

  @Test
  void elements_whose_unknown_components_have_no_values_are_not_refused() throws CodecException {
    Type now = new TypeToken<Box<List<Flagged>>>() {}.getType();
    Row stored = store(now, new Box<>(List.of(new Flagged(1, Status.OPEN, "", List.of()))));

    Row changed = change(OLD_LIST, stored, new Box<>(List.of(new Old(2))));

    assertThat(load(now, changed))
        .isEqualTo(new Box<>(List.of(new Flagged(2, Status.OPEN, "", List.of()))));
  }

  record Gapped(@Field(1) long count, @Field(4) List<String> tags) {}

  @Test
  void a_number_in_a_gap_is_a_removed_component_and_is_dropped() throws CodecException {
    var gapped = new Gapped(2, List.of());
    Type list = new TypeToken<Box<List<Gapped>>>() {}.getType();

    Row alone = change(Gapped.class, store(New.class, newer(1)), gapped);
    Row element =
        change(list, store(NEW_LIST, new Box<>(List.of(newer(1)))), new Box<>(List.of(gapped)));

    assertThat(load(New.class, alone)).isEqualTo(blank(2));
    assertThat(load(NEW_LIST, element)).isEqualTo(new Box<>(List.of(blank(2))));
  }

  @Test
  void unknown_components_end_with_their_record() throws CodecException {
    Row stored = store(NEW_ORDER, new Draft<>(newer(1)));

    Row changed = change(OLD_ORDER, stored, new Cancelled<>("late"), new Draft<>(new Old(2)));

    assertThat(load(NEW_ORDER, changed)).isEqualTo(new Draft<>(blank(2)));
  }

  @Test
  void a_record_with_unknown_values_cannot_move_unless_release_7_has_stored_it()
      throws CodecException {
    Row stored = store(NEW_ORDER, new Draft<>(newer(1)));
    var placed = new Placed<>(new Old(1));

    assertThatThrownBy(() -> change(OLD_ORDER, stored, placed))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("$Old was stored with a component", "moving the record");
    Row released = change(OLD_ORDER, stored.withoutGuard(), new Draft<>(new Old(2)));
    assertThat(load(OLD_ORDER, change(OLD_ORDER, released, placed))).isEqualTo(placed);
  }

  record Address(String street, long number) {
    Address next() {
      return new Address(street, number + 1);
    }
  }

  record Zipped(String street, long number, String zip) {}

  record Homes<T>(T a, T b, Optional<T> spare, List<T> former) {
    Homes(T a, T b) {
      this(a, b, Optional.empty(), List.of());
    }
  }

  private static final Type OLD_HOMES = new TypeToken<Homes<Address>>() {}.getType();
  private static final Type NEW_HOMES = new TypeToken<Homes<Zipped>>() {}.getType();
  private static final Zipped ELM = new Zipped("Elm", 1, "0150");
  private static final Zipped OAK = new Zipped("Oak", 2, "9999");

  private OldCode<Homes<Address>> homes(Zipped a, Zipped b) throws CodecException {
    return new OldCode<>(OLD_HOMES, store(NEW_HOMES, new Homes<>(a, b)), false);
  }

  @Test
  void unknown_values_follow_their_records_through_moves_and_updates() throws CodecException {
    var worker = homes(ELM, OAK);

    worker.handle(null, it -> new Homes<>(it.b(), it.a()));
    assertThat(load(NEW_HOMES, worker.row)).isEqualTo(new Homes<>(OAK, ELM));

    worker.handle(null, it -> new Homes<>(it.a().next(), it.b().next()));
    worker.handle(null, it -> new Homes<>(it.b(), it.b(), Optional.of(it.a()), List.of()));
    var elm = new Zipped("Elm", 2, "0150");
    assertThat(load(NEW_HOMES, worker.row))
        .isEqualTo(new Homes<>(elm, elm, Optional.of(new Zipped("Oak", 3, "9999")), List.of()));
  }

  @Test
  void equal_records_are_told_apart() throws CodecException {
    var twin = new Zipped("Elm", 1, "");
    var worker = homes(ELM, twin);

    worker.handle(null, it -> new Homes<>(it.b(), it.a()));

    assertThat(load(NEW_HOMES, worker.row)).isEqualTo(new Homes<>(twin, ELM));
  }

  record Relocate(List<Address> choices) {}

  @Test
  void a_record_from_the_message_or_a_list_gets_no_value_and_the_first_may_erase_none()
      throws CodecException {
    local = LayoutChangesTest.local(MessageTypes.builder().register("m", Relocate.class).build());
    var ash = new Zipped("Ash", 7, "");
    Row stored = store(NEW_HOMES, new Homes<>(ELM, OAK, Optional.empty(), List.of(ash)));
    var worker = new OldCode<Homes<Address>>(OLD_HOMES, stored, false);
    var message = new Relocate(List.of(new Address("Fir", 3)));
    Address fir = message.choices().getFirst();

    assertThatThrownBy(() -> worker.handle(message, it -> new Homes<>(fir, it.b())))
        .hasMessageContaining("could lose it");

    var again = new OldCode<Homes<Address>>(OLD_HOMES, stored, false);
    again.handle(
        message, it -> new Homes<>(fir, it.former().getFirst(), Optional.of(it.a()), List.of()));
    assertThat(load(NEW_HOMES, again.row))
        .isEqualTo(new Homes<>(new Zipped("Fir", 3, ""), ash, Optional.of(ELM), List.of()));
  }

  private static Arguments doubt(String name, UnaryOperator<Homes<Address>> handler) {
    return Arguments.of(name, handler);
  }

  static Stream<Arguments> doubts() {
    var other = new Address("Fir", 3);
    return Stream.of(
        doubt("new where one has moved away", it -> new Homes<>(it.a().next(), it.a())),
        doubt("swapped and one changed", it -> new Homes<>(it.b().next(), it.a())),
        doubt("swapped and both changed", it -> new Homes<>(it.b().next(), it.a().next())),
        doubt("into a list", it -> new Homes<>(it.b(), it.b(), it.spare(), List.of(it.a()))),
        doubt("also in a list", it -> new Homes<>(it.a(), it.b(), it.spare(), List.of(it.a()))),
        doubt(
            "changed into a list",
            it -> new Homes<>(other, it.b(), it.spare(), List.of(it.a().next()))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("doubts")
  void a_change_that_leaves_the_owner_of_a_value_in_doubt_fails(
      String name, UnaryOperator<Homes<Address>> handler) throws CodecException {
    var worker = homes(ELM, OAK);

    assertThatThrownBy(() -> worker.handle(null, handler))
        .hasMessageContainingAll("$Address was stored with a component", "another record");

    var released = new OldCode<Homes<Address>>(OLD_HOMES, worker.row.withoutGuard(), false);
    released.handle(null, handler);
    assertThat(load(NEW_HOMES, released.row)).asString().doesNotContain("0150", "9999");
  }

  record Noted(String note, Optional<String> nick, List<String> tags) {}

  record Counting(String note, Optional<String> nick, List<String> tags, long count) {}

  @Test
  void an_empty_value_that_all_records_share_causes_no_doubt() throws CodecException {
    Type now = new TypeToken<Two<Counting, Counting>>() {}.getType();
    Row stored =
        store(
            now,
            new Two<>(
                new Counting("", Optional.empty(), List.of(), 1),
                new Counting("b", Optional.of("b"), List.of("b"), 2)));
    var worker =
        new OldCode<Two<Noted, Noted>>(
            new TypeToken<Two<Noted, Noted>>() {}.getType(), stored, false);

    worker.handle(
        null,
        it ->
            new Two<>(
                new Noted("a", Optional.of("a"), List.of("a")),
                new Noted("", Optional.empty(), List.of())));
    worker.handle(
        null,
        it ->
            new Two<>(
                new Noted("", Optional.empty(), List.of()),
                new Noted("c", Optional.of("c"), List.of("c"))));

    assertThat(load(now, worker.row))
        .isEqualTo(
            new Two<>(
                new Counting("", Optional.empty(), List.of(), 1),
                new Counting("c", Optional.of("c"), List.of("c"), 2)));
  }

  @Test
  void numbers_that_trade_places_are_an_update_except_in_a_stored_form() throws CodecException {
    Type old = new TypeToken<Two<Old, Old>>() {}.getType();
    Type now = new TypeToken<Two<New, New>>() {}.getType();
    Row stored = store(now, new Two<>(newer(10), blank(0)));
    var traded = new Two<>(new Old(0), new Old(10));
    var form = new OldCode<Object>(old, stored, true);

    assertThat(load(now, change(old, stored, traded))).isEqualTo(new Two<>(newer(0), blank(10)));
    assertThatThrownBy(() -> form.handle(null, _ -> traded)).hasMessageContaining("another record");
    form.handle(null, _ -> new Two<>(new Old(0), new Old(0)));
    assertThat(load(now, form.row)).isEqualTo(new Two<>(newer(0), blank(0)));
  }

  @Test
  void a_value_does_not_move_between_places_that_newer_code_gives_different_classes()
      throws CodecException {
    Type now = new TypeToken<Two<Counted, Dated>>() {}.getType();
    Row stored = store(now, new Two<>(new Counted(1, 7), new Dated(2, LocalDate.EPOCH)));
    var worker =
        new OldCode<Two<Old, Old>>(new TypeToken<Two<Old, Old>>() {}.getType(), stored, false);

    assertThatThrownBy(() -> worker.handle(null, it -> new Two<>(it.second(), it.first())))
        .hasMessageContaining("another record");
  }

  private PartlyKnown unknownOf(Row row) throws CodecException {
    return local.findUnknown(OLD_HOMES, row.state(), row.layout()).orElseThrow();
  }

  @Test
  void values_in_other_places_prevent_a_merge_unless_release_7_has_stored_them()
      throws CodecException {
    Row ours = store(NEW_HOMES, new Homes<>(ELM, OAK));
    Row theirs = store(NEW_HOMES, new Homes<>(OAK, ELM));

    assertThat(unknownOf(theirs).addsNothingTo(unknownOf(ours))).isFalse();
    assertThat(unknownOf(theirs.withoutGuard()).addsNothingTo(unknownOf(ours))).isTrue();
  }

  record Shelf<T>(List<T> items) {}

  record NotedShelf<T>(List<T> items, String removed) {}

  @Test
  void a_row_of_release_7_is_guarded_once_code_with_a_new_component_stores_it()
      throws CodecException {
    Type first = new TypeToken<NotedShelf<Old>>() {}.getType();
    Type second = new TypeToken<Shelf<Old>>() {}.getType();
    Type third = new TypeToken<Shelf<New>>() {}.getType();
    Row released = store(first, new NotedShelf<>(List.of(new Old(1)), "x")).withoutGuard();

    Row filled = change(third, released, new Shelf<>(List.of(newer(1))));

    assertThatThrownBy(() -> change(second, filled)).hasMessageContaining("no component number 2");
  }

  record Counted(long count, long millis) {}

  record Dated(long count, LocalDate day) {}

  @Test
  void a_kept_value_is_not_misread_by_code_that_reuses_its_number() throws CodecException {
    Row stored = store(new TypeToken<Box<Counted>>() {}.getType(), new Box<>(new Counted(1, 7)));

    Row changed = change(new TypeToken<Box<Old>>() {}.getType(), stored, new Box<>(new Old(2)));

    assertThatThrownBy(() -> load(new TypeToken<Box<Dated>>() {}.getType(), changed))
        .hasMessageStartingWith("Dated.day: was stored with the type integer");
  }

  record Lists(List<String> first, List<String> second) {}

  record MoreLists(List<String> first, List<String> second, Lists more) {}

  @Test
  void a_list_that_unknown_components_share_is_not_mistaken_for_another() throws CodecException {
    var theirs = new ArrayList<>(List.of("theirs"));
    var ours = new ArrayList<>(List.of("ours"));
    var more = new Lists(theirs, theirs);
    Row stored = store(MoreLists.class, new MoreLists(List.of(), List.of(), more));

    var loaded =
        (MoreLists) load(MoreLists.class, change(Lists.class, stored, new Lists(ours, ours)));

    assertThat(loaded).isEqualTo(new MoreLists(ours, ours, more));
    assertThat(loaded.first()).isSameAs(loaded.second());
    assertThat(loaded.more().first()).isSameAs(loaded.more().second());
  }

  @Test
  void unknown_components_count_towards_the_limit() throws CodecException {
    Row stored = store(New.class, newer(1));
    Snapshot kept = local.findUnknown(Old.class, stored.state(), stored.layout()).orElseThrow();

    assertThatThrownBy(() -> local.snapshot(Old.class, new Old(9_999), kept, kept.size(), null))
        .hasMessageContaining("at most " + kept.size() + " bytes");
  }
}
