package io.roster.testkit.drill.internal.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.internal.holder.HolderJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppJournalsTest {

  @Test
  void the_journals_of_ended_jvms_are_merged_by_time_without_a_torn_line(@TempDir Path root)
      throws IOException {
    var journals = new AppJournals(root);
    write(journals, "a", "1\tOWNS\t1\tLOCK\tx\t1\t\n30\tENDS\t1\tLOCK\t\t0\t\n40\tOW");
    write(journals, AppJournals.LOAD, "2\tOWNS\t1\tLOCK\ty\t1\t\n");

    assertThat(read(journals, 20)).containsExactly("a OWNS", "client 77 OWNS", "client 77 gone");
    assertThat(read(journals, 50)).containsExactly("a ENDS", "a gone");
    assertThat(read(journals, 60)).isEmpty();
  }

  private static void write(AppJournals journals, String folder, String text) throws IOException {
    String path = journals.variables(folder).getOrDefault(HolderJournal.VARIABLE, "");
    Files.writeString(Path.of(path, "77-1.tsv"), text);
  }

  private static List<String> read(AppJournals journals, long millis) {
    return journals.read(Duration.ofMillis(millis), Duration::ofMillis).stream()
        .map(it -> it.jvm().place() + " " + it.event().map(e -> e.fact().name()).orElse("gone"))
        .toList();
  }
}
