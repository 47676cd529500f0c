package io.roster.node.names.internal.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NoteShelvesTest {
  private static final int BYTES_MAX = 1 << 20;

  private final NoteShelves shelves = new NoteShelves(BYTES_MAX, 0);

  private void add(String name, long atMs, OwnerEnd cause, String detail) {
    var grant = OwnerNote.ofState("1", new NodeName("a"), 0);
    shelves.add(new OwnerNote(name, grant, atMs, cause, detail, false));
  }

  @Test
  void the_oldest_names_are_forgotten_at_the_limit_in_bytes() {
    String reason = "x".repeat(100_000);
    OwnerEnd[] causes = OwnerEnd.values();
    IntStream.range(0, 10_000).forEach(i -> add("n" + i, i, causes[i % causes.length], reason));

    List<OwnerNote> kept =
        IntStream.range(0, 10_000).boxed().flatMap(i -> shelves.of("n" + i).stream()).toList();
    assertThat(kept.stream().mapToInt(OwnerNote::bytes).sum()).isBetween(BYTES_MAX / 2, BYTES_MAX);
    assertThat(kept).allMatch(it -> it.detail().length() == OwnerNote.DETAIL_CHARS_MAX);
    long sinceMs = shelves.sinceMs("n0");
    assertThat(shelves.of("n" + sinceMs)).isEmpty();
    assertThat(kept.stream().filter(it -> it.atMs() > sinceMs).count()).isEqualTo(9_999 - sinceMs);
  }

  @Test
  void the_loss_of_many_sessions_hides_neither_a_singleton_nor_a_later_crash() {
    for (int i = 0; i < 100_000; i++) {
      add(i == 5_000 ? "leader" : "session/" + i, i, OwnerEnd.UNREACHABLE, "");
    }
    add("mailer", 100_000, OwnerEnd.CRASHED, "");

    assertThat(shelves.losses().subList(0, 3))
        .map(OwnerNote::name)
        .containsExactly("leader", "session/99999", "mailer");
  }

  @Test
  void a_busy_name_displaces_only_its_own_notes() {
    add("quiet", 0, OwnerEnd.CRASHED, "");
    IntStream.rangeClosed(1, 10_000).forEach(i -> add("busy", i, OwnerEnd.CRASHED, ""));

    assertThat(shelves.of("quiet")).hasSize(1);
    assertThat(shelves.sinceMs("quiet")).isZero();
    assertThat(shelves.sinceMs("busy")).isEqualTo(10_000 - NoteShelves.NOTES_PER_NAME);
  }

  @Test
  void many_names_displace_neither_a_loss_nor_its_correction() {
    add("lost", 0, OwnerEnd.CONFLICT, "");
    add("returned", 0, OwnerEnd.UNREACHABLE, "");
    add("returned", 1, OwnerEnd.CRASHED, "");
    IntStream.range(0, 10_000)
        .forEach(i -> add("n" + i, i, i % 2 == 0 ? OwnerEnd.RELEASED : OwnerEnd.CRASHED, ""));

    assertThat(shelves.of("lost")).hasSize(1);
    assertThat(shelves.of("returned")).hasSize(2);
  }
}
