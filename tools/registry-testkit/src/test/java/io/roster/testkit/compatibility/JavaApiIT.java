package io.roster.testkit.compatibility;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.compatibility.IntendedBreaks.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A jar that was compiled against the documented API of the last release links to the new jars. */
@Tag("compatibility")
class JavaApiIT {

  /** Tells a contributor what is guarded. */
  private static final Path LIST = Path.of("target/documented-api.txt");

  @Test
  void the_documented_types_and_members_keep_their_signatures() throws IOException {
    var release = Build.lastRelease();
    var sources = release.files(".*/src/main/java/.*\\.java");
    var documented = new DocumentedApi(JavaApi.of(release), sources, Manual.of(release)).lines();
    Files.write(LIST, documented);
    assertThat(documented).contains("java io.roster.node.RosterNode is a public class");

    var current = JavaApi.of(Build.current()).lines();

    IntendedBreaks.listed()
        .assertExactly(
            Check.JAVA_API,
            documented.stream()
                .filter(line -> !current.contains(line))
                .collect(toMap(line -> line, _ -> "removed or changed")));
  }
}
