package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleasedFilesTest {

  /** Release 1 has no databases and no voters. */
  @Test
  void each_release_has_recorded_its_data() throws IOException {
    for (Release release : Release.from(1).toList()) {
      var names =
          release.number() == 1
              ? List.of("directories.zip", "export.roster.gz")
              : List.of(
                  "directories.zip",
                  "directories-with-voters.zip",
                  "export.roster.gz",
                  "sqlite.db.gz",
                  "postgresql.sql.gz",
                  "facts.properties");

      assertThat(names.stream().map(release::file))
          .as("the files of %s; 'bash .ci/record' writes them", release)
          .allSatisfy(file -> assertThat(file).isNotEmptyFile());
    }
  }
}
