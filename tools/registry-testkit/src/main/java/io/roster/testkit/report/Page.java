package io.roster.testkit.report;

import com.google.common.html.HtmlEscapers;
import com.google.common.io.Resources;
import com.google.gson.Gson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/** Builds an HTML report. Styles and scripts are embedded, so the file works offline. */
public final class Page {
  private static final String ECHARTS =
      "/META-INF/resources/webjars/echarts/5.5.0/echarts.common.min.js";

  private final StringBuilder contents = new StringBuilder();
  private final StringBuilder body = new StringBuilder();
  private int sections;

  public Page section(String heading) {
    sections++;
    contents.append("<li><a href=\"#part-%d\">%s</a></li>".formatted(sections, escape(heading)));
    return append("<h2 id=\"part-%d\">%s</h2>".formatted(sections, escape(heading)));
  }

  public Page paragraph(String text) {
    return append("<p>" + escape(text) + "</p>");
  }

  public Page preformatted(String text) {
    return append("<pre>" + escape(text) + "</pre>");
  }

  public Page table(ReportTable table) {
    return table(table, _ -> "");
  }

  public Page table(ReportTable table, UnaryOperator<String> cssClass) {
    return append(table.html(cssClass));
  }

  /** Adds a chart unless it is empty. */
  public void chart(String heading, String note, Chart chart) {
    if (!chart.series().isEmpty()) {
      // Gson escapes '<', so the data cannot close the script element.
      append(
          """
          <figure><figcaption><h3>%s</h3><p class="note">%s</p></figcaption>
          <script type="application/json">%s</script><div class="chart"></div>
          <details><summary>Table</summary><table></table></details></figure>
          """
              .formatted(escape(heading), escape(note), new Gson().toJson(chart)));
    }
  }

  public String html(String title, String introduction) {
    var scripts = resource(ECHARTS) + "\n" + resource("charts.js");
    return """
        <!doctype html>
        <html lang="en"><head><meta charset="utf-8"><title>%1$s</title>
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <style>%2$s</style></head><body>
        <h1>%1$s</h1><p>%3$s</p>
        <nav aria-label="Contents"><ul>%4$s</ul></nav>
        %5$s<script>%6$s</script></body></html>
        """
        .formatted(
            escape(title), resource("page.css"), escape(introduction), contents, body, scripts);
  }

  private Page append(String html) {
    body.append(html).append('\n');
    return this;
  }

  static String escape(String text) {
    return HtmlEscapers.htmlEscaper().escape(text);
  }

  private static String resource(String path) {
    try {
      return Resources.toString(Resources.getResource(Page.class, path), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
