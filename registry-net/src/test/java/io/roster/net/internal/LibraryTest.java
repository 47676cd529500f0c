package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LibraryTest {

  private static final String NETTY = "io/netty/channel/Channel.class";
  private static final String NETTY_VERSION =
      "META-INF/maven/io.netty/netty-transport/pom.properties";
  private static final String PROTOBUF = "com/google/protobuf/Message.class";
  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  private final Path folder;
  private final List<URL> classPath = new ArrayList<>();

  LibraryTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void one_message_names_every_old_library_with_both_versions_and_the_property()
      throws IOException {
    add(Map.of(NETTY, "", NETTY_VERSION, "version=4.1.130.Final"));
    add(Map.of(PROTOBUF, "", MANIFEST, bundle("com.google.protobuf", "3.25.5")));

    assertThatIllegalStateException()
        .isThrownBy(this::check)
        .withMessageContainingAll(
            "netty-transport: expected 4.2.10 or newer, got: 4.1.130.Final",
            "<netty.version>4.2.22.Final</netty.version>",
            "got: 3.25.5",
            "<protobuf-java.version>");
  }

  @ParameterizedTest
  @ValueSource(strings = {"4.2.10.Final", "4.2.100.Final", "4.10.0", "5.0.0-SNAPSHOT"})
  void versions_are_compared_as_numbers(String version) throws IOException {
    add(Map.of(NETTY, "", NETTY_VERSION, "version=" + version));

    assertThatNoException().isThrownBy(this::check);
  }

  @Test
  void a_relocated_copy_in_another_jar_is_ignored() throws IOException {
    add(Map.of(NETTY_VERSION, "version=4.2.9.Final"));
    add(Map.of(NETTY, "", NETTY_VERSION, "version=4.2.22.Final"));

    assertThatNoException().isThrownBy(this::check);
  }

  @Test
  void the_version_of_an_application_that_merges_all_jars_is_ignored() throws IOException {
    add(Map.of(NETTY, "", PROTOBUF, "", MANIFEST, bundle("com.example.shop", "1.0")));

    assertThatNoException().isThrownBy(this::check);
  }

  private static String bundle(String name, String version) {
    return "Bundle-SymbolicName: %s\nBundle-Version: %s\n".formatted(name, version);
  }

  private void add(Map<String, String> files) throws IOException {
    var entry = Files.createTempDirectory(folder, "library");
    for (var file : files.entrySet()) {
      var path = entry.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    classPath.add(entry.toUri().toURL());
  }

  private void check() throws IOException {
    try (var loader = new URLClassLoader(classPath.toArray(URL[]::new), null)) {
      Library.require(Library.NETWORK, loader);
    }
  }
}
