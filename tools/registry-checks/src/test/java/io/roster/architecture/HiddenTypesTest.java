package io.roster.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tag {@code @hidden} keeps a type out of the Javadoc, but a release still freezes it. */
class HiddenTypesTest {

  /** Maven runs the tests in the folder of their module. */
  private static final Path ROOT = Path.of("../..");

  private static final Pattern MODULE = Pattern.compile("(\\w+/)?registry-[\\w-]+");

  @Test
  void only_released_types_are_hidden_outside_internal_packages() throws IOException {
    List<String> released =
        Resources.readLines(Resources.getResource("released-hidden-types.txt"), UTF_8);

    assertThat(hiddenTypes(sourcesWithTheTag()))
        .as("types with @hidden; move a new one to a package named internal")
        .containsExactlyInAnyOrderElementsOf(released);
  }

  @Test
  void nested_types_count_but_methods_and_internal_types_do_not(@TempDir Path folder)
      throws IOException {
    var api =
        """
        package shop;
        public class Cart {
          /** @hidden */
          public void clear() {}
          /** @hidden */
          @Deprecated public record Row() {}
        }
        """;
    var internal = "package shop.internal.rows; /** @hidden */ public class Table {}";

    var sources =
        List.of(
            Files.writeString(folder.resolve("Cart.java"), api),
            Files.writeString(folder.resolve("Table.java"), internal));

    assertThat(hiddenTypes(sources)).containsExactly("shop.Cart.Row");
  }

  private static List<Path> sourcesWithTheTag() throws IOException {
    var sources = new ArrayList<Path>();
    try (var modules = Files.find(ROOT, 2, (path, _) -> isModule(path))) {
      for (Path module : modules.toList()) {
        try (var files = Files.walk(module.resolve("src/main/java"))) {
          for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
            if (Files.readString(file).contains("@hidden")) {
              sources.add(file);
            }
          }
        }
      }
    }
    return sources;
  }

  private static boolean isModule(Path path) {
    return MODULE.matcher(ROOT.relativize(path).toString()).matches()
        && Files.isDirectory(path.resolve("src/main/java"));
  }

  private static List<String> hiddenTypes(List<Path> sources) throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      var task = (JavacTask) compiler.getTask(null, files, null, null, null, units);
      var finder = new Finder(DocTrees.instance(task));
      for (var unit : task.parse()) {
        String name = String.valueOf(unit.getPackageName());
        if (!(name + ".").contains(".internal.")) {
          finder.scan(unit, name);
        }
      }
      return finder.found;
    }
  }

  /** The argument of a visit is the name of the package or type around it. */
  private static final class Finder extends TreePathScanner<@Nullable Void, String> {
    private final List<String> found = new ArrayList<>();
    private final DocTrees docs;

    Finder(DocTrees docs) {
      this.docs = docs;
    }

    @Override
    public @Nullable Void visitClass(ClassTree type, String outer) {
      String name = outer + "." + type.getSimpleName();
      DocCommentTree comment = docs.getDocCommentTree(getCurrentPath());
      if (comment != null
          && comment.getBlockTags().stream().anyMatch(it -> it.getKind() == DocTree.Kind.HIDDEN)) {
        found.add(name);
      }
      return super.visitClass(type, name);
    }
  }
}
