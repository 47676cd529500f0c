package io.roster.core.internal.holder;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.holder.HolderEvent.Fact;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.time.Timers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HolderJournalTest {
  private static final Pid PID = new Pid(new NodeId(new NodeName("a"), 1), 7);

  private final Path folder;
  private final List<Runnable> due = new ArrayList<>();
  private final ProcessHolders.Code code =
      new ProcessHolders.Code(() -> "Session", () -> Optional.of(Thread.currentThread()));

  HolderJournalTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void a_process_runs_for_its_names_until_it_releases_them_or_its_code_returns()
      throws IOException {
    var holders = new ProcessHolders(watch(10_000), _ -> Optional.of(code));
    var reports = new ArrayList<StaleCode>();

    holders.owns(PID, "given up", 1);
    holders.releases(PID, "given up");
    holders.loses(PID, "lost", 2);
    holders.releases(PID, "lost");
    holders.killed(PID, code, "Killed", reports::add);
    due.getFirst().run();
    holders.returned(PID);
    holders.leaves(PID, "late", 3);

    assertThat(reports).map(StaleCode::names).containsExactly("lost (token 2)");
    assertThat(events())
        .map(HolderEvent::fact)
        .containsExactly(Fact.OWNS, Fact.RELEASES, Fact.OWNS, Fact.LOSES, Fact.LINGERS, Fact.ENDS);
    assertThat(events().get(4).text().lines()).anyMatch(it -> it.contains("HolderJournalTest"));
  }

  @Test
  void an_interrupted_leader_is_recorded_and_no_text_can_forge_a_line() throws IOException {
    Thread.currentThread().interrupt();
    Holder leader = watch(10_000).leader("a\tb\nc", 5, this);
    leader.lose("first\r\n1\tENDS");
    assertThat(Thread.interrupted()).isTrue();

    assertThat(events()).map(HolderEvent::fact).containsExactly(Fact.OWNS, Fact.LOSES);
    assertThat(events().getFirst().name()).isEqualTo("a b c");
  }

  @Test
  void a_full_journal_says_so_once() throws IOException {
    ZombieWatch watch = watch(1_000);
    for (int i = 0; i < 100; i++) {
      watch.lock(HolderKind.LOCK, "$lock/x", i).end();
    }

    assertThat(events()).hasSizeLessThan(100).filteredOn(it -> it.fact() == Fact.STOPS).hasSize(1);
    assertThat(events().getLast().text()).contains("1000 bytes");
  }

  private ZombieWatch watch(long bytesMax) {
    Timers timers =
        (_, action) -> {
          due.add(action);
          return () -> false;
        };
    return new ZombieWatch(
        () -> 0, timers, new FailureLog(() -> 0, timers), new HolderJournal(folder, bytesMax));
  }

  private List<HolderEvent> events() throws IOException {
    try (var files = Files.list(folder)) {
      return Files.readAllLines(files.findAny().orElseThrow()).stream()
          .map(HolderEvent::parse)
          .toList();
    }
  }
}
