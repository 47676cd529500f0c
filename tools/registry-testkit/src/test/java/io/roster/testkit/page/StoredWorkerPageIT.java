package io.roster.testkit.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Page;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.operations.Desk;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Needs {@code -Pslow}. Leaves a screenshot in {@code target/page}. */
@Tag("slow")
@Timeout(300)
@Requires(Requirement.CHROMIUM)
class StoredWorkerPageIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String TOKEN = "t".repeat(32);
  private static final String MARKUP = BusyShop.HOSTILE_ID;

  @Test
  void the_page_shows_a_stored_worker_as_text_once_it_has_the_token(@TempDir Path folder)
      throws Exception {
    var isBroken = new AtomicBoolean();
    var options = NodeOptions.loopback("a").withStore("memory").withAdminToken(TOKEN);
    try (var node = RosterNode.start(options, Desk.type(isBroken), Desk.MODULE);
        var playwright = Chromium.playwright()) {
      Assertions.assertThat(node.awaitReady(TIMEOUT)).isTrue();
      Desk.tell(node, MARKUP, new Desk.Write(MARKUP), new Desk.Plan(1, MARKUP));
      isBroken.set(true);
      Desk.tell(node, MARKUP, new Desk.Forward(MARKUP), new Desk.WriteSoon(MARKUP));
      Page page = Chromium.open(playwright, folder, List.of("chromium"));
      page.setViewportSize(1440, 1100);
      var problems = new ArrayList<String>();
      page.onPageError(problems::add);

      page.navigate("http://" + HostPort.of(node.adminAddress()));
      page.fill("#token input", TOKEN);
      page.click("#token button");
      assertThat(page.locator("#verdict")).containsText("1 worker has dead letters");
      page.click("#tabs button:text-is('Dead letters')");
      assertThat(page.locator("#table")).containsText("cannot write " + MARKUP);
      page.click("#table button");

      assertThat(page.locator("#contents h3"))
          .hasText(
              new String[] {"State", "Timers (1)", "Unconfirmed sends (1)", "Dead letters (1)"});
      assertThat(page.locator("#contents > pre")).containsText("\"serial\": " + Desk.SERIAL);
      assertThat(page.locator("#contents pre"))
          .containsText(new String[] {MARKUP, MARKUP, MARKUP, MARKUP});
      assertThat(page.locator("img[src=x]")).hasCount(0);
      page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target/page/stored.png")));

      isBroken.set(false);
      Desk.tell(node, MARKUP, new Desk.Write("x".repeat(20_000)));
      page.click("#reread");
      assertThat(page.locator("#contents > pre")).containsText("… cut");
      Assertions.assertThat(problems).isEmpty();
    }
  }
}
