package io.roster.node.fleet.internal.activation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIllegalStateException;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each row lists all that may follow a state. Everything else throws. */
class TransitionsTest {
  @ParameterizedTest
  @CsvSource({
    "LOADING, STARTING ENDING",
    "STARTING, UNREACHABLE DORMANT SERVING ENDING",
    "UNREACHABLE, STARTING ENDING",
    "DORMANT, STARTING ENDING",
    "SERVING, RESTARTING ENDING",
    "RESTARTING, SERVING ENDING",
    "ENDING, EXITING EXITED",
    "EXITING, EXITED",
    "EXITED, GONE",
    "GONE, ''"
  })
  void a_life_has_only_these_transitions(Life from, String expected) {
    var allowed = Stream.of(Life.values()).filter(next -> isAllowed(() -> from.to(next)));

    assertThat(allowed.map(Life::name).collect(joining(" "))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "UNREAD, PUT, loaded:IDLE",
    "IDLE, PUT, loaded:IDLE sent:IN_FLIGHT",
    "IN_FLIGHT, PUT, abandoned:ABANDONED committed:RELEASING doubted:UNCERTAIN rejected:IDLE sent:IN_FLIGHT",
    "IN_FLIGHT, CONFIRM, abandoned:IDLE committed:RELEASING doubted:UNCERTAIN rejected:IDLE sent:IN_FLIGHT",
    "UNCERTAIN, PUT, abandoned:ABANDONED committed:RELEASING doubted:UNCERTAIN rejected:ABANDONED sent:UNCERTAIN",
    "RELEASING, PUT, released:IDLE",
    "RELEASING, DELETE, released:DELETED",
    "DELETED, DELETE, ''",
    "ABANDONED, PUT, ''"
  })
  void a_write_has_only_these_transitions(Write.Phase from, Change.Kind kind, String expected) {
    var name = new ProcessName("job");
    var header = Ownership.unopened(ShardId.declared(name));
    var change =
        new Change(
            header,
            name,
            kind,
            0,
            ByteString.EMPTY,
            List.of(),
            Optional.empty(),
            false,
            Optional.empty());
    var attempt = new Write.Attempt(change, RowWriter.NOTHING, 1, kind == Change.Kind.DELETE);
    var write = new Write(from, attempt);
    Map<String, Supplier<Write>> events =
        Map.of(
            "loaded", write::loaded,
            "sent", () -> write.sent(attempt),
            "doubted", write::doubted,
            "committed", write::committed,
            "released", write::released,
            "rejected", write::rejected,
            "abandoned", write::abandoned);

    var allowed =
        events.entrySet().stream()
            .filter(it -> isAllowed(it.getValue()))
            .map(it -> it.getKey() + ":" + it.getValue().get().phase());

    assertThat(allowed.sorted().collect(joining(" "))).isEqualTo(expected);
  }

  private static boolean isAllowed(Supplier<?> transition) {
    return catchIllegalStateException(transition::get) == null;
  }
}
