package io.roster.node.admin.internal.list;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.node.admin.AdminRoutes.Request;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListPagerTest {

  record Row(String name, int size, List<String> tags) {}

  private static final List<Row> ROWS =
      List.of(
          new Row("a/1", 1, List.of("red")),
          new Row("b", 2, List.of()),
          new Row("b/1 &+%", 1, List.of("red", "blue")),
          new Row("b/é", 12, List.of("blue")),
          new Row("c", 1, List.of()));

  private final ListPager<Row> pager = new ListPager<>(Row.class, Row::name);
  private final List<Row> read = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "'', a/1;b;b/1 &+%;b/é;c",
    "prefix=b, b;b/1 &+%;b/é",
    "prefix=b/, b/1 &+%;b/é",
    "prefix=b/%C3%A9, b/é",
    "prefix=x, ''",
    "filter=lu, b/1 &+%;b/é",
    "filter=%26%2B%25, b/1 &+%",
    "filter=size, ''",
    "where.size=1, a/1;b/1 &+%;c",
    "where.size=1&where.tags=red&prefix=b, b/1 &+%"
  })
  void pages_of_any_size_have_each_selected_row_once(String filter, String names) {
    List<String> expected = Splitter.on(';').omitEmptyStrings().splitToList(names);

    for (int limit = 1; limit <= ROWS.size() + 1; limit++) {
      String query = filter + "&limit=" + limit;
      assertThat(follow(query, it -> pager.answer(it, ROWS.reversed().stream())))
          .isEqualTo(expected);
      assertThat(follow(query, it -> pager.answerInOrder(it, ROWS))).isEqualTo(expected);
      assertThat(follow(query, it -> search(it, 0))).isEqualTo(expected);
      assertThat(follow(query, it -> search(it, ListPager.SEARCH_MAX.toNanos() + 1)))
          .isEqualTo(expected);
    }
  }

  @Test
  void a_request_without_list_parameters_gets_all_rows_in_their_order() {
    var page = pager.answer(request("other=1"), ROWS.reversed().stream());

    assertThat(page.rows()).isEqualTo(ROWS.reversed());
    assertThat(page.next()).isEmpty();
  }

  @Test
  void a_page_of_a_sorted_list_reads_only_one_row_more_than_it_returns() {
    var rows = ROWS.listIterator();

    var page = pager.answerSorted(request("limit=2"), rows);

    assertThat(page.rows()).isEqualTo(ROWS.subList(0, 2));
    assertThat(page.next()).hasValue("after=b&limit=2");
    assertThat(rows.nextIndex()).isEqualTo(3);
  }

  @Test
  void a_page_of_a_list_in_its_own_order_reads_only_one_row_more_than_it_returns() {
    List<Row> rows =
        Lists.transform(
            ROWS,
            it -> {
              read.add(it);
              return it;
            });

    assertThat(pager.answerInOrder(request("after=1&limit=1"), rows).next()).isPresent();
    assertThat(read).isEqualTo(ROWS.subList(1, 3));
  }

  @Test
  void a_full_last_page_has_no_link() {
    assertThat(pager.answer(request("limit=5"), ROWS.stream()).next()).isEmpty();
    assertThat(pager.answerInOrder(request("limit=5"), ROWS).next()).isEmpty();
    assertThat(search(request("limit=5"), 0).next()).isEmpty();
  }

  @Test
  void a_slow_search_ends_early_with_a_link() {
    var page = search(request("where.name=c"), ListPager.SEARCH_MAX.toNanos() + 1);

    assertThat(page.rows()).isEmpty();
    assertThat(page.next()).contains("after=a%2F1&limit=1000&where.name=c");
  }

  @Test
  void a_prefix_does_not_read_the_rows_before_it() {
    assertThat(search(request("prefix=c"), 0).rows()).containsExactly(ROWS.getLast());
    assertThat(read).containsExactly(ROWS.getLast());
  }

  @ParameterizedTest
  @CsvSource({
    "limit=0, at least 1",
    "limit=many, a whole number",
    "where.colour=red, 'one of the columns [name, size, tags], got: colour'",
    "prefix=%00, NUL"
  })
  void a_bad_parameter_is_refused_even_for_an_empty_list(String query, String error) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> pager.answerInOrder(request(query), List.of()))
        .withMessageContaining(error);
  }

  private ListPage<Row> search(Request request, long nanosPerRow) {
    var query = ListQuery.of(request);
    var now = new AtomicLong();
    var rows = new ListBatches<>(this::batch, Row::name, 2).inRange(query);
    return pager.search(query, rows, ListQuery.NO_LIMIT, () -> now.addAndGet(nanosPerRow));
  }

  private List<Row> batch(String after, int size) {
    var batch = ROWS.stream().filter(it -> it.name.compareTo(after) > 0).limit(size).toList();
    read.addAll(batch);
    return batch;
  }

  private static List<String> follow(String first, Function<Request, ListPage<Row>> route) {
    var names = new ArrayList<String>();
    var next = Optional.of(first);
    for (int pages = 0; next.isPresent(); pages++) {
      assertThat(pages).isLessThanOrEqualTo(ROWS.size());
      Request request = request(next.get());
      var page = route.apply(request);
      assertThat(page.rows()).hasSizeLessThanOrEqualTo((int) request.number("limit", 0));
      page.rows().forEach(row -> names.add(row.name));
      next = page.next();
    }
    return names;
  }

  private static Request request(String query) {
    var encoded = Splitter.on('&').omitEmptyStrings().withKeyValueSeparator('=').split(query);
    return new Request(
        Map.of(), Maps.transformValues(encoded, it -> URLDecoder.decode(it, UTF_8)), "");
  }
}
