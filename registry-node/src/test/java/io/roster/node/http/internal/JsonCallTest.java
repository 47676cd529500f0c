package io.roster.node.http.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.roster.net.codec.MessageTypes;
import io.roster.node.common.internal.json.JsonMessages;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonCallTest {

  record Cell(int row) {}

  record Sheet(Map<Cell, Double> cells, Optional<String> title, Struct extra, BytesValue raw) {}

  private final JsonMessages messages = new JsonMessages(Map.of(), MessageTypes.standard());

  @Test
  void a_reply_is_written_as_a_request_is_read() {
    var extra =
        Struct.newBuilder()
            .putFields("a", Value.newBuilder().setNullValue(NullValue.NULL_VALUE).build())
            .build();
    var sheet =
        new Sheet(
            Map.of(new Cell(1), Double.NaN),
            Optional.empty(),
            extra,
            BytesValue.of(ByteString.copyFromUtf8("é")));
    assertThat(messages.argument("sheet", Sheet.class, messages.writeReply(sheet).toString()))
        .isEqualTo(sheet);
  }

  @Test
  void a_reply_that_cannot_be_written_says_that_the_call_has_run() {
    assertThatThrownBy(() -> JsonCall.write(String.class, messages::writeReply))
        .isInstanceOfSatisfying(
            HttpFailure.class,
            failure ->
                assertThat(failure.body())
                    .containsEntry("code", "reply_unusable")
                    .containsEntry("mayHaveRun", true));
  }
}
