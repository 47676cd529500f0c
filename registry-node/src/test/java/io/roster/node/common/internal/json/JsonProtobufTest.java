package io.roster.node.common.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.gson.JsonParser;
import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.SourceContext;
import com.google.protobuf.TextFormat;
import com.google.protobuf.Value;
import io.roster.net.codec.MessageTypes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonProtobufTest {

  sealed interface Search {}

  record Found(List<SourceContext> files) implements Search {}

  record Setting(Value value) {}

  private final JsonMessages messages =
      new JsonMessages(Map.of("search", Search.class), MessageTypes.standard());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Timestamp   | "1970-01-01T01:00:02.5+01:00"  | seconds: 2 nanos: 500000000
          Timestamp   | "0001-01-01T00:00:00Z"         | seconds: -62135596800
          Duration    | "-1.000000005s"                | seconds: -1 nanos: -5
          Duration    | "315576000000s"                | seconds: 315576000000
          FieldMask   | "user.displayName,id"          | paths: ['user.display_name', 'id']
          UInt64Value | "18446744073709551615"         | value: 18446744073709551615
          BoolValue   | true                           | value: true
          BytesValue  | "Pz8_fn5-YQ"                   | value: '???~~~a'
          Field       | {"kind":9,"cardinality":77}    | kind: TYPE_STRING cardinality: 77
          Value       | null                           | null_value: NULL_VALUE
          StringValue | "2026-02-30T10:15:30Z"         | value: '2026-02-30T10:15:30Z'
          Value       | {}                             | struct_value {}
          ListValue   | ["1",1]                        | values {string_value: '1'} values {number_value: 1}
          Struct      | {"a":[]}                       | fields {key: 'a' value {list_value {}}}
          Struct      | {"fields":{"a":true}}          | fields {key: 'fields' value {struct_value {fields {key: 'a' value {bool_value: true}}}}}
          Any         | {"@type":"t/google.protobuf.SourceContext","fileName":"x"} | type_url: 't/google.protobuf.SourceContext' value: '\\n\\001x'
          Option      | {"value":{"@type":"t/google.protobuf.Duration","value":"1s"}} | value {type_url: 't/google.protobuf.Duration' value: '\\b\\001'}
          """)
  void the_standard_form_is_read(String name, String json, String expected) throws Exception {
    assertThat(messages.argument(name, type(name), json))
        .isEqualTo(TextFormat.parse(expected, type(name)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Timestamp     | "2026-03-04T10:15:30"            | timestamp
          Timestamp     | "2026-02-30T10:15:30Z"           | timestamp
          Timestamp     | "04-03-2026T10:15:30Z"           | timestamp
          Timestamp     | "0000-12-31T00:00:00Z"           | timestamp
          Timestamp     | {"seconds":2}                    | google.protobuf.Timestamp
          Duration      | "1,5s"                           | duration
          Duration      | 5                                | duration
          Duration      | "315576000001s"                  | duration
          Int32Value    | 2147483648                       | int32
          Int32Value    | 1.5                              | int32
          UInt64Value   | 1e500000000                      | UInt64Value
          UInt32Value   | "1e-500000000"                   | UInt32Value
          FloatValue    | 1e39                             | float
          DoubleValue   | 1e999                            | double
          Struct        | {"a":1,"a":2}                    | at a: expected this key once
          SourceContext | {"fileNam":"x"}                  | fileNam
          SourceContext | {"fileName":"x","file_name":"y"} | already been set
          Any           | {"typeUrl":"t/x","value":"YQ"}   | type url
          Option        | {"value":{"@type":"t/x.Y"}}      | t/x.Y
          DescriptorProtos$FieldDescriptorProto | {"label":77} | 77
          DescriptorProtos$UninterpretedOption$NamePart | {} | name_part
          """)
  void a_value_that_does_not_fit_is_refused(String name, String json, String error) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> messages.argument(name, type(name), json))
        .withMessageContaining(error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Timestamp   | "1970-01-01T00:00:02.500Z"
          Duration    | "-1.000000005s"
          FieldMask   | "user.displayName,id"
          UInt64Value | "18446744073709551615"
          DoubleValue | "NaN"
          Field       | {"kind":"TYPE_STRING","cardinality":77}
          Value       | null
          Struct      | {"a":null,"b":[1.5]}
          Struct      | {"fields":[]}
          Any         | {"@type":"t/google.protobuf.SourceContext","fileName":"x"}
          """)
  void the_standard_form_is_written(String name, String json) throws Exception {
    var reply = List.of(messages.argument(name, type(name), json));

    assertThat(
            List.of(messages.write(reply), messages.writeState(reply), messages.writeReply(reply)))
        .allSatisfy(written -> assertThat(written).hasToString("[" + json + "]"));
  }

  @Test
  void null_is_a_value_in_a_record_too() {
    Setting setting = messages.argument("setting", Setting.class, "{\"value\":null}");

    assertThat(setting.value().hasNullValue()).isTrue();
  }

  @Test
  void a_message_in_a_record_has_the_standard_form_and_an_error_names_its_place() {
    String json = "{\"files\":[{\"fileName\":\"x\"}]}";

    assertThat(messages.write(messages.argument("f", Found.class, json))).hasToString(json);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> messages.argument("f", Found.class, json.replace("Name", "Name_")))
        .withMessageContainingAll("at files[0]", "fileName_");
  }

  @Test
  void an_any_holds_the_types_of_registered_messages_only() {
    String json = "{\"@type\":\"t/google.protobuf.SourceContext\",\"fileName\":\"x\"}";
    var without = new JsonMessages(Map.of(), MessageTypes.standard());
    Any any = messages.argument("f", Any.class, json);

    assertThatIllegalArgumentException().isThrownBy(() -> without.argument("f", Any.class, json));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> without.write(any))
        .withMessageContaining("SourceContext");
  }

  @Test
  void deep_nesting_is_refused_with_a_short_message() {
    assertThat(
            messages.argument("f", Value.class, "[".repeat(100) + "]".repeat(100)).hasListValue())
        .isTrue();
    for (int depth : List.of(102, 100_000)) {
      assertThatIllegalArgumentException()
          .isThrownBy(
              () -> messages.argument("f", Value.class, "[".repeat(depth) + "]".repeat(depth)))
          .withMessageMatching("(?s)(?=.*at most 100 nested).{1,400}");
    }
  }

  @Test
  void the_commands_show_the_readable_copy_from_a_node_of_version_9() {
    var body =
        JsonParser.parseString("{\"reply\":{\"a_\":1},\"replyByFields\":{\"a\":1}}")
            .getAsJsonObject();

    assertThat(JsonMessages.readable(body, "reply")).hasToString("{\"a\":1}");
  }

  private static Class<? extends Message> type(String name) throws ClassNotFoundException {
    return Class.forName("com.google.protobuf." + name).asSubclass(Message.class);
  }
}
