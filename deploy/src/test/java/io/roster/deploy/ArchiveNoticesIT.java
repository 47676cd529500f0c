package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The release archive has the licences and notices of all libraries in it. */
class ArchiveNoticesIT {

  private static final Pattern LIBRARY = Pattern.compile("(?m)^\\S+:(\\S+):(\\S+)\n((?:  .*\n)+)");
  private static final Pattern LICENSE = Pattern.compile("  license: (.*)");
  private static final String LEGAL_FILE =
      "(?i).*(licen[cs]e|notice|copying|copyright|third.?party|about\\.html).*(?<!/|\\.class)";
  private static final String WEBJARS = "META-INF/resources/webjars/";

  private record Library(String name, String version, List<String> licenses) {}

  @AutoClose private final UnpackedArchive archive;
  private final Path licenses;
  private final List<Library> libraries;

  ArchiveNoticesIT(@TempDir Path folder) throws IOException, InterruptedException {
    archive = UnpackedArchive.in(folder);
    licenses = archive.home().resolve("licenses");
    libraries =
        LIBRARY
            .matcher(Files.readString(archive.home().resolve("THIRD-PARTY.txt")))
            .results()
            .map(ArchiveNoticesIT::library)
            .toList();
  }

  private static Library library(MatchResult entry) {
    var named = LICENSE.matcher(entry.group(3)).results().map(it -> it.group(1));
    return new Library(entry.group(1), entry.group(2), named.toList());
  }

  @Test
  void every_jar_is_listed_and_its_legal_files_are_copied() throws IOException {
    for (Path jar : jars()) {
      String file = String.valueOf(jar.getFileName());
      if (file.startsWith("registry-") || file.matches("proto-\\d.*")) {
        continue;
      }
      if (file.equals("commands.aot.jar")) {
        assertThat(archive.home().resolve("THIRD-PARTY.txt"))
            .content()
            .contains(file + " is a modified copy of picocli");
        continue;
      }
      var listed = libraries.stream().filter(it -> file.startsWith(it.name + "-" + it.version));
      Library library = listed.findAny().orElseThrow(() -> new AssertionError("unlisted: " + file));
      try (var zip = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          if (entry.getName().matches(LEGAL_FILE)) {
            assertThat(licenses.resolve(library.name).resolve(entry.getName()))
                .hasBinaryContent(zip.getInputStream(entry).readAllBytes());
          }
        }
      }
    }
  }

  /** A BSD or MIT licence names the authors, so such a library needs a text of its own. */
  @Test
  void every_library_has_the_text_of_a_licence() {
    assertThat(libraries)
        .isNotEmpty()
        .allSatisfy(
            library -> {
              assertThat(library.licenses).isNotEmpty();
              if (library.licenses.stream()
                  .noneMatch(it -> Files.exists(licenses.resolve(it + ".txt")))) {
                assertThat(licenses.resolve(library.name))
                    .isDirectoryRecursivelyContaining("glob:**/LICENSE*");
              }
            });
  }

  @Test
  void every_bundled_script_is_listed_with_the_packages_inside_it() throws IOException {
    int scripts = 0;
    for (Path jar : jars()) {
      try (var zip = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          String name = entry.getName();
          if (name.endsWith(".js") && !name.startsWith("io/roster/")) {
            assertThat(libraries)
                .as("the library of %s in %s", name, jar)
                .anyMatch(it -> name.startsWith(WEBJARS + it.name + "/" + it.version + "/"));
            if (name.endsWith("/echarts.min.js")) {
              assertContentsAreListed(zip, entry);
              scripts++;
            }
          }
        }
      }
    }
    assertThat(scripts).isPositive();
  }

  /** The WebJar has no legal files. After an update, copy them from the npm packages. */
  private void assertContentsAreListed(ZipFile zip, ZipEntry echarts) throws IOException {
    var script = new String(zip.getInputStream(echarts).readAllBytes(), StandardCharsets.UTF_8);
    var zrender = Pattern.compile("zrender:\"([\\d.]+)\"").matcher(script).results().findFirst();

    assertThat(archive.home().resolve("THIRD-PARTY.txt"))
        .content()
        .contains("ZRender " + zrender.orElseThrow().group(1) + " ");
    assertThat(libraries)
        .filteredOn(it -> it.name.equals("echarts"))
        .flatMap(Library::licenses)
        .containsExactly("Apache-2.0");
    assertThat(List.of("echarts/LICENSE", "echarts/NOTICE", "zrender/LICENSE", "tslib/LICENSE.txt"))
        .allSatisfy(file -> assertThat(licenses.resolve(file)).isNotEmptyFile());
  }

  private List<Path> jars() throws IOException {
    try (var files = Files.walk(archive.home())) {
      List<Path> jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
      assertThat(jars).isNotEmpty();
      return jars;
    }
  }
}
