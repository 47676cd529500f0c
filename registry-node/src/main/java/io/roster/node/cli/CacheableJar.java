package io.roster.node.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Copies a library that is compiled for Java 5, and adds the stack maps of later class files. The
 * JVM leaves classes without them out of a cache, and also all that extend them.
 */
final class CacheableJar {
  private CacheableJar() {}

  /** Copies the classes of the jar that has {@code member}. */
  static void copy(Class<?> member, Path target) throws IOException {
    var hierarchy = ClassHierarchyResolver.ofClassLoading(member.getClassLoader()).cached();
    var format =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(hierarchy),
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
    var version = ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);
    ClassTransform withVersion =
        (builder, element) -> builder.with(element instanceof ClassFileVersion ? version : element);
    var withMaps =
        withVersion.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
    var source = member.getProtectionDomain().getCodeSource().getLocation();
    try (var in = new ZipInputStream(source.openStream());
        var out = new ZipOutputStream(Files.newOutputStream(target))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/")) {
          byte[] copy = format.transformClass(format.parse(in.readAllBytes()), withMaps);
          List<VerifyError> errors = format.verify(copy);
          if (!errors.isEmpty()) {
            throw new IOException("cannot convert " + entry.getName(), errors.getFirst());
          }
          out.putNextEntry(new ZipEntry(entry.getName()));
          out.write(copy);
        }
      }
    }
  }
}
