package io.roster.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("compatibility")
class JavaApiIT {

  static List<String> artifacts() throws IOException {
    return Build.released().artifacts();
  }

  @ParameterizedTest
  @MethodSource("artifacts")
  void an_artifact_of_the_bom_keeps_its_released_api(String artifact) throws IOException {
    assertThat(Build.current().artifacts()).contains(artifact);

    var breaks =
        ApiBreaks.between(version(Build.released(), artifact), version(Build.current(), artifact));

    assertThat(breaks).as("breaks in %s", artifact).isEmpty();
  }

  private static ApiBreaks.Version version(Build build, String artifact) throws IOException {
    return new ApiBreaks.Version(build.jar(artifact), build.classPath());
  }
}
