package io.roster.node.common.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.Message;
import com.google.protobuf.SourceContext;
import com.google.protobuf.Struct;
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
          Timestamp   | {"seconds":"2"}                | seconds: 2
          Duration    | "-1.000000005s"                | seconds: -1 nanos: -5
          Duration    | "315576000000s"                | seconds: 315576000000
          FieldMask   | "user.displayName,id"          | paths: ['user.display_name', 'id']
          UInt64Value | "18446744073709551615"         | value: 18446744073709551615
          BoolValue   | true                           | value: true
          BoolValue   | {"value":true}                 | value: true
          BytesValue  | "Pz8_fn5-YQ"                   | value: '???~~~a'
          Field       | {"kind":9,"cardinality":77}    | kind: TYPE_STRING cardinality: 77
          Value       | null                           | null_value: NULL_VALUE
          Value       | {}                             | struct_value {}
          ListValue   | ["1",1]                        | values {string_value: '1'} values {number_value: 1}
          Struct      | {"a":[]}                       | fields {key: 'a' value {list_value {}}}
          Struct      | {fields:{a:{boolValue:true}}}  | fields {key: 'a' value {bool_value: true}}
          Struct      | {"fields":{"a":true}}          | fields {key: 'fields' value {struct_value {fields {key: 'a' value {bool_value: true}}}}}
          Any         | {"typeUrl":"t/x","value":"YQ"} | type_url: 't/x' value: 'a'
          Any         | {"@type":"t/google.protobuf.SourceContext","fileName":"x"} | type_url: 't/google.protobuf.SourceContext' value: '\\n\\001x'
          Option      | {"value":{"@type":"t/google.protobuf.Duration","value":"1s"}} | value {type_url: 't/google.protobuf.Duration' value: '\\b\\001'}
          """)
  void the_standard_form_and_that_of_a_reply_are_read(String name, String json, String expected)
      throws Exception {
    assertThat(messages.argument(name, type(name), json))
        .isEqualTo(TextFormat.parse(expected, type(name)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Timestamp  | "2026-03-04T10:15:30"       | a time with an offset
          Timestamp  | "0000-12-31T00:00:00Z"      | the years 1 to 9999
          Duration   | 5                           | such as 1.5s
          Duration   | "315576000001s"             | at most 10,000 years
          Int32Value | 2147483648                  | a whole number from
          Struct     | {"a":[1e999]}               | at a[0]: expected a number in the range
          Option     | {"value":{"@type":"t/x.Y"}} | at value.@type: expected type.googleapis.com/
          DescriptorProtos$FieldDescriptorProto | {"label":77} | at label: expected one of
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
  void the_standard_form_is_written_on_request(String name, String json) throws Exception {
    var standard = messages.inForm("standard");
    var reply = List.of(standard.argument(name, type(name), json));

    assertThat(standard.writeUnder("reply", reply)).hasToString("{\"reply\":[" + json + "]}");
  }

  @Test
  void null_is_a_value_in_a_record_too() {
    Setting setting = messages.argument("setting", Setting.class, "{value:null}");

    assertThat(setting.value().hasNullValue()).isTrue();
  }

  @Test
  void people_see_the_fields_while_the_key_keeps_its_form() {
    var found = new Found(List.of(SourceContext.newBuilder().setFileName("x").build()));

    var body = messages.writeUnder("reply", found);

    assertThat(JsonMessages.readable(body, "reply"))
        .hasToString("{\"files\":[{\"fileName\":\"x\"}]}");
    assertThat(body.get("reply").toString()).contains("\"fileName_\":\"x\"");
    assertThat(messages.writeUnder("reply", new Found(List.of())))
        .hasToString("{\"reply\":{\"files\":[]}}");
  }

  @Test
  void a_message_with_a_map_can_be_shown() {
    var body = messages.writeUnder("reply", messages.argument("f", Struct.class, "{a:true}"));

    assertThat(body).hasToString("{\"reply\":{\"fields\":[[\"a\",{\"boolValue\":true}]]}}");
  }

  private static Class<? extends Message> type(String name) throws ClassNotFoundException {
    return Class.forName("com.google.protobuf." + name).asSubclass(Message.class);
  }
}
