package io.roster.net.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RegistryReplyTest {
  sealed interface Released {
    record Done() implements Released {}
  }

  @Test
  void a_released_client_ignores_the_kept_token_and_a_released_node_reports_none()
      throws WireException {
    var released = new RegistryWire<>(Released.class);

    assertThat(released.decode(RegistryWire.REPLIES.encode(new RegistryReply.Done(7))))
        .isEqualTo(new Released.Done());
    assertThat(RegistryWire.REPLIES.decode(released.encode(new Released.Done())))
        .isEqualTo(new RegistryReply.Done(0));
  }
}
