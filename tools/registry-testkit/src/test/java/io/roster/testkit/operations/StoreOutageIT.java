package io.roster.testkit.operations;

import static io.roster.testkit.operations.OperatedNodes.BRIEF;
import static io.roster.testkit.operations.OperatedNodes.BUSY;
import static io.roster.testkit.operations.OperatedNodes.TIMEOUT;
import static io.roster.testkit.operations.OperatedNodes.admin;
import static io.roster.testkit.operations.OperatedNodes.eventually;
import static io.roster.testkit.operations.OperatedNodes.get;
import static io.roster.testkit.operations.OperatedNodes.metric;
import static io.roster.testkit.operations.OperatedNodes.request;
import static io.roster.testkit.operations.OperatedNodes.run;
import static io.roster.testkit.operations.OperatedNodes.use;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an operator sees while PostgreSQL is away. Leaves screenshots in {@code target/page}. */
@Tag("slow")
@Timeout(300)
@Requires(Requirement.POSTGRES)
class StoreOutageIT {
  private static final Path OUTPUT = Path.of("target", "page");
  private static final List<String> NEED_THE_STORE =
      List.of(
          "GET /workers",
          "GET /kept-states",
          "GET /kept-states/w/1",
          "DELETE /kept-states/w/1",
          "POST /workers/busy%2Fnew?type=busy",
          "DELETE /workers/busy%2F1",
          "POST /drain",
          "POST /nodes/a/drain");

  @Test
  void routes_name_the_outage_and_never_the_password() throws Exception {
    try (var postgres = LocalPostgres.start();
        var nodes = OperatedNodes.withShortStoreTimeout()) {
      var a = nodes.start("a", postgres.url());
      use(a, BUSY, 3);
      eventually().until(() -> !run(a, "doctor").contains("WRONG"));
      assertThat(run(a, "doctor")).doesNotContain(postgres.password());

      postgres.kill();
      eventually().until(() -> metric(a, "roster_store_up") == 0);
      for (String route : NEED_THE_STORE) {
        int space = route.indexOf(' ');
        var response = request(a, route.substring(0, space), route.substring(space + 1));
        assertThat(response.status()).as(route).isEqualTo(503);
        assertThat(response.body())
            .contains("cannot be reached", ":" + postgres.port())
            .doesNotContain(postgres.password());
      }
      for (var path : List.of("/health/ready", "/picture", "/names", "/moves", "/metrics")) {
        assertThat(get(a, path)).doesNotContain(postgres.password());
      }
      assertThat(a.view().verdict().level()).isEqualTo("bad");
      assertThat(a.view().verdict().headline())
          .contains("cannot be reached", ":" + postgres.port());
      assertThat(run(a, "doctor"))
          .containsPattern("store +WRONG +the store.* cannot be reached")
          .doesNotContain(postgres.password())
          .endsWith("exit 1");
      assertThat(run(a, "workers")).startsWith("roster: the store").hasLineCount(2);
      assertThat(run(a, "conflicts")).contains("winner", "cannot be reached");

      postgres.restart();
      eventually().until(() -> a.view().verdict().level().equals("good"));
      eventually().until(() -> run(a, "workers").contains("busy/2"));

      execute(postgres, "ALTER SYSTEM SET fsync = off", "SELECT pg_reload_conf()");
      eventually().until(() -> metric(a, "roster_store_warnings") == 1);
      eventually().until(() -> a.view().verdict().headline().contains("fsync"));
      assertThat(run(a, "doctor")).containsPattern("store settings +WRONG +.*fsync");
    }
  }

  @Test
  void the_other_nodes_report_a_member_that_has_lost_only_the_store() throws Exception {
    try (var postgres = LocalPostgres.start();
        var nodes = OperatedNodes.withShortStoreTimeout()) {
      execute(postgres, "CREATE ROLE b SUPERUSER LOGIN PASSWORD '" + postgres.password() + "'");
      var a = nodes.start("a", postgres.url());
      var b = nodes.start("b", postgres.url().replace("user=" + postgres.user(), "user=b"));
      eventually().until(() -> get(a, "/picture").contains("\"side\":[\"a\",\"b\"]"));

      execute(
          postgres,
          "ALTER ROLE b NOLOGIN",
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'b'");
      eventually().until(() -> a.view().verdict().line().contains("b is not on the working side"));
      eventually()
          .untilAsserted(
              () -> assertThat(run(a, "doctor")).containsPattern("all working +WRONG +1 .*: b"));
      eventually().until(() -> b.view().verdict().headline().contains("cannot be reached"));

      execute(postgres, "ALTER ROLE b LOGIN");
      eventually().until(() -> a.view().verdict().level().equals("good"));
      eventually().until(() -> metric(b, "roster_store_working") == 1);
    }
  }

  @Test
  @Requires(Requirement.CHROMIUM)
  void the_page_shows_the_store_a_restore_and_an_outage() throws Exception {
    try (var postgres = LocalPostgres.start();
        var nodes = OperatedNodes.withShortStoreTimeout();
        var playwright =
            Playwright.create(
                new Playwright.CreateOptions()
                    .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
      var a = nodes.start("a", postgres.url());
      nodes.start("b", postgres.url());
      use(a, BRIEF, 300);
      use(a, BUSY, 1_200);
      var problems = new ArrayList<String>();
      Page page =
          playwright
              .chromium()
              .launch(new BrowserType.LaunchOptions().setExecutablePath(chromium()))
              .newPage();
      page.setViewportSize(1440, 900);
      page.setDefaultTimeout((double) TIMEOUT.toMillis());
      page.onPageError(problems::add);
      page.navigate(admin(a).page());

      awaitText(page, "#headline", "2 nodes are up, 1,200 workers running, 300 idle");
      awaitText(page, "#store", ":" + postgres.port());
      awaitText(page, ".island b", "1,200");
      photograph(page, "store-healthy");
      page.click("#tabs >> text=Stored workers");
      page.fill("#filter", "brief/299");
      awaitText(page, "#table", "brief/299");

      postgres.run("pg_dump", "--format=custom", "--file=dump");
      use(a, BUSY, 1);
      assertThat(metric(a, "roster_store_gone_back")).isZero();
      postgres.run("pg_restore", "--dbname=postgres", "--clean", "dump");
      awaitText(page, "#headline", "gone back and lost writes");
      photograph(page, "store-gone-back");
      assertThat(metric(a, "roster_store_gone_back")).isOne();
      assertThat(run(a, "doctor")).containsPattern("store history +WRONG +.*gone back");

      postgres.kill();
      awaitText(page, "#headline", "cannot be reached");
      page.click("#reload");
      awaitText(page, "#count", "cannot be reached");
      photograph(page, "store-away");
      assertThat(page.content()).doesNotContain(postgres.password());
      assertThat(problems).isEmpty();
    }
  }

  private static void execute(LocalPostgres postgres, String... statements) throws Exception {
    try (var connection = DriverManager.getConnection(postgres.url());
        var statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  private static Path chromium() {
    return Stream.of(System.getenv("PATH").split(":"))
        .map(folder -> Path.of(folder, "chromium"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow();
  }

  private static void awaitText(Page page, String selector, String text) {
    page.locator(selector, new Page.LocatorOptions().setHasText(text)).waitFor();
  }

  private static void photograph(Page page, String name) {
    page.screenshot(
        new Page.ScreenshotOptions().setPath(OUTPUT.resolve(name + ".png")).setFullPage(true));
  }
}
