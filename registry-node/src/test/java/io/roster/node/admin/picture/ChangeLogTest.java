package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChangeLogTest {

  private final ChangeLog log = new ChangeLog();
  private final Map<String, String> workers = new HashMap<>();

  private long addWorkers() {
    for (int i = 0; i < 20_000; i++) {
      workers.put("w" + i, "a");
    }
    log.update("workers", workers);
    return log.since(0).version();
  }

  @Test
  void a_reader_gets_only_the_rows_that_changed_since_its_version() {
    long seen = addWorkers();
    workers.put("w1", "b");
    log.update("workers", workers);
    workers.remove("w2");
    log.update("workers", workers);

    var changes = log.since(seen);

    assertThat(changes.complete()).isFalse();
    assertThat(changes.changed()).isEqualTo(Map.of("workers", Map.of("w1", "b")));
    assertThat(changes.removed()).isEqualTo(Map.of("workers", List.of("w2")));
    assertThat(log.since(changes.version()).changed()).isEmpty();
    assertThat(log.since(changes.version()).removed()).isEmpty();
  }

  @Test
  void a_reader_that_is_new_or_has_missed_too_many_removals_gets_everything() {
    long seen = addWorkers();
    log.update("workers", Map.of("w1", "a"));

    for (long version : List.of(0L, seen, Long.MAX_VALUE)) {
      assertThat(log.since(version).complete()).isTrue();
      assertThat(log.since(version).changed()).isEqualTo(Map.of("workers", Map.of("w1", "a")));
    }
  }
}
