package io.roster.node.internal.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * A Spring Boot application, unpacked into plain jars.
 *
 * @param classNames those of the application, and of each library that uses Roster
 */
record BootJar(List<Path> classPath, List<String> classNames) {

  private static final String CLASSES = "BOOT-INF/classes/";
  private static final String LIBRARIES = "BOOT-INF/lib/";

  static boolean isOne(ZipFile jar) {
    return jar.stream().anyMatch(entry -> entry.getName().startsWith(CLASSES));
  }

  /** No name of an entry becomes the name of a file, so nothing is written outside the folder. */
  static BootJar unpack(ZipFile jar, Path folder) throws IOException {
    Path application = Files.createTempFile(folder, "classes", ".jar");
    var classPath = new ArrayList<>(List.of(application));
    try (var classes = new ZipOutputStream(Files.newOutputStream(application))) {
      classes.setLevel(Deflater.NO_COMPRESSION);
      for (ZipEntry entry : jar.stream().filter(it -> !it.isDirectory()).toList()) {
        try (InputStream in = jar.getInputStream(entry)) {
          if (entry.getName().startsWith(CLASSES)) {
            classes.putNextEntry(new ZipEntry(entry.getName().substring(CLASSES.length())));
            in.transferTo(classes);
          } else if (entry.getName().startsWith(LIBRARIES) && entry.getName().endsWith(".jar")) {
            classPath.add(Path.of(application + "." + classPath.size() + ".jar"));
            Files.copy(in, classPath.getLast());
          }
        }
      }
    }
    var classNames = new ArrayList<String>();
    for (Path part : classPath) {
      try (var file = new ZipFile(part.toFile())) {
        List<? extends ZipEntry> candidates =
            Collections.list(file.entries()).stream().filter(BootJar::isCandidate).toList();
        if (part.equals(application) || usesRoster(file, candidates)) {
          candidates.stream().map(BootJar::classNameOf).sorted().forEach(classNames::add);
        }
      }
    }
    return new BootJar(classPath, classNames);
  }

  /** Leaving out the largest libraries of every such jar saves most of the reading. */
  private static boolean isCandidate(ZipEntry entry) {
    String name = entry.getName();
    return name.endsWith(".class")
        && !name.contains("-")
        && !name.startsWith("org/springframework/")
        && !name.startsWith("com/hazelcast/")
        && !name.startsWith("io/netty/")
        && !name.startsWith("io/roster/spring/")
        && !BuildClassLoader.isShared(classNameOf(entry));
  }

  private static String classNameOf(ZipEntry entry) {
    String name = entry.getName();
    return name.substring(0, name.length() - ".class".length()).replace('/', '.');
  }

  private static boolean usesRoster(ZipFile library, List<? extends ZipEntry> classes)
      throws IOException {
    for (ZipEntry entry : classes) {
      try (InputStream in = library.getInputStream(entry)) {
        if (new String(in.readAllBytes(), ISO_8859_1).contains("io/roster/")) {
          return true;
        }
      }
    }
    return false;
  }
}
