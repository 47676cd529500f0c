package io.roster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that every Java example in the docs equals a region of a test or an example project.
 * {@code -Ddocs.update} copies the regions into the docs, with their imports.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DocsTest {

  private static final Pattern EXAMPLE =
      Pattern.compile(
          "(?:<!-- (?:snippet: (?<type>\\w+)#(?<region>\\w+)|file: (?<file>\\S+)) -->\n)?"
              + "```java\n(?<code>.*?)```\n",
          Pattern.DOTALL);
  private static final Pattern OPTIONS =
      Pattern.compile(
          "<!-- options: (?<property>\\S+) -->\n```\n(?<lines>.*?)```\n", Pattern.DOTALL);
  private static final Pattern FILE =
      Pattern.compile("(<!-- file: (?<path>\\S+) -->\n```\\w*\n).*?```\n", Pattern.DOTALL);
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:|mailto:)([^)\\s]+)");
  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");

  private final Checkout checkout = new Checkout();
  private final Snippets snippets = new Snippets(checkout.endingWith(".java"));

  /** The test classes that documents refer to, by name. */
  private final Map<String, String> sources = new HashMap<>();

  DocsTest() throws IOException {}

  List<Path> documents() {
    return checkout.endingWith(".md");
  }

  @ParameterizedTest
  @MethodSource("documents")
  void every_example_is_a_region_of_a_test(Path document) throws IOException {
    String expected = EXAMPLE.matcher(checkout.read(document)).replaceAll(this::withRegion);
    expected = FILE.matcher(expected).replaceAll(this::withFile);
    if (System.getProperty("docs.update") != null) {
      Files.writeString(checkout.resolve(document), expected);
    }

    assertThat(checkout.read(document)).isEqualTo(expected);
  }

  @Test
  void the_jvm_options_to_copy_are_those_of_the_launcher_and_the_image() {
    String build = checkout.read(Path.of("pom.xml"));

    var copied = OPTIONS.matcher(checkout.read(Path.of("docs/applications/embedding.md")));

    assertThat(copied.results().toList())
        .hasSize(2)
        .allSatisfy(
            block -> {
              var tag = block.group("property");
              assertThat(build.split("</?" + Pattern.quote(tag) + ">", -1)[1].strip().lines())
                  .map(String::strip)
                  .containsExactlyElementsOf(block.group("lines").lines().toList());
            });
  }

  @ParameterizedTest
  @MethodSource("documents")
  void every_link_to_a_file_or_a_heading_leads_somewhere(Path document) {
    List<String> broken =
        LINK.matcher(checkout.read(document))
            .results()
            .map(link -> link.group(1))
            .filter(target -> !leadsSomewhere(document, target))
            .toList();

    assertThat(broken).as("links of %s", document).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("documents")
  void every_test_that_is_referred_to_exists(Path document) {
    var missing = new TreeSet<String>();
    var referred = TEST.matcher(checkout.read(document));
    while (referred.find()) {
      if (!source(referred.group(1)).contains(" " + referred.group(2) + "(")) {
        missing.add(referred.group());
      }
    }

    assertThat(missing).as("tests that %s refers to", document).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {".ci/run", ".ci/long"})
  void a_script_runs_the_stages_that_it_lists_and_that_the_guide_describes(String script) {
    String code = checkout.read(Path.of(script));
    String guide = checkout.read(Path.of("CONTRIBUTING.md"));
    String table = found("(?s)stage of `" + script + "`(.*?)\n\n", guide).getFirst();

    var listed = List.of(found("^all=\\((.*)\\)", code).getFirst().split(" ", -1));

    assertThat(Set.copyOf(found("^(?:run_stage|await_job .* has_failed) (\\w+)", code)))
        .containsExactlyInAnyOrderElementsOf(listed);
    assertThat(found("^\\| `(\\w+)`", table)).isEqualTo(listed);
  }

  @Test
  void a_region_is_cut_out_and_unindented() {
    String source = "class A {\n  // @start region=r\n  int a;\n    int b;\n\n  // @end\n}\n";

    assertThat(snippets.withImports(source, "r")).isEqualTo("int a;\n  int b;\n");
  }

  @Test
  void a_region_gets_the_imports_that_it_uses_and_those_of_its_own_package() {
    String source =
        """
        package io.roster.junit;
        import io.roster.docs.Checkout;
        import java.time.Duration;
        import java.util.List;
        import static java.util.Objects.hash;
        // @start region=r
        hash(TestCluster.class, Checkout.class, Duration.ZERO, "List"); // List
        // @end
        """;

    assertThat(snippets.withImports(source, "r").lines())
        .containsExactly(
            "import static java.util.Objects.hash;",
            "import io.roster.junit.TestCluster;",
            "import java.time.Duration;",
            "",
            "hash(TestCluster.class, Checkout.class, Duration.ZERO, \"List\"); // List");
  }

  private static List<String> found(String regex, String text) {
    return Pattern.compile(regex, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  /** The anchors that GitHub gives to the headings of a page. */
  private static List<String> anchors(String page) {
    return found("^#+ (.*)", page.replaceAll("(?s)```.*?```", "")).stream()
        .map(it -> it.toLowerCase(Locale.ROOT).replaceAll("]\\(.*?\\)|[^\\w -]", ""))
        .map(it -> it.replace(' ', '-'))
        .toList();
  }

  private boolean leadsSomewhere(Path document, String link) {
    String[] parts = link.split("#", -1);
    Path target = parts[0].isEmpty() ? document : document.resolveSibling(parts[0]);
    return Files.exists(checkout.resolve(target))
        && (parts.length == 1 || anchors(checkout.read(target)).contains(parts[1]));
  }

  private String withRegion(MatchResult found) {
    String type = found.group("type");
    if (type == null) {
      assertThat(found.group("file")).as("the source of %s", found.group("code")).isNotNull();
      return Matcher.quoteReplacement(found.group());
    }
    String region = found.group("region");
    return Matcher.quoteReplacement(
        "<!-- snippet: %s#%s -->\n```java\n%s```\n"
            .formatted(type, region, snippets.withImports(source(type), region)));
  }

  private String withFile(MatchResult found) {
    String content = checkout.read(Path.of(found.group("path")));
    return Matcher.quoteReplacement(found.group(1) + content + "```\n");
  }

  private String source(String type) {
    return sources.computeIfAbsent(type, checkout::executed);
  }
}
