package io.roster.testkit.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PageTest {
  @Test
  void chart_data_cannot_inject_markup_and_empty_charts_are_omitted() {
    var chart = new Chart(Chart.Scale.VALUE.axis("x"), Chart.Scale.VALUE.axis("y"));
    var page = new Page();
    page.chart("Without data", "", chart);
    chart.add("</script><blink>", 3, 1.23456);
    page.chart("With data", "", chart);

    assertThat(page.html("Title", ""))
        .contains("With data", "[[3,1.235]]")
        .doesNotContain("Without data", "<blink>");
  }
}
