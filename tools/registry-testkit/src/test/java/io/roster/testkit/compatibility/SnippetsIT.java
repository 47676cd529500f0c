package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.compatibility.IntendedBreaks.Check;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * The snippets of the last release's manual compile and run on the new jars, inside that release's
 * tests. {@link ExamplesIT} covers the snippets that come from example projects.
 */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SnippetsIT {

  private static final String TESTS = "src/test/java/";

  @AutoClose private final Shell shell = new Shell("snippets");
  private final Path sources = shell.folder().resolve("sources");
  private final Path classes = shell.folder().resolve("classes");
  private final List<SnippetHost> hosts = new ArrayList<>();
  private final Set<String> methods = new TreeSet<>();
  private final Map<String, String> errors = new TreeMap<>();

  SnippetsIT() throws IOException {}

  @BeforeAll
  @Timeout(value = 15, unit = MINUTES)
  void compile() throws IOException {
    var release = Build.lastRelease();
    String pages = Manual.of(release).pages();
    var copies = new TreeMap<String, Path>();
    for (Path file : release.files("(?!examples/).*/" + TESTS + ".*/[A-Z]\\w*\\.java")) {
      Path copy = chooseMemory(copy(file, sources, TESTS));
      copies.put(file.getFileName().toString().replace(".java", ""), copy);
    }
    for (String type : Manual.found("<!-- snippet: (\\w+)#", pages).distinct().toList()) {
      Path file = copies.get(type);
      if (file == null) {
        assertThat(release.files(Manual.EXAMPLES + ".*/" + type + "\\.java")).isNotEmpty();
        continue;
      }
      var regions = Manual.found("<!-- snippet: " + type + "#(\\w+)", pages).toList();
      var host = SnippetHost.of(JavaSource.parse(file), regions);
      hosts.add(host);
      Path test = copies.get(type + "IT");
      if (test != null) { // the snippet is a whole program
        var starter = SnippetHost.of(JavaSource.parse(test), List.of());
        hosts.add(starter);
        methods.add(starter.firstTestThatUses(type));
      } else if (!host.source().text().contains("Requirement.DOCKER")) { // no image is built here
        methods.addAll(host.tests());
      }
    }
    errors.putAll(new SnippetCompiler(sources, libraries(), classes).compile(hosts));
    String runner = SnippetRunner.class.getName().replace('.', '/') + ".class";
    copy(Path.of("target/test-classes", runner), classes, "test-classes/");
  }

  @Test
  void the_snippets_compile() {
    assertThat(hosts).isNotEmpty();
    IntendedBreaks.listed().assertExactly(Check.SNIPPETS, errors);
  }

  @Test
  void the_tests_of_the_snippets_pass() throws Exception {
    IntendedBreaks.listed().assertExactly(Check.SNIPPET_TESTS, run("snippet-test", "!slow"));
  }

  @Test
  @Tag("slow")
  void the_slow_tests_of_the_snippets_pass() throws Exception {
    IntendedBreaks.listed()
        .assertExactly(Check.SLOW_SNIPPET_TESTS, run("slow-snippet-test", "slow"));
  }

  /** Returns the failures. Prints the runs that code outside the snippets has aborted. */
  private Map<String, String> run(String kind, String tags) throws Exception {
    String compiled =
        hosts.stream()
            .map(SnippetHost::className)
            .filter(name -> Files.exists(classes.resolve(name.replace('.', '/') + ".class")))
            .distinct()
            .collect(joining(","));
    var classPath = Stream.concat(Stream.of(classes.toString()), libraries().stream()).toList();
    var arguments =
        List.of(SnippetRunner.class.getName(), tags, compiled, String.join(",", methods));
    var runner = shell.java(kind, classPath, arguments);
    assertThat(Shell.failure(runner)).isEmpty();
    var results = runner.lines().stream().filter(line -> line.startsWith("result ")).toList();
    assertThat(results).as("the results in %s", runner.out()).isNotEmpty();
    var failures = new TreeMap<String, String>();
    for (String result : results) {
      String[] words = result.split(" ", 4);
      switch (words[1]) {
        case "FAILED" -> failures.put(kind + " " + words[2], words[3] + ", see " + runner.log());
        case "ABORTED" -> System.out.println("cannot run " + words[2] + " " + words[3]);
        default -> {}
      }
    }
    return failures;
  }

  /** The new jars, and the libraries for tests. */
  private static List<String> libraries() throws IOException {
    var build = Build.current();
    var others =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.endsWith(".jar") && !Path.of(entry).startsWith(build.root()));
    return Stream.concat(build.classPath().stream(), others).distinct().toList();
  }

  /** Takes the changelog's step for nodes with workers. A later {@code withStore} overrides it. */
  private static Path chooseMemory(Path source) throws IOException {
    String options = "NodeOptions\\.loopback\\((?:[^()]|\\((?:[^()]|\\(\\))*\\))*\\)";
    String text = Files.readString(source).replaceAll(options, "$0.withStore(\"memory\")");
    return Files.writeString(source, text);
  }

  /** Keeps the part of the file's path that follows {@code base}. */
  private static Path copy(Path file, Path folder, String base) throws IOException {
    String path = file.toString();
    Path copy = folder.resolve(path.substring(path.lastIndexOf(base) + base.length()));
    Files.createDirectories(copy.getParent());
    return Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
  }
}
