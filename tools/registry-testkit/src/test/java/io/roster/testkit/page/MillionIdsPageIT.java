package io.roster.testkit.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Looks for an application's failure among a million ids on two nodes. Needs {@code -Pslow}. Leaves
 * screenshots in {@code target/page}.
 */
@Tag("slow")
@Timeout(600)
@Requires(Requirement.CHROMIUM)
@SuppressWarnings("NullAway.Init") // the test sets the page before it uses it
class MillionIdsPageIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String TOKEN = "t".repeat(32);
  private static final int IDS = 1_000_000;
  private static final String HOT = "500000";
  private static final String BROKEN = "777777";
  private static final String ERROR = "no price for " + BusyShop.HOSTILE_ID;

  /** The page gets only a sample of so many workers. */
  private static final int RUNNING = 1_200;

  private static final String COPY_THE_ROW =
      """
      WITH RECURSIVE ids(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id + 1 < %d)
      INSERT INTO roster_workers (type_key, version, generation, name, state)
      SELECT type_key, version, generation, printf('cart/%%06d', id), state
      FROM (SELECT * FROM roster_workers WHERE name = 'cart/000000') CROSS JOIN ids
      """
          .formatted(IDS);

  private static final WorkerType<String, Put, String> CART =
      WorkerType.perId("cart", Basket.class, _ -> new Basket())
          .withIdleTimeout(Duration.ofHours(1));
  private static final WorkerType<String, Put, String> ACCOUNT =
      WorkerType.perId("account", Basket.class, _ -> new Basket());

  record Put(int bytes, ReplyTo<Integer> replyTo) {}

  record Basket() implements Worker<String, Put> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public Next<String> handle(Put put, String items) {
      if (put.bytes() < 0) {
        throw new IllegalStateException(ERROR);
      }
      put.replyTo().reply(put.bytes());
      return Next.proceed((items.startsWith("x") ? "y" : "x").repeat(put.bytes()));
    }
  }

  private Page page;

  @Test
  void the_page_finds_the_busy_and_the_failing_id_among_a_million(@TempDir Path folder)
      throws Exception {
    String store = "jdbc:sqlite:" + folder.resolve("roster.db");
    seed(store);
    try (var a = start("a", store);
        var b = start("b", store);
        var playwright = Chromium.playwright();
        var traffic = Executors.newSingleThreadScheduledExecutor()) {
      page = Chromium.open(playwright, folder, List.of("chromium"));
      var problems = new ArrayList<String>();
      page.onPageError(problems::add);
      String url = "http://" + HostPort.of(a.adminAddress()) + "/";
      page.navigate(url + "#token=" + TOKEN + "&list=Stored+workers");
      assertThat(page).hasURL(url + "#list=Stored+workers");
      assertThat(page.locator("#store")).containsText(Pattern.compile("a, b$"));
      var next = new AtomicInteger();
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  IntStream.range(0, 100).allMatch(_ -> put(a, spread(next), 100))
                      && next.get() >= RUNNING);
      var _ = traffic.scheduleWithFixedDelay(() -> shop(b, next), 0, 50, TimeUnit.MILLISECONDS);

      showsTheFailingTypeFirst();
      page.click("#type-table button:text-is('cart')");
      assertThat(page).hasURL(url + "#list=Stored+workers&type=cart");
      showsTheType();
      showsTheNodesAndTheStore();
      Chromium.photograph(page, "million");
      opensWorkers();
      followsLinks(url);
      Assertions.assertThat(problems).isEmpty();
    }
  }

  private void showsTheFailingTypeFirst() {
    assertThat(page.locator("#type-table button")).hasText(new String[] {"cart", "account"});
    assertThat(figure("stored ids")).hasText("1,000,000");
    assertThat(figure("running")).hasText(Pattern.compile("^[1-9],\\d{3}$"));
    assertThat(figure("failed calls")).hasText(Pattern.compile("^[1-9].* \\([\\d.]+ %\\)$"));
    assertThat(figure("worker failures")).hasClass("bad");
    assertThat(figure("99%")).hasText(Pattern.compile("\\d m?s$"));
    assertThat(figure("largest state")).hasText("20 kB");
  }

  private void showsTheType() {
    assertThat(page.locator("#busiest button").first()).hasText("cart/" + HOT);
    assertThat(page.locator("#failing button").first()).hasText("cart/" + BROKEN);
    assertThat(page.locator("#failing .error").first()).containsText(ERROR);
    assertThat(page.locator("img[src=x]")).hasCount(0);
    assertThat(page.locator("#type-latency b")).containsText(Pattern.compile("median .*worker"));
    assertThat(page.locator("#type-states b")).containsText("largest 20 kB");
    assertThat(page.locator("#type canvas")).hasCount(4);
  }

  private void showsTheNodesAndTheStore() {
    var row =
        Pattern.compile("\\d+ % of \\d+ cores?[\\d.]+ [MG]B of [\\d.]+ [MG]B[\\d.]+ [kM]?B of ");
    assertThat(page.locator("#node-table tr:has(td)")).hasText(new Pattern[] {row, row});
    assertThat(page.locator("#store-latency b")).containsText(Pattern.compile("write 99% \\d"));
  }

  private void opensWorkers() {
    page.click("#busiest button:text-is('cart/" + HOT + "')");
    assertThat(page.locator("#facts")).containsText(Pattern.compile("Staterunning.*Mailbox"));
    page.click("#close");
    page.fill("#filter", "cart/99999");
    assertThat(page.locator("#table button")).hasCount(10);
    page.click("#table button:text-is('cart/999999')");
    assertThat(page.locator("#contents > pre")).containsText("xxx");
    page.click("#close");
  }

  private void followsLinks(String url) {
    page.click("#type-close");
    assertThat(page.locator("#type")).isHidden();
    page.goBack();
    page.reload();
    assertThat(page.locator("#type-name")).hasText("cart");
    assertThat(page.locator("#views [aria-pressed=true]")).hasText("Stored workers");
    page.navigate(url + "#type=constructor&list=constructor");
    assertThat(page.locator("#type-note")).containsText("expected a worker type");
    assertThat(page.locator("#views [aria-pressed=true]")).hasText("Active");
  }

  /** A cell of the first type. */
  private Locator figure(String title) {
    int column = page.locator("#type-table th").allTextContents().indexOf(title);
    Assertions.assertThat(column).as(title).isNotNegative();
    return page.locator("#type-table tr:nth-child(2) td").nth(column);
  }

  private static void seed(String store) throws NodeStartException, SQLException {
    try (var node = start("a", store)) {
      await().atMost(TIMEOUT).until(() -> put(node, "000000", 100));
    }
    try (var connection = DriverManager.getConnection(store);
        var statement = connection.createStatement()) {
      statement.execute(COPY_THE_ROW);
      statement.execute(
          "UPDATE roster_counts SET ids = (SELECT count(*) FROM roster_workers) WHERE cluster IN (SELECT id FROM roster_clusters)");
    }
  }

  private static RosterNode start(String name, String store) throws NodeStartException {
    var options = NodeOptions.loopback(name).withStore(store).withAdminToken(TOKEN);
    return RosterNode.start(options, it -> it.message("put", Put.class), CART, ACCOUNT);
  }

  private static void shop(RosterNode node, AtomicInteger next) {
    for (int i = 0; i < 3; i++) {
      put(node, HOT, 20_000);
      put(node, spread(next), 100 + next.get() % 400);
    }
    if (next.get() % 5 == 0) {
      put(node, BROKEN, -1);
    }
  }

  /** One of 2,000 ids from all over the store. */
  private static String spread(AtomicInteger next) {
    return "%06d".formatted(next.incrementAndGet() % 2_000 * 499);
  }

  private static boolean put(RosterNode node, String id, int bytes) {
    return node.worker(CART, id).call((ReplyTo<Integer> to) -> new Put(bytes, to), TIMEOUT)
        instanceof CallResult.Replied<?>;
  }
}
