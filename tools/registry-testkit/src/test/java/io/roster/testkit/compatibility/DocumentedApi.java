package io.roster.testkit.compatibility;

import static io.roster.testkit.compatibility.Manual.found;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the part of a Java API that a manual shows, in its code or in its text.
 *
 * <p>A type is shown if the manual names it, or if a shown member takes or returns it. A member of
 * such a type is shown if the manual uses its name. Text has no types, so that includes all
 * overloads. Internal, hidden and deprecated declarations are never shown.
 */
final class DocumentedApi {

  private final JavaApi api;
  private final Set<String> candidates;
  private final Set<String> leftOut = new HashSet<>();
  private final Set<String> words;
  private final Set<String> calls;
  private final Set<String> constructed;
  private final String text;

  /** The sources are those of the API. They tell what is hidden or deprecated. */
  DocumentedApi(JavaApi api, List<Path> sources, Manual manual) throws IOException {
    this.api = api;
    for (Path file : sources) {
      if (Pattern.compile("@hidden|@deprecated").matcher(Files.readString(file)).find()) {
        var source = JavaSource.parse(file);
        for (Tree type : source.unit().getTypeDecls()) {
          leaveOut(source, type, source.unit().getPackageName() + ".");
        }
      }
    }
    candidates =
        api.publicTypes()
            .filter(type -> !type.matches(".*\\.(internal|wire|proto)\\..*"))
            .filter(type -> leftOut.stream().noneMatch(it -> (type + "$").startsWith(it + "$")))
            .collect(toSet());
    String programs =
        (manual.examples() + manual.blocks("java|kotlin").collect(joining()))
            .replaceAll("(?s)\"(?:\\\\.|[^\"\\\\\n])*+\"|//[^\n]*|/\\*.*?\\*/", "");
    String spans = manual.spans().collect(joining("\n"));
    String code = programs + "\n" + spans;
    text = manual.pages() + programs;
    words = found("(\\w+)", code).collect(toSet());
    calls =
        Stream.of(
                found("(\\w+)\\(", code),
                found("(?:::|\\b[A-Z]\\w*\\.)(\\w+)", code),
                found("(?m)^(\\w+)$", spans),
                found("\\b([A-Z_]+)\\b", code))
            .flatMap(names -> names)
            .collect(toSet());
    constructed =
        Stream.concat(found("new (?:\\w+\\.)*(\\w+)", code), found("(\\w+)::new", code))
            .collect(toSet());
  }

  SortedSet<String> lines() {
    var lines = new TreeSet<String>();
    var shown = new HashSet<String>();
    var parameters = new HashSet<String>();
    var open = new ArrayDeque<>(candidates.stream().filter(this::isNamed).toList());
    while (!open.isEmpty()) {
      String type = open.remove();
      if (!candidates.contains(type) || !shown.add(type)) {
        continue;
      }
      api.variants(type).stream().filter(it -> words.contains(simple(it))).forEach(open::add);
      for (var member : api.members(type).filter(it -> isShown(type, it)).toList()) {
        lines.add(member.line());
        typesIn(member.signature()).forEach(open::add);
        typesIn(member.signature().replaceFirst("\\).*", "")).forEach(parameters::add);
      }
    }
    for (String type : shown) {
      api.header(type, it -> shown.contains(it) || it.matches("java\\..*(Closeable|Exception)"))
          .forEach(lines::add);
      // Any other interface may get further abstract methods.
      if (isImplemented(type) || (parameters.contains(type) && isFunctional(type))) {
        api.contract(type).forEach(lines::add);
      }
    }
    return lines;
  }

  /** A nested type counts only if the types around it are named too. */
  private boolean isNamed(String type) {
    return words.containsAll(List.of(type.substring(type.lastIndexOf('.') + 1).split("\\$")));
  }

  private boolean isShown(String type, JavaApi.Member member) {
    if (leftOut.contains(member.declaration())
        || Set.of("equals", "hashCode", "toString").contains(member.name())) {
      return false;
    }
    return member.name().equals("<init>")
        ? constructed.contains(simple(type))
        : calls.contains(member.name())
            // A record pattern calls the accessors.
            || (api.components(type).contains(member.name()) && text.contains(simple(type) + "("));
  }

  private boolean isFunctional(String type) {
    var methods = api.abstractMethods(type).toList();
    return methods.size() == 1 && leftOut.stream().noneMatch(it -> it.startsWith(type + "."));
  }

  private boolean isImplemented(String type) {
    String named =
        "(?:[Ii]mplement\\w* (?:\\S+ ){0,3}?|new )\\W*(?:\\w+\\.)*" + simple(type) + "\\b";
    return Pattern.compile(named).matcher(text).find();
  }

  private void leaveOut(JavaSource source, Tree tree, String prefix) {
    String comment = source.trees().getDocComment(TreePath.getPath(source.unit(), tree));
    boolean isLeftOut = comment != null && comment.matches("(?s).*@(hidden|deprecated).*");
    if (tree instanceof ClassTree type) {
      String name = prefix + type.getSimpleName();
      if (isLeftOut) {
        leftOut.add(name);
      }
      for (Tree member : type.getMembers()) {
        leaveOut(source, member, name + (member instanceof ClassTree ? "$" : "."));
      }
    } else if (isLeftOut && tree instanceof MethodTree method) {
      leftOut.add(prefix + method.getName() + "/" + method.getParameters().size());
    }
  }

  private static Stream<String> typesIn(String signature) {
    return found("L([\\w/$]+)[;<]", signature).map(type -> type.replace('/', '.'));
  }

  private static String simple(String type) {
    return type.replaceFirst(".*[.$]", "");
  }
}
