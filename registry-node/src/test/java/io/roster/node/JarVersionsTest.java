package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.node.config.NodeOptions;
import io.roster.node.internal.ModuleLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarVersionsTest {

  private static final String MANIFEST = "META-INF/MANIFEST.MF";
  private static final String OWN = "META-INF/maven/com.example/shop/pom.properties";
  private static final String LIBRARY = "META-INF/maven/com.example/library/pom.properties";

  @TempDir private Path folder;

  @Test
  void the_manifest_comes_before_the_file_of_maven() throws IOException {
    var files = Map.of(MANIFEST, "Implementation-Version: 2.0\n", OWN, "version=1.0");

    assertThat(versionOf(List.of(files))).isEqualTo("2.0");
  }

  @Test
  void a_plain_jar_of_maven_has_its_version() throws IOException {
    var files = Map.of(MANIFEST, "Manifest-Version: 1.0\n", OWN, "version=1.10");

    assertThat(versionOf(List.of(files))).isEqualTo("1.10");
  }

  @Test
  void the_version_of_an_included_library_is_not_taken() throws IOException {
    assertThat(versionOf(List.of(Map.of(OWN, "version=1.0", LIBRARY, "version=7")))).isEmpty();
  }

  @Test
  void several_jars_show_each_version_once() throws IOException {
    var first = Map.of(OWN, "version=1.0");

    assertThat(versionOf(List.of(first, Map.of(), first, Map.of(OWN, "version=3"))))
        .isEqualTo("1.0, 3");
  }

  @Test
  void a_version_that_does_not_fit_is_cut_if_it_was_found_and_refused_if_it_was_set() {
    var options = NodeOptions.loopback("a");

    assertThat(options.withFoundAppVersion("1\n" + "x".repeat(99)).appVersion())
        .startsWith("1 x")
        .hasSize(100);
    assertThat(options.withAppVersion("x".repeat(100)).appVersion()).hasSize(100);
    for (String version : List.of("x".repeat(101), "1\n2")) {
      assertThatThrownBy(() -> options.withAppVersion(version))
          .hasMessageContaining("one line and at most 100 characters");
    }
  }

  private String versionOf(List<Map<String, String>> jars) throws IOException {
    var paths = new ArrayList<Path>();
    for (var files : jars) {
      paths.add(ModuleJar.write(Files.createTempFile(folder, "a shop", ".jar"), files));
    }
    return JarVersions.of(ModuleLoader.fromJars(paths));
  }
}
