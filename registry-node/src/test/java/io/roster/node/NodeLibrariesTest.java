package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeLibrariesTest {

  @Test
  void the_recommended_versions_are_those_of_the_build() {
    assertThat(NodeLibraries.ALL)
        .allSatisfy(
            it -> assertThat(it.version(getClass().getClassLoader())).contains(it.current()));
  }
}
