package io.roster.node.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Type;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.MessageTypes;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.config.HostPort;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fuzzes the text parsers of the admin port. */
class TextFuzzTest {

  enum Colour {
    RED,
    GREEN
  }

  record Paint(
      Colour colour,
      int layers,
      long area,
      double price,
      boolean wet,
      char grade,
      Duration drying,
      Instant bought,
      ProcessName shop,
      List<Integer> cans,
      Set<String> tags,
      Map<String, Paint> mixed) {}

  record Own(Pid pid, ReplyTo<String> replyTo) {}

  record Anything(Object value) {}

  private static List<byte[]> bytes(String... samples) {
    return Stream.of(samples).map(sample -> sample.getBytes(UTF_8)).toList();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  @Test
  void messages_as_json() {
    var messages =
        new JsonMessages(
            Map.of("paint", Paint.class, "own", Own.class, "any", Anything.class),
            MessageTypes.standard());
    var paint =
        """
        {"colour":"RED","layers":2,"area":-5,"price":1.5e3,"wet":true,"grade":"a","drying":"PT5S",\
        "bought":"2026-01-01T00:00:00Z","shop":{"value":"north"},"cans":[1,2],"tags":["x"],\
        "mixed":%s}\
        """;

    try (var system = ProcessSystem.local("fuzz")) {
      ReplyTo<Object> replyTo = ReplyTo.of(system, new Alias(system.node(), 5));
      Fuzz.decoder(
          bytes(
              "paint\n" + paint.formatted("{}"),
              "paint\n" + paint.formatted("{\"blue\":" + paint.formatted("{}") + "}"),
              "own\n"
                  + "{\"pid\":{\"node\":{\"name\":{\"value\":\"a\"},\"incarnation\":3},\"serial\":4}}",
              "any\n{\"value\":[[[{\"a\":1}]]]}"),
          bytes -> {
            var lines = text(bytes).split("\n", 2);
            return messages.read(lines[0], lines[lines.length - 1], Optional.of(replyTo));
          },
          IllegalArgumentException.class);
    }
  }

  @Test
  void protobuf_messages_as_json() {
    var messages = new JsonMessages(Map.of("type", Type.class), MessageTypes.standard());
    String option = "{\"options\":[{\"value\":{\"@type\":\"t/google.protobuf.%s\",\"value\":%s}}]}";

    Fuzz.decoder(
        bytes(
            "{\"name\":\"a\",\"fields\":[{\"kind\":\"TYPE_BOOL\",\"number\":1,\"packed\":true}]}",
            option.formatted("Timestamp", "\"2026-01-01T00:00:00.5+01:00\""),
            option.formatted("Duration", "\"1.5s\""),
            option.formatted("UInt64Value", "1e3"),
            option.formatted("BytesValue", "\"YQ==\""),
            option.formatted("Struct", "{\"a\":[1,null,{}]}")),
        bytes -> messages.read("type", text(bytes), Optional.empty()),
        IllegalArgumentException.class);
  }

  @Test
  void hosts_and_ports() {
    Fuzz.codec(
        bytes("10.0.0.7:7001", "db-1:7001", "[::1]:7001"),
        bytes -> HostPort.parse(text(bytes)),
        address -> address.toString().getBytes(UTF_8),
        IllegalArgumentException.class);
  }
}
