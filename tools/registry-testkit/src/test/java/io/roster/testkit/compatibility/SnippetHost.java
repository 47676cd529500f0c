package io.roster.testkit.compatibility;

import static java.util.stream.Collectors.toSet;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import io.roster.testkit.compatibility.JavaSource.Span;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A test class whose regions are snippets of the manual.
 *
 * @param snippets the regions, by names like {@code snippet NamesGuideTest#register}
 */
record SnippetHost(JavaSource source, Map<String, Span> snippets) {

  static SnippetHost of(JavaSource source, List<String> regions) {
    var snippets = new TreeMap<String, Span>();
    for (String region : regions) {
      int from = source.text().indexOf("// @start region=" + region + "\n");
      if (from < 0) {
        throw new AssertionError("expected the region " + region + " in " + source.file());
      }
      String name = "snippet " + typeIn(source).getSimpleName() + "#" + region;
      snippets.put(name, new Span(from, source.text().indexOf("// @end", from)));
    }
    return new SnippetHost(source, snippets);
  }

  String className() {
    return source.unit().getPackageName() + "." + typeIn(source).getSimpleName();
  }

  Optional<String> snippetAt(long position) {
    return snippets.entrySet().stream()
        .filter(it -> it.getValue().contains(position))
        .map(Map.Entry::getKey)
        .findAny();
  }

  /**
   * For each snippet, the name of the first test that runs it. The other tests of the class may
   * assert what the manual does not promise.
   */
  List<String> tests() {
    return snippets.values().stream()
        .map(snippet -> firstTestThatReaches(member -> source.span(member).overlaps(snippet)))
        .toList();
  }

  String firstTestThatUses(String type) {
    return firstTestThatReaches(member -> words(member).contains(type));
  }

  /**
   * A test reaches the members that it names, and those that they reach. If no test does, an
   * extension reads the member for all tests, and this returns the first.
   */
  private String firstTestThatReaches(Predicate<Tree> isWanted) {
    var reaching = new HashSet<String>();
    List<? extends Tree> members = typeIn(source).getMembers();
    Set<String> more;
    do {
      more =
          members.stream()
              .filter(it -> isWanted.test(it) || !Collections.disjoint(words(it), reaching))
              .flatMap(SnippetHost::name)
              .collect(toSet());
    } while (reaching.addAll(more));
    return members.stream()
        .filter(it -> it instanceof MethodTree method && isTest(method))
        .flatMap(SnippetHost::name)
        .min(Comparator.comparing(test -> !reaching.contains(test)))
        .map(test -> test.replace("()", ""))
        .orElseThrow(() -> new AssertionError("expected a test in " + className()));
  }

  /** The unqualified identifiers, and the methods that are called as {@code name()}. */
  private static Set<String> words(Tree member) {
    String code = member.toString().replaceAll("(?s)\"(?:\\\\.|[^\"\\\\])*+\"|/\\*\\*.*?\\*/", "");
    var calls = Manual.found("(?<![.\\w])((?<=::)\\w+|\\w+(?=\\())", code).map(it -> it + "()");
    return Stream.concat(Manual.found("(?<![.\\w])(\\w+)", code), calls).collect(toSet());
  }

  private static boolean isTest(MethodTree method) {
    return method.getModifiers().getAnnotations().stream()
        .anyMatch(annotation -> annotation.getAnnotationType().toString().endsWith("Test"));
  }

  private static Stream<String> name(Tree member) {
    return switch (member) {
      case MethodTree it -> Stream.of(it.getName() + "()");
      case VariableTree it -> Stream.of(it.getName().toString());
      case ClassTree it -> Stream.of(it.getSimpleName().toString());
      default -> Stream.empty();
    };
  }

  private static ClassTree typeIn(JavaSource source) {
    return (ClassTree) source.unit().getTypeDecls().getFirst();
  }
}
