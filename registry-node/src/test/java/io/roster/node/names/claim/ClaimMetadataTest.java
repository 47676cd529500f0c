package io.roster.node.names.claim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.ProcessName;
import io.roster.net.codec.MessageTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClaimMetadataTest {
  record Tagged(Map<String, String> labels) {}

  private static Map<String, String> packed(Map<String, String> metadata) {
    return Claim.checkedMetadata(new ProcessName("n"), metadata);
  }

  @Test
  void metadata_keeps_every_length_and_character() {
    for (int length = 0; length <= 500; length++) {
      String key = "k".repeat(length);
      var plain = Map.of(key, "é".repeat(length), "名", "😀\0", "kz", "");
      Map<String, String> packed = packed(plain);

      assertThat(packed)
          .isEqualTo(plain)
          .isEqualTo(packed(new HashMap<>(plain)))
          .hasSameHashCodeAs(plain);
      assertThat(plain).isEqualTo(packed);
      assertThat(packed.get(key + "k")).isNull();
    }
  }

  @Test
  void a_lone_surrogate_becomes_the_question_mark_that_other_nodes_get() {
    assertThat(packed(Map.of("\udc00k", "v\ud800"))).isEqualTo(Map.of("?k", "v?"));
  }

  @Test
  void metadata_cannot_change() {
    Map<String, String> packed = packed(Map.of("k", "v"));

    assertThatThrownBy(() -> packed.put("k", "w"))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(() -> packed.remove("x")).isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(packed::clear).isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void metadata_is_encoded_as_a_plain_map() throws Exception {
    var codec = MessageTypes.standard().codecOf(Tagged.class);
    var plain = Map.of("k", "v");

    assertThat(codec.encode(new Tagged(packed(plain)))).isEqualTo(codec.encode(new Tagged(plain)));
    assertThat(serialized(packed(plain))).isEqualTo(serialized(plain));
  }

  private static byte[] serialized(Object value) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ObjectOutputStream(bytes)) {
      out.writeObject(value);
    }
    return bytes.toByteArray();
  }
}
