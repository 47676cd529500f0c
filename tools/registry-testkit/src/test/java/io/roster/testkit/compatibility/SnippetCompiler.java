package io.roster.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import io.roster.testkit.compatibility.JavaSource.Span;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles the tests that hold snippets. Only an error inside a snippet is a break, because the
 * code around it may use classes that the manual does not show.
 *
 * <p>After an error, it edits the sources and compiles again: a method with an error aborts the
 * test that calls it, and any other declaration with an error is deleted. So all tests that do not
 * need the faulty code still run.
 *
 * @param sources a copy of the tests, with the classes that they use
 */
record SnippetCompiler(Path sources, List<String> classPath, Path classes) {

  private static final String ABORT =
      "{ throw new org.opentest4j.TestAbortedException(\"needs code that no longer compiles\"); }";

  private record Failure(Path file, long position, String message) {}

  private record Edit(Span span, String replacement) {}

  /** Returns the first error of each snippet that has one. */
  Map<String, String> compile(List<SnippetHost> hosts) throws IOException {
    var files = hosts.stream().map(host -> host.source().file()).toList();
    List<Failure> errors = javac(files);
    var broken = new TreeMap<String, String>();
    for (Failure error : errors) {
      hosts.stream()
          .filter(host -> host.source().file().equals(error.file()))
          .flatMap(host -> host.snippetAt(error.position()).stream())
          .forEach(snippet -> broken.putIfAbsent(snippet, error.message()));
    }
    while (!errors.isEmpty()) {
      for (var inFile : errors.stream().collect(groupingBy(Failure::file)).entrySet()) {
        disable(JavaSource.parse(inFile.getKey()), inFile.getValue());
      }
      errors = javac(files);
    }
    return broken;
  }

  private List<Failure> javac(List<Path> files) throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    var diagnostics = new DiagnosticCollector<JavaFileObject>();
    var options =
        List.of(
            "-proc:none",
            "-parameters",
            "-Xmaxerrs",
            "10000",
            // Otherwise an error in one class hides an incomplete switch in another.
            "--should-stop=ifError=FLOW",
            "-d",
            Files.createDirectories(classes).toString(),
            "-sourcepath",
            sources.toString(),
            "-cp",
            String.join(File.pathSeparator, classPath));
    try (var manager = compiler.getStandardFileManager(null, null, UTF_8)) {
      var units = manager.getJavaFileObjectsFromPaths(files);
      var _ = compiler.getTask(null, manager, diagnostics, options, null, units).call();
    }
    return diagnostics.getDiagnostics().stream()
        .filter(it -> it.getKind() == Diagnostic.Kind.ERROR)
        .map(
            it -> {
              if (it.getSource() == null) {
                throw new AssertionError(it.toString());
              }
              return new Failure(
                  Path.of(it.getSource().toUri()), it.getPosition(), it.getMessage(Locale.ROOT));
            })
        .toList();
  }

  private static void disable(JavaSource source, List<Failure> errors) throws IOException {
    var declarations =
        Stream.concat(source.unit().getImports().stream(), source.unit().getTypeDecls().stream())
            .toList();
    var edits =
        errors.stream()
            .flatMap(error -> edit(source, declarations, error.position()).stream())
            .sorted(Comparator.comparingInt(edit -> edit.span().from()))
            .toList();
    var text = new StringBuilder();
    int copied = 0;
    for (Edit edit : edits) {
      if (edit.span().from() >= copied) { // otherwise it is inside the edit before it
        text.append(source.text(), copied, edit.span().from()).append(edit.replacement());
        copied = edit.span().to();
      }
    }
    text.append(source.text(), copied, source.text().length());
    if (source.text().contentEquals(text)) {
      throw new AssertionError("expected errors that an edit removes, got: " + errors);
    }
    Files.writeString(source.file(), text);
  }

  /** Disables the innermost declaration around the position. */
  private static Optional<Edit> edit(JavaSource source, List<? extends Tree> trees, long position) {
    return trees.stream()
        .filter(tree -> source.span(tree).contains(position))
        .findFirst()
        .map(
            tree -> {
              var deletion = new Edit(source.span(tree), "");
              return switch (tree) {
                case MethodTree method
                    when method.getBody() != null
                        && source.span(method.getBody()).contains(position) ->
                    new Edit(source.span(method.getBody()), ABORT);
                case ClassTree type -> edit(source, removable(type), position).orElse(deletion);
                default -> deletion;
              };
            });
  }

  /** The members, without the components of a record. */
  private static List<? extends Tree> removable(ClassTree type) {
    return type.getMembers().stream()
        .filter(
            member ->
                type.getKind() != Tree.Kind.RECORD
                    || !(member instanceof VariableTree field)
                    || field.getModifiers().getFlags().contains(Modifier.STATIC))
        .toList();
  }
}
