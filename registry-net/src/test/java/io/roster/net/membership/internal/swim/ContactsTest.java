package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import org.junit.jupiter.api.Test;

class ContactsTest {

  private static final NodeName B = new NodeName("b");

  private final Contacts contacts = new Contacts();

  @Test
  void an_indirect_answer_counts_while_it_is_recent_and_no_direct_packet_has_followed() {
    contacts.received(B, 10);
    assertThat(contacts.answeredOnlyIndirectlySince(B, 0)).isFalse();

    contacts.answeredIndirectly(B, 20);
    assertThat(contacts.answeredOnlyIndirectlySince(B, 0)).isTrue();
    assertThat(contacts.answeredOnlyIndirectlySince(B, 25)).isFalse();

    contacts.received(B, 30);
    assertThat(contacts.answeredOnlyIndirectlySince(B, 0)).isFalse();
  }
}
