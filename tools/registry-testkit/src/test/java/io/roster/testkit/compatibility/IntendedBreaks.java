package io.roster.testkit.compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The entries of {@code intended-breaks.conf}, which explains their format. */
record IntendedBreaks(List<? extends Config> entries) {

  /** A check, with the first words of the names that it reports. One test runs each check. */
  enum Check {
    JAVA_API("java"),
    NAMES(
        "code", "command", "event", "flag", "header", "json", "metric", "option", "query", "route",
        "spring"),
    SNIPPETS("snippet"),
    SNIPPET_TESTS("snippet-test"),
    SLOW_SNIPPET_TESTS("slow-snippet-test"),
    EXAMPLES("example", "example-test"),
    PROGRAMS("program"),
    EXAMPLE_RUNS("example-run");

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<String> kinds;

    Check(String... kinds) {
      this.kinds = Set.of(kinds);
    }

    boolean reports(String name) {
      return kinds.contains(name.split(" ", 2)[0]);
    }
  }

  static IntendedBreaks listed() {
    return of(ConfigFactory.parseResources("intended-breaks.conf"));
  }

  static IntendedBreaks of(Config file) {
    return new IntendedBreaks(file.getConfigList("breaks"));
  }

  /** What is wrong with the entries themselves. */
  List<String> faults(String changelog) {
    String unreleased = oneLine(changelog.split("(?m)^## Release \\d", 2)[0]);
    var faults = new ArrayList<String>();
    for (Config entry : entries) {
      String what = text(entry, "what");
      Stream.of("what", "gain", "step")
          .filter(key -> text(entry, key).isEmpty())
          .forEach(key -> faults.add("\"%s\" has no %s".formatted(what, key)));
      if (!unreleased.contains(text(entry, "step"))) {
        faults.add("the step of \"%s\" is not in CHANGELOG.md above the releases".formatted(what));
      }
    }
    excuses()
        .filter(excuse -> Stream.of(Check.values()).noneMatch(check -> check.reports(excuse)))
        .forEach(excuse -> faults.add("no check reports a name like \"%s\"".formatted(excuse)));
    return faults;
  }

  /**
   * Fails unless the excuses for the check cover exactly what it has found.
   *
   * @param broken the cause of each break, by its name
   */
  void assertExactly(Check check, Map<String, String> broken) {
    var excuses = excuses().filter(check::reports).toList();
    var faults = new ArrayList<String>();
    new TreeMap<>(broken)
        .forEach(
            (name, cause) -> {
              if (excuses.stream().noneMatch(excuse -> matches(excuse, name))) {
                faults.add("%n\"%s\" is broken: %s".formatted(name, cause));
              }
            });
    excuses.stream()
        .filter(excuse -> broken.keySet().stream().noneMatch(name -> matches(excuse, name)))
        .forEach(excuse -> faults.add("%n\"%s\" is excused, but not broken".formatted(excuse)));
    assertThat(faults)
        .withFailMessage(
            "expected the breaks of intended-breaks.conf, got:%s", String.join("", faults))
        .isEmpty();
  }

  private Stream<String> excuses() {
    return entries.stream()
        .filter(entry -> entry.hasPath("excuses"))
        .flatMap(entry -> entry.getStringList("excuses").stream());
  }

  private static boolean matches(String excuse, String name) {
    return name.matches(
        Stream.of(excuse.split("\\*", -1)).map(Pattern::quote).collect(joining(".*")));
  }

  private static String text(Config entry, String key) {
    return entry.hasPath(key) ? oneLine(entry.getString(key)) : "";
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }
}
