package io.roster.testkit.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.roster.testkit.page.Chromium.OUTPUT;
import static io.roster.testkit.page.Chromium.photograph;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Watches three node JVMs in Chromium. Needs {@code -Pslow}. Leaves screenshots and all verdicts in
 * {@code target/page}.
 */
@Tag("slow")
@Timeout(600)
@Requires({Requirement.NETNS, Requirement.CHROMIUM})
@SuppressWarnings("NullAway.Init") // the test sets the fields before it uses them
class StatusPageIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int CARTS = 180;
  private static final String HEALTHY = "All 3 nodes are up, " + CARTS + " workers running";

  /** Chromium runs on the host of node a. */
  private static final String URL = "http://127.0.0.1:7201/";

  private final List<String> problems = new ArrayList<>();
  private final List<String> verdicts = new ArrayList<>();
  private NetnsNetwork network;
  private JvmCluster jvms;
  private SecretFile secret;
  private SecretFile token;
  private Path shop;
  private Page page;

  @Test
  void the_page_follows_a_drain_a_split_a_crash_and_a_restart(@TempDir Path folder)
      throws Exception {
    Files.createDirectories(OUTPUT);
    shop = BusyShop.writeJar(folder);
    secret = SecretFile.create(folder, "secret");
    token = SecretFile.create(folder, "token");
    try (var hosts = NetnsNetwork.open(3);
        var children = JvmCluster.open(OUTPUT, ReadyLine::is);
        var playwright = Chromium.playwright()) {
      network = hosts;
      jvms = children;
      var nodes = List.of(start(1), start(2), start(3));
      openBrowser(playwright, folder);
      for (var node : nodes) {
        node.awaitReady(TIMEOUT);
      }

      signIn();
      showsHealthyCluster();
      killsWorkerAfterConfirmation();
      drainsAnotherNodeAfterConfirmation();
      showsSplitAsTwoIslands();
      showsCrash(nodes.get(1));
      showsRestart(nodes.get(2));
      newPageHasTheHistory();
      Assertions.assertThat(problems).isEmpty();

      nodes.getFirst().kill();
      awaitVerdict("bad", "a does not reply to this page");
    } finally {
      Files.write(OUTPUT.resolve("verdicts.txt"), verdicts);
    }
  }

  private void signIn() {
    page.navigate(URL);
    awaitVerdict("warn", "This node needs a token");
    page.onConsoleMessage(
        message -> {
          // The details of a worker may be requested while it restarts.
          if (message.type().equals("error") && !message.text().contains("status of 40")) {
            problems.add(message.text());
          }
        });
    page.navigate(URL + "#token=" + token.text());
    assertThat(page).hasURL(URL);
  }

  private void showsHealthyCluster() {
    awaitHealthy();
    assertThat(page.locator("#latency b")).containsText("median");
    assertThat(page.locator("#store-latency b")).containsText("write median");
    page.waitForResponse(
        it -> it.url().contains("picture") && !it.text().contains("cart/"), () -> {});
    photograph(page, "healthy");
    var dot = "echarts.getInstanceByDom(ring).getOption().series[1].data[0].value";
    var position = (List<?>) page.evaluate(dot);
    page.click(
        "#ring",
        new Page.ClickOptions()
            .setPosition(
                ((Number) position.get(0)).doubleValue(),
                ((Number) position.get(1)).doubleValue()));
    assertThat(page.locator("#subject")).containsText("cart/");
    page.click("#close");
    var tabs = page.locator("#groups button");
    assertThat(tabs).hasCount(4);
    int lists = 0;
    for (var tab : tabs.all().reversed()) {
      tab.click();
      assertThat(tab).hasAttribute("aria-pressed", "true");
      for (var view : page.locator("#views button").all().reversed()) {
        view.click();
        assertThat(view).hasAttribute("aria-pressed", "true");
        assertThat(page.locator("#count")).not().containsText(Pattern.compile("loading|cannot"));
        assertThat(page.locator("#table")).not().containsText(Pattern.compile("Lambda|undefined"));
        lists++;
      }
    }
    Assertions.assertThat(lists).isEqualTo(17);
  }

  private void killsWorkerAfterConfirmation() {
    button("#table", "cart/" + BusyShop.HOSTILE_ID).click();
    var process = page.locator("#facts dt:text-is('Process') + dd");
    var before = process.textContent();
    button("#actions", "Kill").click();
    assertThat(page.locator("#question")).hasText("Kill cart/" + BusyShop.HOSTILE_ID + "?");
    assertThat(page.locator("#outcome")).isEmpty();
    photograph(page, "confirmation");
    page.click("#proceed");
    assertThat(process).not().hasText(before);
    assertThat(page.locator("#moves b")).not().containsText(Pattern.compile("\\D0 restarted"));
    assertThat(page.locator("img[src=x]")).hasCount(0);
    page.click("#close");
  }

  private void drainsAnotherNodeAfterConfirmation() {
    node("b").click();
    button("#actions", "Drain").click();
    page.click("#cancel");
    assertThat(page.locator("#outcome")).isEmpty();
    button("#actions", "Drain").click();
    page.click("#proceed");
    assertThat(page.locator("#outcome")).containsText("workers moved");
    awaitVerdict("busy", "b is drained, \\d+ workers moved elsewhere");
    photograph(page, "details");
    button("#actions", "Undrain").click();
    page.click("#proceed");
    page.click("#close");
    awaitHealthy();
  }

  private void showsSplitAsTwoIslands() {
    network.split(List.of(List.of(1, 2), List.of(3)));
    awaitVerdict("bad", "Split: c is cut off from a and b, \\d+ workers restarted on this side.*");
    assertThat(page.locator(".island")).hasCount(2);
    assertThat(page.locator(".side > div")).hasText(new String[] {"ab", "c"});
    photograph(page, "split");
    network.heal();
    awaitHealthy();
    assertThat(page.locator(".island")).hasCount(1);
    assertThat(page.locator("#sides")).isHidden();
  }

  private void showsCrash(JvmNode b) throws InterruptedException {
    b.kill();
    awaitVerdict("bad", "b is dead, \\d+ workers restarted elsewhere.*");
    assertThat(page.locator(".island")).hasCount(1);
    photograph(page, "crash");
    start(2).awaitReady(TIMEOUT);
    awaitHealthy();
  }

  private void showsRestart(JvmNode c) throws Exception {
    c.askToEnd();
    awaitVerdict("busy", "c has left, \\d+ workers moved elsewhere");
    c.awaitExit(TIMEOUT);
    start(3).awaitReady(TIMEOUT);
    awaitHealthy();
  }

  private void newPageHasTheHistory() {
    page.reload();
    for (var event : List.of("c is cut off", "c is back", "b is dead", "c has left")) {
      assertThat(page.locator("#events")).containsText(event);
    }
    var series =
        "echarts.getInstanceByDom(document.querySelector('#calls > div')).getOption().series";
    Assertions.assertThat(page.evaluate(series + ".filter(it => it?.stack).map(it => it.name)"))
        .isEqualTo(List.of("a", "b", "c"));
    photograph(page, "history");
  }

  /** The verdict is also good before the workers begin to move to a node that has joined. */
  private void awaitHealthy() {
    for (var name : List.of("a", "b", "c")) {
      assertThat(node(name)).containsText(Pattern.compile("[1-9]\\d workers"));
    }
    awaitVerdict("good", HEALTHY);
  }

  private void awaitVerdict(String level, String headline) {
    assertThat(page.locator("#verdict[data-level=" + level + "] h1"))
        .hasText(Pattern.compile("^" + headline + "$"));
  }

  private Locator node(String name) {
    return page.locator(".node:has(b:text-is('" + name + "'))");
  }

  private Locator button(String within, String text) {
    return page.locator(within + " button", new Page.LocatorOptions().setHasText(text));
  }

  private JvmNode start(int host) {
    var arguments =
        List.of(
            "--bind=" + network.address(host),
            "--port=7001",
            "--seeds=%s:7001,%s:7001".formatted(network.address(1), network.address(2)),
            "--unencrypted",
            "--module=" + shop,
            "--secret-file=" + secret.path(),
            "--token-file=" + token.path());
    return jvms.start(
        JvmLaunch.node("abc".substring(host - 1, host), arguments)
            .withJvmOptions(List.of("-D" + BusyShop.CARTS + "=" + (host == 1 ? CARTS : 0)))
            .withPlace(network.place(host)));
  }

  private void openBrowser(Playwright playwright, Path folder) throws IOException {
    page = Chromium.open(playwright, folder, network.place(1).command(List.of("chromium")));
    page.onPageError(problems::add);
    page.exposeFunction(
        "onVerdict", words -> verdicts.add(LocalTime.now(ZoneOffset.UTC) + " " + words[0]));
    page.addInitScript(
        """
        addEventListener('load', () => new MutationObserver(
            () => onVerdict(`${verdict.dataset.level}: ${headline.textContent} | ${findings.textContent}`)
        ).observe(verdict, { childList: true, subtree: true }));
        """);
    page.onDialog(dialog -> problems.add("a name ran as a script: " + dialog.message()));
  }
}
