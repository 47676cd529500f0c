package io.roster.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("compatibility")
class JavaApiIT {

  static List<Arguments> artifacts() throws IOException {
    var all = new ArrayList<Arguments>();
    for (var release : Build.releases()) {
      release.artifacts().forEach(artifact -> all.add(Arguments.of(artifact, release)));
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("artifacts")
  void an_artifact_of_the_bom_keeps_its_released_api(String artifact, Build release)
      throws IOException {
    assertThat(Build.current().artifacts()).contains(artifact);

    var breaks = ApiBreaks.between(version(release, artifact), version(Build.current(), artifact));

    assertThat(breaks).as("breaks in %s", artifact).isEmpty();
  }

  private static ApiBreaks.Version version(Build build, String artifact) throws IOException {
    return new ApiBreaks.Version(build.jar(artifact), build.classPath());
  }
}
