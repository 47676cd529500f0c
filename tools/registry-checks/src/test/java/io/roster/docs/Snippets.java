package io.roster.docs;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns a region of a source file into an example that can be pasted. */
final class Snippets {

  private static final Pattern IMPORT =
      Pattern.compile("^import ((?:static )?[\\w.]+);$", Pattern.MULTILINE);
  private static final Pattern PACKAGE = Pattern.compile("^package ([\\w.]+);$", Pattern.MULTILINE);
  private static final Pattern TEXT = Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"|//.*");
  private static final Pattern UNQUALIFIED = Pattern.compile("(?<![\\w.])\\w+");

  /** The full names of the types in Roster's libraries. */
  private final List<String> library;

  /** The full names of the types in Roster's tests, which a reader cannot import. */
  private final List<String> tests;

  Snippets(List<Path> sources) {
    library = typesIn("src/main/java/", sources);
    tests = typesIn("src/test/java/", sources);
  }

  /** The region, below the imports that it would need in another package. */
  String withImports(String source, String region) {
    String code = cut(source, region);
    Set<String> words =
        UNQUALIFIED
            .matcher(TEXT.matcher(code).replaceAll(""))
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toSet());
    String imports =
        visibleIn(source)
            .filter(name -> words.contains(name.substring(name.lastIndexOf('.') + 1)))
            .filter(name -> tests.stream().noneMatch(test -> (name + ".").contains(test + ".")))
            .distinct()
            .sorted(
                Comparator.comparing((String name) -> !name.startsWith("static "))
                    .thenComparing(Comparator.naturalOrder()))
            .map(name -> "import " + name + ";\n")
            .collect(Collectors.joining());
    return imports.isEmpty() || IMPORT.matcher(code).find() ? code : imports + "\n" + code;
  }

  private Stream<String> visibleIn(String source) {
    var own = PACKAGE.matcher(source).results().map(found -> found.group(1)).toList();
    return Stream.concat(
        IMPORT.matcher(source).results().map(found -> found.group(1)),
        library.stream().filter(name -> own.contains(name.replaceAll("\\.[^.]+$", ""))));
  }

  private static List<String> typesIn(String folder, List<Path> sources) {
    return sources.stream()
        .filter(file -> !file.startsWith("examples"))
        .map(Path::toString)
        .filter(file -> file.contains(folder))
        .map(file -> file.replaceAll(".*" + folder + "|\\.java$", "").replace('/', '.'))
        .toList();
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
}
