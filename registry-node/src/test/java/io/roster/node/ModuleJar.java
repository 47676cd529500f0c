package io.roster.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes a jar with a module that installs nothing, and whose class is not on the class path. */
final class ModuleJar {

  private ModuleJar() {}

  /** {@code files} are further entries, by name. */
  static Path write(Path jar, Map<String, String> files) throws IOException {
    try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (var file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue().getBytes(UTF_8));
      }
      out.putNextEntry(new ZipEntry("shop/Shop.class"));
      out.write(moduleClass());
    }
    return jar;
  }

  private static byte[] moduleClass() {
    return ClassFile.of()
        .build(
            ClassDesc.of("shop.Shop"),
            type ->
                type.withInterfaceSymbols(ClassDesc.of(NodeModule.class.getName()))
                    .withMethodBody(
                        ConstantDescs.INIT_NAME,
                        ConstantDescs.MTD_void,
                        ClassFile.ACC_PUBLIC,
                        code ->
                            code.aload(0)
                                .invokespecial(
                                    ConstantDescs.CD_Object,
                                    ConstantDescs.INIT_NAME,
                                    ConstantDescs.MTD_void)
                                .return_()));
  }
}
