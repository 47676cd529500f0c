package io.roster.testkit.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Page;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Needs {@code -Pslow}, and takes {@code -Dpage.names=1000000}. Leaves a screenshot in {@code
 * target/page}.
 */
@Tag("slow")
@Timeout(600)
@Requires(Requirement.CHROMIUM)
class NamesPageIT {

  private static final int NAMES = Integer.getInteger("page.names", 20_000);
  private static final int BATCH = 1_000;
  private static final String TOKEN = "t".repeat(32);
  private static final String MARKUP = BusyShop.HOSTILE_ID;

  @Test
  void the_page_counts_the_names_and_finds_any_with_its_owner_and_metadata(@TempDir Path folder)
      throws Exception {
    try (var node = RosterNode.start(NodeOptions.loopback("a").withAdminToken(TOKEN));
        var playwright = Chromium.playwright()) {
      Assertions.assertThat(node.awaitReady(Duration.ofSeconds(90))).isTrue();
      Pid owner = node.system().spawn(_ -> new CountDownLatch(1).await());
      for (int from = 0; from < NAMES; from += BATCH) {
        register(
            node,
            IntStream.range(from, from + BATCH).mapToObj(i -> "app/user/" + i).toList(),
            owner,
            Map.of());
      }
      // Both sort after all others, and the first is a part of each.
      register(node, List.of("user"), owner, Map.of());
      register(
          node, List.of("zone/é+1&2"), owner, Map.of("address", "billing:8443", MARKUP, MARKUP));
      Page page = Chromium.open(playwright, folder, List.of("chromium"));
      var problems = new ArrayList<String>();
      page.onPageError(problems::add);
      var names = page.locator("#table td:first-child");
      var count = page.locator("#store dt:text-is('Names') + dd");

      page.navigate("http://" + HostPort.of(node.adminAddress()) + "/#list=Names&token=" + TOKEN);
      assertThat(count).hasText(String.format(Locale.US, "%,d", NAMES + 2));
      assertThat(names).hasCount(100);
      assertThat(page.locator("#names td.name")).hasCount(50);
      page.locator("#prefix").pressSequentially("zone/é+1&");
      assertThat(page.locator("#names td.name")).hasText(new String[] {"zone/é+1&2"});

      page.locator("#filter").pressSequentially("user/" + (NAMES - 1));
      assertThat(names).hasText(new String[] {"app/user/" + (NAMES - 1)});
      page.fill("#filter", "é+1&");
      assertThat(names).hasText(new String[] {"zone/é+1&2"});
      page.fill("#filter", "user");
      assertThat(names.first()).hasText("user");

      page.fill("#filter", "billing");
      assertThat(page.locator("#table td"))
          .containsText(new String[] {"zone/", owner.toString(), "a", "address: billing:8443"});
      assertThat(page.locator("td.metadata")).containsText(MARKUP + ": " + MARKUP);
      assertThat(page.locator("img[src=x]")).hasCount(0);
      page.screenshot(
          new Page.ScreenshotOptions()
              .setPath(Chromium.OUTPUT.resolve("names.png"))
              .setFullPage(true));

      page.fill("#filter", "nobody");
      assertThat(page.locator("#count")).containsText("none · loaded");

      IntStream.range(0, 150).forEach(i -> node.groups().scope("s" + i).join("g", owner));
      page.click("#views :text-is('Groups')");
      page.fill("#filter", "g");
      assertThat(names).hasCount(100);
      page.fill("#filter", "s99");
      assertThat(names).hasText(new String[] {"s99"});
      Assertions.assertThat(problems).isEmpty();
    }
  }

  @Test
  void the_page_shows_the_leader_and_the_lag_of_each_voter(@TempDir Path folder) throws Exception {
    var options =
        NodeOptions.loopback("a").withQuorum("a").withDataDirectory(folder).withAdminToken(TOKEN);
    try (var node = RosterNode.start(options);
        var playwright = Chromium.playwright()) {
      Page page = Chromium.open(playwright, folder, List.of("chromium"));

      page.navigate("http://" + HostPort.of(node.adminAddress()) + "/#token=" + TOKEN);

      assertThat(page.locator("#store dt:text-is('Leader') + dd")).hasText("a");
      assertThat(page.locator("#store dt:text-is('Lag in entries') + dd")).hasText("a: 0");
    }
  }

  /** Repeats the registrations that time out on a slow machine. */
  private static void register(
      RosterNode node, List<String> names, Pid owner, Map<String, String> metadata)
      throws Exception {
    while (names.stream().anyMatch(name -> node.names().whereis(name).isEmpty())) {
      CompletableFuture.allOf(
              names.stream()
                  .map(name -> node.names().registerAsync(new ProcessName(name), owner, metadata))
                  .toArray(CompletableFuture<?>[]::new))
          .get();
    }
  }
}
