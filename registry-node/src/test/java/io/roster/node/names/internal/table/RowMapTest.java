package io.roster.node.names.internal.table;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.SampleClaims;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RowMapTest {

  private final RowMap rows = new RowMap(1, 2);

  /** Every third row is not packed. */
  private static ClaimRow row(String name, int number) {
    NodeId node = SampleClaims.node("n" + number % 50);
    var claim =
        new Claim(
            new ProcessName(name),
            number + 1L,
            -number,
            new Pid(node, number * 3L),
            new RegistrationId(node, number * 5L),
            Optional.empty(),
            number % 3 == 0 ? Map.of("key", "value") : Map.of());
    return requireNonNull(ClaimRow.of(List.of(claim), Optional.of(claim), List.of()));
  }

  /** All these names have one hash code. */
  private static String colliding(int number) {
    return IntStream.range(0, 17)
        .mapToObj(bit -> ((number >> bit) & 1) == 0 ? "Aa" : "BB")
        .collect(Collectors.joining());
  }

  private static String name(int number) {
    return switch (number % 20) {
      case 0 -> colliding(number);
      case 1 -> "имя-" + number;
      case 2 -> "zoë-" + number;
      case 3 -> (number + "x".repeat(255)).substring(0, 255);
      default -> "n" + number;
    };
  }

  @Test
  void it_behaves_like_a_map_while_it_grows_and_shrinks() {
    var random = new SplittableRandom(1);
    var model = new HashMap<String, ClaimRow>();
    for (int percentPuts : List.of(90, 1, 50)) {
      Iterable<ClaimRow> frozen = rows.frozen();
      var frozenRows = rows.frozenRows();
      var before = Map.copyOf(model);
      for (int i = 0; i < 60_000; i++) {
        String name = name(random.nextInt(10_000));
        ClaimRow expected = model.get(name);
        assertThat(rows.row(name)).isEqualTo(expected);
        assertThat(rows.owner(name)).isEqualTo(expected == null ? null : expected.owner());
        if (random.nextInt(100) < percentPuts) {
          model.put(name, row(name, i));
          rows.put(row(name, i));
        } else {
          model.remove(name);
          rows.remove(name);
        }
      }
      assertThat(byName(rows)).isEqualTo(model);
      assertThat(byName(frozen)).isEqualTo(before);
      assertThat(byName(() -> frozenRows)).isEqualTo(before);
    }
  }

  @Test
  void a_name_beyond_latin_1_differs_from_question_marks_with_its_hash_code() {
    String wide = "塼世上丂丑";
    assertThat(wide).hasSameHashCodeAs("?????");

    rows.put(row("?????", 1));
    assertThat(rows.row(wide)).isNull();

    rows.put(row(wide, 2));
    assertThat(rows.row("?????")).isEqualTo(row("?????", 1));
    assertThat(rows.row(wide)).isEqualTo(row(wide, 2));
  }

  @Test
  void the_order_of_frozen_rows_does_not_depend_on_the_order_of_changes() {
    var all = IntStream.range(0, 500).mapToObj(i -> row(name(i), i)).toList();
    var twin = new RowMap(1, 2);
    all.forEach(rows::put);
    all.reversed().forEach(twin::put);

    assertThat(ImmutableList.copyOf(twin.frozenRows()))
        .hasSize(500)
        .isEqualTo(ImmutableList.copyOf(rows.frozenRows()));
  }

  @Test
  void the_longest_rows_keep_their_numbers_tokens_and_metadata_across_pages() {
    var metadata =
        Claim.checkedMetadata(new ProcessName("n"), Map.of("a", "x".repeat(58), "b", ""));
    var rest = new ClaimRow.Rest(SampleClaims.node("a"), Optional.empty(), metadata);
    var all = new ArrayList<ClaimRow>();
    for (int i = 1_000; i < 5_000; i++) {
      all.add(new ClaimRow.Packed(i + "x".repeat(251), rest, 7, i, 8, i + i % 2, i * (i % 3L)));
    }
    all.forEach(rows::put);

    assertThat(byName(rows)).isEqualTo(byName(all));
  }

  @Test
  void short_metadata_in_latin_1_needs_no_object_and_all_metadata_returns_unchanged() {
    for (String value : List.of("", "zoë", "x".repeat(61), "x".repeat(62), "имя")) {
      var metadata = Claim.checkedMetadata(new ProcessName("n"), Map.of("k", value));
      var rest = new ClaimRow.Rest(SampleClaims.node("a"), Optional.empty(), metadata);
      var row = new ClaimRow.Packed("n", rest, 7, 8, 9, 10, 11);

      rows.put(row);

      var found = (ClaimRow.Packed) requireNonNull(rows.row("n"));
      assertThat(found).isEqualTo(row);
      assertThat(found.rest().metadata()).hasSize(1).containsEntry("k", value);
      if (value.length() == 62 || value.equals("имя")) {
        assertThat(found.rest().metadata()).isSameAs(metadata);
      } else {
        assertThat(found.rest().metadata()).isNotSameAs(metadata);
      }
    }
  }

  /** Fails if a name is repeated. */
  private static Map<String, ClaimRow> byName(Iterable<ClaimRow> rows) {
    return ImmutableList.copyOf(rows).stream().collect(Collectors.toMap(ClaimRow::name, it -> it));
  }

  @Test
  void an_iteration_has_each_lasting_name_once_although_segments_are_rebuilt() {
    var lasting = IntStream.range(0, 2_000).mapToObj(i -> "lasting-" + i).toList();
    lasting.forEach(name -> rows.put(row(name, 1)));
    var seen = new ArrayList<String>();

    for (ClaimRow row : rows) {
      if (row.name().startsWith("lasting-")) {
        seen.add(row.name());
        IntStream.range(0, 20).forEach(i -> rows.put(row(seen.size() + "-" + i, i)));
        rows.put(row(row.name(), 3));
      }
    }

    assertThat(seen.stream().sorted()).isEqualTo(lasting.stream().sorted().toList());
  }

  @Test
  void a_reader_never_misses_a_name_that_is_being_rewritten() throws InterruptedException {
    var versions = List.of(row("name", 1), row("name", 2), row("name", 3), row("name", 6));
    rows.put(versions.getFirst());
    var isReading = new CountDownLatch(1);
    var written = new CountDownLatch(1);
    var isAlwaysWhole =
        CompletableFuture.supplyAsync(
            () -> {
              isReading.countDown();
              boolean isWhole = true;
              while (isWhole && written.getCount() > 0) {
                ClaimRow row = rows.row("name");
                isWhole = row != null && versions.contains(row) && rows.owner("name") != null;
              }
              return isWhole;
            });

    isReading.await();
    IntStream.range(0, 500_000).forEach(i -> rows.put(versions.get(i % versions.size())));
    written.countDown();

    assertThat(isAlwaysWhole.join()).isTrue();
  }

  /** It takes about a second at logarithmic cost, and many minutes at linear cost. */
  @Test
  @Timeout(value = 100, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void colliding_names_do_not_make_it_slow() {
    var names = IntStream.range(0, 1 << 17).mapToObj(RowMapTest::colliding).toList();

    names.forEach(name -> rows.put(row(name, 1)));

    assertThat(names).allMatch(name -> rows.owner(name) != null);
  }
}
