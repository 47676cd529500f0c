package io.roster.testkit.page;

import static java.util.stream.Collectors.joining;

import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Starts the installed Chromium, and takes screenshots of the status page. */
final class Chromium {

  static final Path OUTPUT = Path.of("target", "page");

  private static final double TIMEOUT_MILLIS = 90_000;

  private Chromium() {}

  static Playwright playwright() {
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    return Playwright.create(
        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
  }

  /** Playwright needs a path, so a script in {@code folder} runs the command. */
  static Page open(Playwright playwright, Path folder, List<String> command) throws IOException {
    var script = folder.resolve("browser");
    Files.writeString(
        script, command.stream().collect(joining("' '", "#!/bin/sh\nexec '", "' \"$@\"\n")));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    var launch = new BrowserType.LaunchOptions().setExecutablePath(script);
    Page page = playwright.chromium().launch(launch.setTimeout(TIMEOUT_MILLIS)).newPage();
    page.setViewportSize(1440, 900);
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    return page;
  }

  /** Narrow and wide, dark and light. Fails if the page is wider than the window. */
  static void photograph(Page page, String scene) {
    boolean hasDialog = page.locator("#details").isVisible();
    page.evaluate("scrollTo(0, 0)");
    for (int width : List.of(420, 1440)) {
      for (var scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
        page.setViewportSize(width, 900);
        page.emulateMedia(
            new Page.EmulateMediaOptions()
                .setColorScheme(scheme)
                .setReducedMotion(ReducedMotion.REDUCE));
        awaitInPage(
            page,
            "[...document.querySelectorAll('#ring, #cpu > div')].every(it => !it.clientWidth"
                + " || it.querySelector('canvas').width === it.clientWidth)");
        awaitInPage(page, "document.documentElement.scrollWidth <= innerWidth");
        var name = "%s-%d-%s.png".formatted(scene, width, scheme).toLowerCase(Locale.ROOT);
        page.screenshot(
            new Page.ScreenshotOptions().setPath(OUTPUT.resolve(name)).setFullPage(!hasDialog));
      }
    }
  }

  /** Playwright's waitForFunction polls with eval, which the page's security policy forbids. */
  private static void awaitInPage(Page page, String condition) {
    page.waitForCondition(() -> Objects.equals(page.evaluate(condition), true));
  }
}
