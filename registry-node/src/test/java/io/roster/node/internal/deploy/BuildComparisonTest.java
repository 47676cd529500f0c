package io.roster.node.internal.deploy;

import static com.google.common.base.Preconditions.checkArgument;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.BREAKS_CALLS;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.BREAKS_STORED_DATA;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.NO_ROLLBACK;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.SAFE;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.SAFE_ONLY_IN_TWO_STEPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.Timestamp;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.Field;
import io.roster.net.codec.WireName;
import io.roster.net.codec.internal.layout.TypeChange;
import io.roster.net.codec.internal.layout.TypeChange.Verdict;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.net.rpc.RemoteFunction;
import io.roster.worker.JobType;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class BuildComparisonTest {

  record Item(String name, int count) {}

  record Renamed(String title, int count) {}

  record Unrelated(String city, int zip) {}

  record Longer(String name, int count, BigDecimal price, Optional<LocalDate> due) {}

  record Noted(String name, int count, String note) {}

  record Dated(String name, int count, LocalDate due) {}

  record Swapped(int count, String name) {}

  record Wider(String name, long count) {}

  record Texts(String name, String count) {}

  record Maybe(String name, Optional<Integer> count) {}

  record Gapped(@Field(1) String name, @Field(3) String note) {}

  record One(Item item) {}

  record OneNoted(Optional<Noted> item) {}

  record Items(List<Item> item) {}

  record DistinctItems(Set<Item> item) {}

  record DistinctNotedItems(Set<Noted> item) {}

  record NotedItems(List<Noted> item) {}

  record LongerItems(List<Longer> item) {}

  record Shelves(Map<String, One> shelves) {}

  record NotedShelves(Map<String, OneNoted> shelves) {}

  record Stock(Map<Noted, Long> stock) {}

  record ShortStock(Map<Item, Long> stock) {}

  record GappedStock(Map<Gapped, Long> stock) {}

  record Chain(int value, Optional<Chain> next) {}

  record NotedChain(int value, Optional<NotedChain> next, String note) {}

  enum Two {
    A,
    B
  }

  enum Three {
    A,
    B,
    C
  }

  sealed interface Few {
    record Add(int count) implements Few {}
  }

  sealed interface More {
    record Add(int count) implements More {}

    record Clear() implements More {}
  }

  sealed interface Other {
    record Put(int count) implements Other {}
  }

  sealed interface Annotated {
    @WireName("Add")
    record Put(int count) implements Annotated {}
  }

  record Idle() implements Worker<Long, Few> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Few message, Long state) {
      return Next.proceed(state);
    }
  }

  private static WorkerType<Long, Few, String> worker(String alias) {
    return WorkerType.perId(alias, Idle.class, _ -> new Idle());
  }

  private static <F> WorkerType<Long, Few, String> storing(Class<F> state) {
    return worker("cart").withStoredForm(state, state::cast, _ -> 0L);
  }

  private static RosterModule message(String alias, Class<?> type) {
    return context -> context.message(alias, type);
  }

  private static RosterModule job(String name, Class<?> input) {
    return JobType.of(name, input, String.class, (_, _) -> "", (_, why) -> why);
  }

  private static RosterModule starting(Class<?> args) {
    return WorkerType.of("cart", Idle.class, args, (_, _) -> new Idle());
  }

  private static BuildComparison.Result compare(RosterModule before, RosterModule now) {
    return BuildComparison.of(ModuleSetup.of(List.of(before)), ModuleSetup.of(List.of(now)));
  }

  /** The old and the new type, and the verdicts as a state, as a message and as arguments. */
  static Stream<Arguments> changes() {
    Verdict twoSteps = SAFE_ONLY_IN_TWO_STEPS;
    Verdict breaks = BREAKS_STORED_DATA;
    return Stream.of(
        arguments(Item.class, Renamed.class, SAFE, SAFE, SAFE),
        arguments(Item.class, Longer.class, SAFE, SAFE, SAFE),
        arguments(Noted.class, Item.class, SAFE, SAFE, SAFE),
        arguments(Noted.class, Gapped.class, SAFE, SAFE, SAFE),
        arguments(Few.class, Annotated.class, SAFE, SAFE, SAFE),
        arguments(Items.class, NotedItems.class, twoSteps, SAFE, SAFE),
        arguments(DistinctItems.class, DistinctNotedItems.class, twoSteps, twoSteps, SAFE),
        arguments(Chain.class, NotedChain.class, twoSteps, SAFE, SAFE),
        arguments(Two.class, Three.class, twoSteps, twoSteps, twoSteps),
        arguments(Few.class, More.class, twoSteps, twoSteps, twoSteps),
        arguments(Item.class, Wider.class, twoSteps, twoSteps, twoSteps),
        arguments(One.class, OneNoted.class, twoSteps, twoSteps, twoSteps),
        arguments(DistinctItems.class, Items.class, twoSteps, twoSteps, twoSteps),
        arguments(Items.class, LongerItems.class, NO_ROLLBACK, SAFE, SAFE),
        arguments(Gapped.class, Noted.class, NO_ROLLBACK, SAFE, SAFE),
        arguments(Dated.class, Item.class, NO_ROLLBACK, BREAKS_CALLS, NO_ROLLBACK),
        arguments(One.class, Items.class, NO_ROLLBACK, BREAKS_CALLS, NO_ROLLBACK),
        arguments(NotedItems.class, Items.class, breaks, SAFE, SAFE),
        arguments(Item.class, Dated.class, breaks, breaks, breaks),
        arguments(Item.class, Swapped.class, breaks, breaks, breaks),
        arguments(Item.class, Texts.class, breaks, breaks, breaks),
        arguments(Item.class, Maybe.class, breaks, breaks, breaks),
        arguments(Item.class, Few.class, breaks, breaks, breaks),
        arguments(Item.class, Timestamp.class, breaks, breaks, breaks),
        arguments(Wider.class, Item.class, breaks, breaks, breaks),
        arguments(Items.class, One.class, breaks, breaks, breaks),
        arguments(Items.class, DistinctItems.class, breaks, breaks, breaks),
        arguments(Three.class, Two.class, breaks, breaks, breaks),
        arguments(More.class, Few.class, breaks, breaks, breaks),
        arguments(Few.class, Other.class, breaks, breaks, breaks));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void the_verdict_depends_on_the_change_and_on_the_use_of_the_type(
      Class<?> before, Class<?> now, Verdict asState, Verdict asMessage, Verdict asArguments) {
    assertThat(compare(storing(before), storing(now)).verdict()).isEqualTo(asState);
    assertThat(compare(message("m", before), message("m", now)).verdict()).isEqualTo(asMessage);
    assertThat(compare(starting(before), starting(now)).verdict()).isEqualTo(asArguments);
    assertThat(compare(job("mail", before), job("mail", now)).verdict()).isEqualTo(asArguments);
    assertThat(compare(storing(now), storing(now)).changes()).isEmpty();
  }

  @Test
  void a_record_that_is_nested_in_an_element_is_an_element() {
    assertThat(compare(storing(Shelves.class), storing(NotedShelves.class)).changes())
        .extracting(TypeChange::verdict, TypeChange::subject, TypeChange::where)
        .contains(tuple(SAFE_ONLY_IN_TWO_STEPS, "state of cart", "Noted.note"));
  }

  /** Stands for the messages of both builds. It only asks for a {@code Renamed}. */
  record Put(One one, ReplyTo<Renamed> to) {}

  record Taker() implements Worker<Long, Put> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Put message, Long state) {
      return Next.proceed(state);
    }
  }

  private static <F> RosterModule taking(Class<F> state) {
    return WorkerType.perId("cart", Taker.class, _ -> new Taker())
        .withStoredForm(state, state::cast, _ -> 0L);
  }

  @Test
  void the_last_component_of_a_record_in_a_state_and_in_its_messages_needs_care() {
    assertThat(compare(taking(Item.class), taking(Noted.class)).changes().getFirst())
        .returns(SAFE_ONLY_IN_TWO_STEPS, TypeChange::verdict)
        .returns("Noted.note", TypeChange::where)
        .matches(it -> it.change().contains("also in a message"));
    assertThat(compare(taking(Item.class), taking(Longer.class)).verdict()).isEqualTo(NO_ROLLBACK);
    assertThat(compare(taking(Noted.class), taking(Item.class)).verdict())
        .isEqualTo(BREAKS_STORED_DATA);
    assertThat(compare(taking(Renamed.class), taking(Noted.class)).verdict()).isEqualTo(SAFE);
  }

  record Checked(String name, int count, String note) {
    Checked {
      checkArgument(!note.isEmpty());
    }
  }

  @Test
  void a_component_that_a_constructor_may_refuse_gets_a_caution() {
    assertThat(compare(storing(Item.class), storing(Checked.class)).changes())
        .anyMatch(it -> it.where().equals("Checked.note") && it.remedy().contains("constructor"));
    assertThat(compare(storing(Item.class), storing(Noted.class)).changes())
        .allMatch(it -> it.remedy().isEmpty());
  }

  @Test
  void a_changed_type_is_reported_once_with_the_declared_types() {
    assertThat(compare(storing(Item.class), storing(Texts.class)).changes())
        .filteredOn(it -> it.verdict() != SAFE)
        .extracting(TypeChange::where, TypeChange::change)
        .containsExactly(tuple("Texts.count", "changed from int to string"));
  }

  @Test
  void the_remedy_for_a_renamed_variant_has_its_old_name() {
    assertThat(compare(message("m", Few.class), message("m", Other.class)).changes().getFirst())
        .extracting(TypeChange::remedy)
        .asString()
        .contains("@WireName(\"Add\")");
  }

  @Test
  void a_raised_version_needs_a_migration_that_reads_each_stored_version() {
    var first = storing(Item.class);
    var bare = storing(Swapped.class).withVersion(2);
    var second = bare.withMigration(1, Renamed.class, _ -> 0L);
    var third = storing(Item.class).withVersion(3).withMigration(2, Swapped.class, _ -> 0L);

    assertThat(compare(first, second).changes())
        .extracting(TypeChange::verdict)
        .containsExactly(NO_ROLLBACK);
    assertThat(compare(second, second).changes()).isEmpty();
    assertThat(compare(second, third.withMigration(1, Item.class, _ -> 0L)).verdict())
        .isEqualTo(NO_ROLLBACK);
    assertThat(
            List.of(
                compare(first, bare),
                compare(first, bare.withMigration(1, Swapped.class, _ -> 0L)),
                compare(second, third),
                compare(second, first)))
        .extracting(BuildComparison.Result::verdict)
        .containsOnly(BREAKS_STORED_DATA);
  }

  @Test
  void a_migration_drops_a_component_of_an_element() {
    var now = storing(Items.class).withVersion(2).withMigration(1, Items.class, _ -> 0L);

    assertThat(compare(storing(NotedItems.class), now).verdict()).isEqualTo(NO_ROLLBACK);
  }

  @Test
  void a_type_may_be_added_but_neither_removed_nor_given_another_alias() {
    RosterModule none = _ -> {};
    for (RosterModule some : List.of(worker("a"), message("a", Item.class), job("a", Item.class))) {
      assertThat(compare(none, some).changes()).map(TypeChange::verdict).containsExactly(SAFE);
      assertThat(compare(some, none).changes())
          .map(TypeChange::verdict)
          .containsExactly(BREAKS_STORED_DATA);
    }
    assertThat(compare(message("a", Item.class), message("b", Item.class)).changes())
        .extracting(TypeChange::verdict, TypeChange::change)
        .containsExactly(tuple(BREAKS_STORED_DATA, "its alias changed to b"));
  }

  @Test
  void a_second_worker_type_must_keep_the_alias_of_shared_messages() {
    RosterModule both = context -> context.worker(worker("a")).worker(worker("b"));

    assertThat(compare(worker("a"), it -> both.install(it.message("a", Few.class))).verdict())
        .isEqualTo(SAFE);
    assertThat(compare(worker("a"), it -> both.install(it.message("b", Few.class))).verdict())
        .isEqualTo(BREAKS_STORED_DATA);
  }

  @Test
  void an_alias_of_its_own_breaks_the_calls_with_a_variant() {
    RosterModule now = context -> context.worker(worker("a")).message("add", Few.Add.class);

    assertThat(compare(worker("a"), now).verdict()).isEqualTo(BREAKS_CALLS);
  }

  record AskItem(ReplyTo<Item> to) {}

  record AskRenamed(ReplyTo<Renamed> to) {}

  record AskUnrelated(ReplyTo<Unrelated> to) {}

  record AskSwapped(ReplyTo<Swapped> to) {}

  record AskInt(ReplyTo<Integer> to) {}

  record AskLong(ReplyTo<Long> to) {}

  record AskItems(ReplyTo<List<Item>> to) {}

  record AskNotedItems(ReplyTo<List<Noted>> to) {}

  record AskDatedItems(ReplyTo<List<Dated>> to) {}

  record AskAll(List<AskItem> asks) {}

  record AskAllRenamed(List<AskRenamed> asks) {}

  record Again(ReplyTo<Again> to) {}

  static Stream<Arguments> replies() {
    return Stream.of(
        arguments(AskItem.class, AskRenamed.class, SAFE),
        arguments(AskItems.class, AskNotedItems.class, SAFE),
        arguments(Again.class, Again.class, SAFE),
        arguments(AskItem.class, AskSwapped.class, BREAKS_CALLS),
        arguments(AskItem.class, AskItems.class, BREAKS_CALLS),
        arguments(AskInt.class, AskLong.class, BREAKS_CALLS),
        arguments(AskItems.class, AskDatedItems.class, BREAKS_CALLS),
        arguments(AskAll.class, AskAllRenamed.class, BREAKS_CALLS));
  }

  @ParameterizedTest
  @MethodSource("replies")
  void a_reply_is_compared_as_its_caller_reads_it(Class<?> before, Class<?> now, Verdict verdict) {
    assertThat(compare(message("m", before), message("m", now)).verdict()).isEqualTo(verdict);
  }

  @Test
  void a_reply_that_keeps_none_of_its_names_gets_a_caution() {
    assertThat(compare(message("m", AskItem.class), message("m", AskUnrelated.class)).changes())
        .filteredOn(it -> !it.remedy().isEmpty())
        .extracting(TypeChange::subject, TypeChange::where)
        .containsExactly(tuple("reply to AskUnrelated.to", "Unrelated"));
  }

  @Test
  void the_arguments_of_functions_are_compared() {
    assertThat(compare(function(Item.class), function(Noted.class)).verdict()).isEqualTo(SAFE);
    assertThat(compare(function(Item.class), function(Dated.class)).verdict())
        .isEqualTo(BREAKS_CALLS);
  }

  private static <A> RosterModule function(Class<A> argument) {
    return it -> it.function(new RemoteFunction<>("f", argument, String.class), _ -> "");
  }

  record Opaque(Object any, Timestamp time) {}

  @Test
  void the_result_names_what_it_cannot_see() {
    assertThat(compare(storing(Opaque.class), storing(Opaque.class)).unchecked())
        .containsExactly(
            "state of cart: the fields of protobuf messages",
            "state of cart: values that are declared as Object");
  }

  @Test
  void a_component_that_one_build_lacks_in_the_key_of_a_map_is_not_safe() {
    var shorter = ModuleSetup.of(List.of(context -> context.message("stock", ShortStock.class)));
    var longer = ModuleSetup.of(List.of(context -> context.message("stock", Stock.class)));
    var whole = ModuleSetup.of(List.of(storing(Stock.class)));
    var gapped = ModuleSetup.of(List.of(storing(GappedStock.class)));

    assertThat(BuildComparison.of(shorter, longer).verdict()).isEqualTo(SAFE_ONLY_IN_TWO_STEPS);
    assertThat(BuildComparison.of(whole, gapped).verdict()).isEqualTo(BREAKS_STORED_DATA);
  }
}
