package io.roster.testkit.compatibility;

import static io.roster.testkit.compatibility.Manual.found;
import static java.util.stream.Collectors.toCollection;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the names of a survey that a release documents. Some kinds of name are always documented:
 * commands and flags by {@code --help}, options by {@code reference.conf}, Spring properties by the
 * starter's metadata, and the HTTP port by {@code openapi.json}.
 */
record DocumentedNames(Manual manual) {

  /** A table of keys or of one key's values, or a line about JSON. */
  private static final String ABOUT_KEYS =
      "(?m)^(\\| (?:key|`\\w+`) \\|.*\n\\| -(?:.+\n)+|.*(?:JSON|response|the keys? `).*)";

  SortedSet<String> among(Set<String> survey) {
    return survey.stream()
        .filter(name -> isDocumented(name, survey))
        .collect(toCollection(TreeSet::new));
  }

  private boolean isDocumented(String name, Set<String> survey) {
    String[] words = name.split(" ", 2);
    if (name.contains(" /v1")) {
      return true;
    }
    return switch (words[0]) {
      case "route" -> hasRoute(words[1]);
      case "json" -> hasKey(words[1]);
      case "metric" -> hasMetric(words[1]) && !hasLabels(name, survey);
      default -> true;
    };
  }

  /** A line has the path, and the method unless that is GET. */
  private boolean hasRoute(String route) {
    String[] words = route.split(" ", 3);
    String path = "(?<=[ `\\d])" + words[1].replace("{}", "\\{\\w+}") + "(?=[`? ]|$)";
    return linesWith(path).anyMatch(line -> words[0].equals("GET") || line.contains(words[0]));
  }

  /** A section names the command or the route, and says that the word is a key. */
  private boolean hasKey(String name) {
    if (name.matches("[A-Z]+ /.*") && !hasRoute(name)) {
      return false;
    }
    String source = found("(?:roster |/)([\\w-]+)", name).findFirst().orElse(name);
    String key = "`" + name.substring(name.lastIndexOf('.') + 1) + "`";
    return Stream.of(manual.pages().split("(?m)^##+ "))
        .filter(Pattern.compile("(`|roster |[` ]/)" + source + "[` /?]").asPredicate())
        .flatMap(section -> found(ABOUT_KEYS, section))
        .anyMatch(passage -> passage.contains(key));
  }

  /** A line has the metric, its label and the label's value. */
  private boolean hasMetric(String series) {
    if (!series.startsWith("roster_")) {
      return true;
    }
    String[] parts = found("([^{=\"}]+)", series).toArray(String[]::new);
    // The series of a histogram follow from its name.
    String metric = parts[0].replaceFirst("(?<=_seconds)(_bucket|_count|_sum)$", "($1)?");
    return linesWith("\\b" + metric + "\\b")
        .anyMatch(
            line ->
                (parts.length < 2
                        || parts[1].matches("node|le")
                        || line.contains('`' + parts[1] + '`'))
                    && (parts.length < 3
                        || line.matches(".*[`\"]" + Pattern.quote(parts[2]) + "[`\"].*")));
  }

  /** The bare name of a metric adds nothing if the survey has seen its series. */
  private static boolean hasLabels(String name, Set<String> survey) {
    return survey.contains(name + "{node}");
  }

  private Stream<String> linesWith(String regex) {
    return Stream.of(manual.pages(), manual.recipes())
        .flatMap(String::lines)
        .filter(Pattern.compile(regex).asPredicate());
  }
}
