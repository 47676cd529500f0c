package io.roster.testkit.compatibility;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a release shows to its users. The pages for contributors are not part of it.
 *
 * @param pages the text of the README, of the manual and of the examples' READMEs
 * @param examples the text of the example projects
 * @param recipes the text of the recipes and dashboards in {@code deploy}
 */
record Manual(String pages, String examples, String recipes) {

  /** The demo is a part of Roster, and may use its internal classes. */
  static final String EXAMPLES = "examples/(?!registry-demo/)[^/]+/";

  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");

  static Manual of(Build release) throws IOException {
    String pages = "README\\.md|docs/(?!contributors/|ARCHITECTURE).*\\.md|examples/.*\\.md";
    return new Manual(
        read(release.files(pages)),
        read(release.files(EXAMPLES + ".*\\.(java|py|properties)")),
        read(release.files("deploy/(compose\\.yaml|(?!src/|registry-app/)[^/]+/.*)")));
  }

  /** The code blocks of the pages whose language matches the regular expression. */
  Stream<String> blocks(String language) {
    return BLOCK
        .matcher(pages)
        .results()
        .filter(block -> block.group(1).matches(language))
        .map(block -> block.group(2));
  }

  /** The code between backticks in the text of the pages. */
  Stream<String> spans() {
    return found("`([^`\n]+)`", BLOCK.matcher(pages).replaceAll(""));
  }

  /** The first group of each match. */
  static Stream<String> found(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }

  private static String read(List<Path> files) throws IOException {
    var text = Stream.<String>builder();
    for (Path file : files) {
      text.add(Files.readString(file));
    }
    return text.build().collect(joining("\n"));
  }
}
