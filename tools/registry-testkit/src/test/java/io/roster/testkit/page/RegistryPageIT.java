package io.roster.testkit.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.roster.testkit.page.Chromium.photograph;

import com.microsoft.playwright.Page;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Needs {@code -Pslow}. Leaves screenshots in {@code target/page}. */
@Tag("slow")
@Timeout(600)
@Requires(Requirement.CHROMIUM)
@SuppressWarnings("NullAway.Init") // the test sets the fields before it uses them
class RegistryPageIT {
  private static final String TOKEN = "t".repeat(32);
  private static final String MARKUP = BusyShop.HOSTILE_ID;

  private RegistryService registry;
  private Page page;

  @Test
  void without_workers_the_page_shows_who_holds_what_and_ends_a_lease(@TempDir Path folder)
      throws Exception {
    try (var node = RosterNode.start(NodeOptions.loopback("a").withAdminToken(TOKEN));
        var playwright = Chromium.playwright()) {
      Assertions.assertThat(node.awaitReady(Duration.ofSeconds(90))).isTrue();
      registry = RegistryService.of(node.system());
      page = Chromium.open(playwright, folder, List.of("chromium"));
      var problems = new ArrayList<String>();
      page.onPageError(problems::add);
      page.navigate("http://" + HostPort.of(node.adminAddress()) + "/#token=" + TOKEN);

      assertThat(page.locator("#names .empty")).isVisible();
      assertThat(page.locator("#headline")).hasText("1 node is up");
      assertThat(page.locator("#ring")).isHidden();
      photograph(page, "registry-empty");
      showsHolderAsText();
      endsLeaseAfterConfirmation();
      Assertions.assertThat(problems).isEmpty();
    }
  }

  @Test
  void a_node_without_the_quorum_marks_what_it_cannot_know(@TempDir Path folder) throws Exception {
    var options =
        NodeOptions.loopback("a")
            .withAdminToken(TOKEN)
            .withQuorum("a", "b")
            .withDataDirectory(folder);
    try (var a = RosterNode.builder(options).start();
        var b =
            RosterNode.start(
                NodeOptions.loopback("b", HostPort.of(a.gossipAddress()))
                    .withQuorum("a", "b")
                    .withDataDirectory(folder));
        var playwright = Chromium.playwright()) {
      var _ =
          b.elect("scheduler", Map.of(), Duration.ofHours(1), _ -> new CountDownLatch(1).await());
      page = Chromium.open(playwright, folder, List.of("chromium"));
      page.navigate("http://" + HostPort.of(a.adminAddress()) + "/#token=" + TOKEN);
      assertThat(page.locator("#names td"))
          .containsText(new String[] {"scheduler", "election of b", "b"});
      assertThat(page.locator("#registry-doubt")).isHidden();

      b.crash();

      assertThat(page.locator("#registry-doubt")).containsText("Node a has no quorum");
      assertThat(page.locator("#locks .note")).hasText("may be outdated or incomplete");
      assertThat(page.locator("#store")).containsText("Locksunknown");
      assertThat(page.locator("#leases td.warn")).containsText("b (");
      photograph(page, "registry-minority");
    }
  }

  private void showsHolderAsText() {
    var opened = (Opened) registry.open(new Open(3_600_000, MARKUP), "jobs", "192.0.2.7").join();
    var _ =
        registry
            .submit(
                new Acquire(opened.lease(), MARKUP, false, Map.of(MARKUP, "x".repeat(200)), 0, 0))
            .join();
    var lock =
        (Granted)
            registry.submit(new Acquire(opened.lease(), "leader", true, Map.of(), 0, 0)).join();

    assertThat(page.locator("#locks td"))
        .hasText(new String[] {"leader", MARKUP, "192.0.2.7", Long.toString(lock.token()), "–"});
    assertThat(page.locator("#names td")).containsText(new String[] {MARKUP, MARKUP, MARKUP});
    assertThat(page.locator("#leases td"))
        .containsText(new String[] {MARKUP, "192.0.2.7", "60 min", "lock leader"});
    assertThat(page.locator("#changes")).containsText("leader locked by " + MARKUP);
    var _ =
        registry
            .submit(
                new Acquire(opened.lease(), MARKUP, false, Map.of(MARKUP, "y".repeat(200)), 0, 0))
            .join();
    assertThat(page.locator("#changes li").first()).containsText(MARKUP + " updated");
    assertThat(page.locator("img[src=x]")).hasCount(0);
    Assertions.assertThat(page.content()).doesNotContain(opened.lease().substring(0, 16));
    page.click("#groups :text-is('Registry')");
    page.click("#views :text-is('Leases')");
    assertThat(page.locator("#table")).containsText("192.0.2.7");
    photograph(page, "registry");
  }

  private void endsLeaseAfterConfirmation() {
    page.click("#locks .link");
    assertThat(page.locator("#facts")).containsText("jobs");
    page.click("#actions button");
    page.click("#cancel");
    page.click("#actions button");
    assertThat(page.locator("#question")).hasText("End lease " + MARKUP + "?");
    photograph(page, "lease");
    Assertions.assertThat(registry.leases().count()).isOne();

    page.click("#proceed");

    assertThat(page.locator("#outcome")).hasText("The lease has ended.");
    assertThat(page.locator("#locks .empty")).isVisible();
    assertThat(page.locator("#changes")).containsText(MARKUP + " ended by an operator");
    assertThat(page.locator("#changes"))
        .containsText("leader of " + MARKUP + " at 192.0.2.7: its lease ended: an operator");
  }
}
