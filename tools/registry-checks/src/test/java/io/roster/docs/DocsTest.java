package io.roster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that every Java example in the docs equals a region of a test or an example project.
 * {@code -Ddocs.update} copies the regions into the docs.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DocsTest {

  private static final Pattern EXAMPLE =
      Pattern.compile(
          "(?:<!-- snippet: (?<type>\\w+)#(?<region>\\w+) -->\n)?```java\n(?<code>.*?)```\n",
          Pattern.DOTALL);
  private static final Pattern OPTIONS =
      Pattern.compile(
          "<!-- options: (?<property>\\S+) -->\n```\n(?<lines>.*?)```\n", Pattern.DOTALL);
  private static final Pattern FILE =
      Pattern.compile("(<!-- file: (?<path>\\S+) -->\n```\\w*\n).*?```\n", Pattern.DOTALL);
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:|#|mailto:)([^)#\\s]+)");
  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");

  private final Path root = root();

  /** The test classes that documents refer to, by name. */
  private final Map<String, String> sources = new HashMap<>();

  Stream<Path> documents() throws IOException {
    return files(".md").stream().map(root::relativize);
  }

  @ParameterizedTest
  @MethodSource("documents")
  void every_example_is_a_region_of_a_test(Path document) throws IOException {
    String text = Files.readString(root.resolve(document));

    String expected =
        EXAMPLE
            .matcher(text)
            .replaceAll(
                found -> {
                  assertThat(found.group("type"))
                      .as("the region of the example in %s: %s", document, found.group("code"))
                      .isNotNull();
                  String code = region(found.group("type"), found.group("region"));
                  return Matcher.quoteReplacement(
                      "<!-- snippet: %s#%s -->\n```java\n%s```\n"
                          .formatted(found.group("type"), found.group("region"), code));
                });
    expected = FILE.matcher(expected).replaceAll(this::withFile);
    if (System.getProperty("docs.update") != null) {
      Files.writeString(root.resolve(document), expected);
    }

    assertThat(Files.readString(root.resolve(document))).isEqualTo(expected);
  }

  @Test
  void the_jvm_options_to_copy_are_those_of_the_launcher_and_the_image() throws IOException {
    String build = Files.readString(root.resolve("pom.xml"));

    var copied = OPTIONS.matcher(Files.readString(root.resolve("docs/applications/embedding.md")));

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
  void every_link_to_a_file_leads_somewhere(Path document) throws IOException {
    Path folder = root.resolve(document).resolveSibling("").toAbsolutePath();

    List<String> broken =
        LINK.matcher(Files.readString(root.resolve(document)))
            .results()
            .map(link -> link.group(1))
            .filter(target -> !Files.exists(folder.resolve(target)))
            .toList();

    assertThat(broken).as("links of %s", document).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("documents")
  void every_test_that_is_referred_to_exists(Path document) throws IOException {
    var missing = new TreeSet<String>();
    var referred = TEST.matcher(Files.readString(root.resolve(document)));
    while (referred.find()) {
      if (!source(referred.group(1)).contains(" " + referred.group(2) + "(")) {
        missing.add(referred.group());
      }
    }

    assertThat(missing).as("tests that %s refers to", document).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {".ci/run", ".ci/long"})
  void a_script_runs_the_stages_that_it_lists_and_that_the_guide_describes(String script)
      throws IOException {
    String code = Files.readString(root.resolve(script));
    String guide = Files.readString(root.resolve("CONTRIBUTING.md"));
    String table = found("(?s)stage of `" + script + "`(.*?)\n\n", guide).getFirst();

    var listed = List.of(found("^all=\\((.*)\\)", code).getFirst().split(" ", -1));

    assertThat(Set.copyOf(found("^(?:run_stage|await_job .* has_failed) (\\w+)", code)))
        .containsExactlyInAnyOrderElementsOf(listed);
    assertThat(found("^\\| `(\\w+)`", table)).isEqualTo(listed);
  }

  @Test
  void a_region_is_cut_out_and_unindented() {
    String source = "class A {\n  // @start region=r\n  int a;\n    int b;\n\n  // @end\n}\n";

    assertThat(cut(source, "r")).isEqualTo("int a;\n  int b;\n");
  }

  private static List<String> found(String regex, String text) {
    return Pattern.compile(regex, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  private String withFile(MatchResult found) {
    try {
      String content = Files.readString(root.resolve(found.group("path")));
      return Matcher.quoteReplacement(found.group(1) + content + "```\n");
    } catch (IOException e) {
      throw new AssertionError("expected a file " + found.group("path"), e);
    }
  }

  private String region(String type, String region) {
    return cut(source(type), region);
  }

  private String source(String type) {
    return sources.computeIfAbsent(
        type,
        _ -> {
          try {
            for (Path file : files(type + ".java")) {
              if (file.endsWith(type + ".java") && isExecuted(root.relativize(file).toString())) {
                return Files.readString(file);
              }
            }
          } catch (IOException e) {
            throw new AssertionError("cannot read the test class " + type, e);
          }
          throw new AssertionError("expected a test class " + type + ", got none");
        });
  }

  /** The scripts .ci/examples and .ci/tutorial run the example projects. */
  private static boolean isExecuted(String file) {
    return file.contains("src/test/java")
        || file.matches("examples/(rooms|shop|auctions|greeter)/.*");
  }

  /** Skips build output and hidden directories, which may change during the test. */
  private List<Path> files(String ending) throws IOException {
    var found = new TreeSet<Path>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            String name = String.valueOf(folder.getFileName());
            boolean isOurs =
                folder.equals(root) || !(name.startsWith(".") || name.equals("target"));
            return isOurs ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(ending)) {
              found.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return List.copyOf(found);
  }

  private static String cut(String source, String region) {
    String start = "// @start region=" + region + "\n";
    int from = source.indexOf(start);
    int to = source.indexOf("// @end", Math.max(from, 0));
    if (from < 0 || to < 0) {
      throw new AssertionError("expected a region " + region + " with an end, got none");
    }
    return source.substring(from + start.length(), to).stripTrailing().stripIndent() + "\n";
  }

  private static Path root() {
    return Stream.<Path>iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
        .filter(folder -> Files.exists(folder.resolve("mvnw")))
        .findFirst()
        .orElseThrow(() -> new AssertionError("expected to run inside a checkout"));
  }
}
