package io.roster.net.codec.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatePartTest {
  @Test
  void a_field_needs_its_own_copy_only_until_a_state_has_been_joined() {
    byte[] copy = "field".getBytes(UTF_8);
    var field = new StatePart(null, copy, List.of());
    StatePart first = around(field, "()");
    assertThat(first.bytes().toStringUtf8()).isEqualTo("(field)");

    Arrays.fill(copy, (byte) '?');

    assertThat(around(first, "[]").bytes().toStringUtf8()).isEqualTo("[(field)]");
    assertThat(around(field, "{}").bytes().toStringUtf8()).isEqualTo("{field}");
    assertThat(first.bytes().toStringUtf8()).isEqualTo("(field)");
  }

  private static StatePart around(StatePart child, String own) {
    return new StatePart(null, own.getBytes(UTF_8), List.of(new StatePart.Child(1, child)));
  }
}
