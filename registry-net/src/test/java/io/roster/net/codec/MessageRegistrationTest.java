package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which types can be messages, and under which aliases. */
@Timeout(60)
class MessageRegistrationTest {

  record One(String name) {}

  record Other(String name) {}

  record WithThread(Thread at) {}

  record Twice(@Field(1) int a, @Field(1) int b) {}

  record Half(@Field(1) int a, int b) {}

  @SuppressWarnings("ArrayRecordComponent") // the case under test
  record WithArray(Thread[] threads) {}

  @Test
  void the_error_names_an_unsupported_component() {
    assertThatThrownBy(() -> MessageTypes.builder().register("d", WithThread.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("WithThread.at")
        .hasMessageContaining("got: java.lang.Thread");
  }

  @Test
  void an_array_of_an_unsupported_type_is_refused() {
    assertThatThrownBy(() -> MessageTypes.builder().register("d", WithArray.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("java.lang.Thread");
  }

  @Test
  void a_number_given_twice_is_refused() {
    assertThatThrownBy(() -> MessageTypes.builder().register("d", Twice.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Twice.b");
  }

  @Test
  void numbers_on_some_components_only_are_refused() {
    assertThatThrownBy(() -> MessageTypes.builder().register("d", Half.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("on all components or on none");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Upper", "has space", "1st", "io/roster"})
  void an_alias_that_is_not_allowed_is_refused(String alias) {
    assertThatThrownBy(() -> MessageTypes.builder().register(alias, One.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("got: \"" + alias + "\"");
  }

  @Test
  void a_taken_alias_is_refused() {
    var builder = MessageTypes.builder().register("a", One.class);

    assertThatThrownBy(() -> builder.register("a", Other.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("already registered");
  }
}
