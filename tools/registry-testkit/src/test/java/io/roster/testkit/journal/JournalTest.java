package io.roster.testkit.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerRef;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JournalTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build();
  private final ServerRef<Journal.Message> journal =
      ServerRef.of(system, system.start(new Journal(_ -> {})).pid().orElseThrow());

  @AfterEach
  void close() {
    system.close();
  }

  @Test
  void a_repeated_write_is_answered_as_the_first_time_and_applied_once() {
    assertThat(write(2)).isEqualTo(1);
    assertThat(write(2)).isEqualTo(1);

    assertThat(contents().byWriter()).containsEntry("ada", Entries.NONE.with(2));
  }

  @Test
  void a_write_is_still_known_when_others_have_written_much_since() {
    write(1);
    for (long number = 1; number <= 100; number++) {
      write("eve", number);
    }

    write(1);

    assertThat(contents().byWriter()).containsEntry("ada", Entries.NONE.with(1));
  }

  @Test
  void a_reply_tells_how_many_earlier_numbers_are_missing() {
    assertThat(write(1)).isZero();
    assertThat(write(4)).isEqualTo(2);
  }

  @Test
  void every_attempt_is_recorded_also_if_it_repeats_a_write() {
    for (long attempt : new long[] {1, 3}) {
      journal
          .<Long>call(replyTo -> new Journal.Write("ada", 1, replyTo, attempt), TIMEOUT)
          .orElseThrow();
    }

    assertThat(contents().attempts()).containsEntry("ada", Entries.NONE.with(1).with(3));
  }

  private long write(long number) {
    return write("ada", number);
  }

  private long write(String writer, long number) {
    return journal
        .<Long>call(replyTo -> new Journal.Write(writer, number, replyTo, number), TIMEOUT)
        .orElseThrow();
  }

  private Journal.Contents contents() {
    return journal.<Journal.Contents>call(Journal.Read::new, TIMEOUT).orElseThrow();
  }
}
