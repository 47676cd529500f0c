package io.roster.node.common.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Date;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedSet;
import org.junit.jupiter.api.Test;

class JsonMessagesTest {

  sealed interface Counter {}

  record Add(long amount, List<String> tags) implements Counter {}

  record Get(ReplyTo<Long> replyTo) implements Counter {}

  record Ping(String text) {}

  record Own(NodeId node) {}

  private final JsonMessages messages =
      new JsonMessages(
          Map.of("counter", Counter.class, "ping", Ping.class, "own", Own.class),
          MessageTypes.standard());

  @Test
  void variants_of_a_sealed_type_and_records_have_names() {
    assertThat(messages.names()).containsExactly("counter.Add", "counter.Get", "own", "ping");
  }

  @Test
  void a_message_is_made_of_its_components() {
    assertThat(messages.read("counter.Add", "{\"amount\":3,\"tags\":[\"x\"]}", Optional.empty()))
        .isEqualTo(new Add(3, List.of("x")));
    assertThat(messages.read("ping", "{\"text\":\"hi\"}", Optional.empty()))
        .isEqualTo(new Ping("hi"));
  }

  @Test
  void a_call_fills_the_reply_handle_in() {
    try (var system = ProcessSystem.local("a")) {
      ReplyTo<Object> replyTo = ReplyTo.of(system, new Alias(system.node(), 5));

      assertThat(messages.read("counter.Get", "", Optional.of(replyTo)))
          .isEqualTo(new Get(ReplyTo.of(system, new Alias(system.node(), 5))));
    }
  }

  @Test
  void sending_a_message_with_a_reply_handle_is_refused() {
    assertThatThrownBy(() -> messages.read("counter.Get", "{}", Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("use call");
  }

  @Test
  void unknown_types_missing_components_and_malformed_json_are_refused() {
    assertThatThrownBy(() -> messages.read("counter.Take", "{}", Optional.empty()))
        .hasMessageContaining("expected one of [counter.Add, counter.Get, own, ping]");
    assertThatThrownBy(() -> messages.read("counter", "{}", Optional.empty()))
        .hasMessageContaining("expected one of");
    assertThatThrownBy(() -> messages.read("counter.Add", "{\"amount\":3}", Optional.empty()))
        .hasMessageContaining("expected the component tags");
    for (var json : List.of("{", "[]", "7", "{\"text\":{}}")) {
      assertThatThrownBy(() -> messages.read("ping", json, Optional.empty()))
          .as(json)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void a_constructor_exception_is_reported_with_its_message() {
    var json = "{\"node\":{\"name\":{\"value\":\"a\"},\"incarnation\":0}}";

    assertThatThrownBy(() -> messages.read("own", json, Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected JSON that fits own")
        .hasMessageContaining("expected an incarnation from 1");
  }

  record Wait(Duration time) {}

  @Test
  void a_duration_is_iso_text_and_must_not_be_null() {
    var waits = new JsonMessages(Map.of("wait", Wait.class), MessageTypes.standard());

    assertThat(waits.read("wait", "{\"time\":\"PT2S\"}", Optional.empty()))
        .isEqualTo(new Wait(Duration.ofSeconds(2)));
    assertThat(waits.write(Duration.ofSeconds(2)).getAsString()).isEqualTo("PT2S");
    assertThatThrownBy(() -> waits.read("wait", "{\"time\":null}", Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @SuppressWarnings("ArrayRecordComponent") // the case under test
  record Everyday(
      BigDecimal price,
      Currency currency,
      URI link,
      ZonedDateTime at,
      ZoneId zone,
      YearMonth month,
      Date date,
      NavigableMap<LocalDate, Integer> days,
      Deque<String> queue,
      SequencedSet<String> tags,
      int[] numbers,
      Optional<LocalDate> due,
      List<OptionalInt> counts,
      Path file) {}

  @Test
  void everyday_types_and_classes_with_a_codec_are_read_and_written() {
    var codec =
        MessageTypes.builder()
            .codec("path", Path.class, String.class, Path::toString, Path::of)
            .build();
    var everyday = new JsonMessages(Map.of("everyday", Everyday.class), codec);
    var json =
        """
        {"price":1.50,"currency":"EUR","link":"urn:isbn:1",\
        "at":"2026-03-01T10:15+01:00[Europe/Paris]","zone":"Asia/Tokyo","month":"2026-03",\
        "date":"2026-03-01T00:00:00Z","days":{"2026-03-01":2},"queue":["b","a"],"tags":["z","y"],\
        "numbers":[1,2],"due":"2026-04-01","counts":[3,null],"file":"notes.txt"}\
        """;

    Object message = everyday.read("everyday", json, Optional.empty());

    assertThat(everyday.write(message)).hasToString(json);
    assertThat(everyday.write(Path.of("a"))).hasToString("\"a\"");
  }
}
