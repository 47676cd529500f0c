package io.roster.testkit.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.node.RosterNode;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Needs {@code -Pslow}. Leaves a screenshot in {@code target/page}. */
@Tag("slow")
@Timeout(300)
@Requires(Requirement.CHROMIUM)
class OverloadPageIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @Test
  void the_page_the_metrics_and_the_doctor_show_a_full_budget(@TempDir Path folder)
      throws Exception {
    try (var a = RosterNode.start(NodeOptions.loopback("a"));
        var b = RosterNode.start(NodeOptions.loopback("b", HostPort.of(a.gossipAddress())));
        var playwright = Chromium.playwright()) {
      Page page = Chromium.open(playwright, folder, List.of("chromium"));
      page.setViewportSize(1440, 1100);
      page.navigate(AdminClient.local(HostPort.of(a.adminAddress())).page());
      assertThat(b.awaitReady(TIMEOUT)).isTrue();

      var budget = ByteBudget.of(b.system());
      budget.setLimit(80_000_000);
      var backlog = budget.open("mailbox", () -> BusyShop.HOSTILE_ID);
      backlog.add(55_000_000);
      assertThat(backlog.tryAdd(20_000_000)).isFalse();
      budget.onDropped("cart/1");

      assertThat(get(b, "/doctor"))
          .contains("warning: messages refused in the last minute: 1", "55.0 MB");
      assertThat(get(b, "/metrics"))
          .contains(
              "roster_budget_refused_total{node=\"b\"} 1.0",
              "roster_budget_dropped_total{node=\"b\"} 1.0",
              "roster_budget_largest_backlog_bytes{node=\"b\"} 5.5E7");
      PlaywrightAssertions.assertThat(page.locator("body"))
          .containsText("b is overloaded: 1 message refused");
      PlaywrightAssertions.assertThat(page.locator("#node-table")).containsText("1 (1 dropped)");
      PlaywrightAssertions.assertThat(page.locator("#backlog-table"))
          .containsText(BusyShop.HOSTILE_ID);
      page.screenshot(
          new Page.ScreenshotOptions()
              .setFullPage(true)
              .setPath(Path.of("target/page/overload.png")));
    }
  }

  private static String get(RosterNode node, String path) throws IOException {
    var request =
        URI.create("http://" + HostPort.of(node.adminAddress()) + path).toURL().openConnection();
    request.setRequestProperty(
        "Authorization", "Bearer " + AdminClient.local(HostPort.of(node.adminAddress())).token());
    try (var body = request.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
