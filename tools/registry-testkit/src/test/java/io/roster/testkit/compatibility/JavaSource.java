package io.roster.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** A parsed source file. */
record JavaSource(Path file, String text, CompilationUnitTree unit, Trees trees) {

  /** A range of the text, without its end. */
  record Span(int from, int to) {

    boolean contains(long position) {
      return from <= position && position < to;
    }

    boolean overlaps(Span other) {
      return from < other.to && other.from < to;
    }
  }

  static JavaSource parse(Path file) throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var task =
          (JavacTask)
              compiler.getTask(null, files, null, null, null, files.getJavaFileObjects(file));
      var unit = task.parse().iterator().next();
      return new JavaSource(file, Files.readString(file), unit, Trees.instance(task));
    }
  }

  Span span(Tree tree) {
    var positions = trees.getSourcePositions();
    return new Span(
        (int) positions.getStartPosition(unit, tree), (int) positions.getEndPosition(unit, tree));
  }
}
