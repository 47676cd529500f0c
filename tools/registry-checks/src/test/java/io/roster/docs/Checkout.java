package io.roster.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The files of the checkout in which the tests run. All paths are relative to its root. */
final class Checkout {

  private final Path root =
      Stream.<Path>iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
          .filter(folder -> Files.exists(folder.resolve("mvnw")))
          .findFirst()
          .orElseThrow(() -> new AssertionError("expected to run inside a checkout"));
  private final Set<Path> files = new TreeSet<>();

  /** Skips build output and hidden directories, which may change during the test. */
  Checkout() throws IOException {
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
            files.add(root.relativize(file));
            return FileVisitResult.CONTINUE;
          }
        });
  }

  List<Path> endingWith(String ending) {
    return files.stream().filter(file -> file.toString().endsWith(ending)).toList();
  }

  Path resolve(Path file) {
    return root.resolve(file);
  }

  String read(Path file) {
    try {
      return Files.readString(resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException("expected a file " + file, e);
    }
  }

  /** The source of a test or of an example project, which the scripts in .ci run. */
  String executed(String type) {
    return endingWith("/" + type + ".java").stream()
        .filter(file -> file.toString().contains("src/test/java") || file.startsWith("examples"))
        .findFirst()
        .map(this::read)
        .orElseThrow(() -> new AssertionError("expected a test class " + type + ", got none"));
  }
}
