package io.roster.testkit.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTableTest {

  private final ReportTable table =
      new ReportTable(
          List.of("goal", "seconds"), List.of(List.of("a | b", "1,234"), List.of("<c>", "-")));

  @Test
  void text_is_aligned_and_is_markdown() {
    assertThat(table.text())
        .isEqualTo(
            """
            | goal   | seconds |
            | ------ | ------: |
            | a \\| b |   1,234 |
            | <c>    |       - |
            """);
  }

  @Test
  void html_aligns_numbers_and_escapes_text() {
    assertThat(table.html(text -> text.equals("-") ? "bad" : ""))
        .contains(
            "<th scope=\"col\">goal</th>",
            "<th scope=\"col\" class=\"number\">seconds</th>",
            "<td>&lt;c&gt;</td>",
            "<td class=\"number bad\">-</td>");
  }

  @Test
  void a_row_with_too_few_columns_is_refused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ReportTable(List.of("a", "b"), List.of(List.of("1"))))
        .withMessage("expected 2 columns, got: [1]");
  }
}
