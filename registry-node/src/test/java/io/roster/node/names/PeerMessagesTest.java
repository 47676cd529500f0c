package io.roster.node.names;

import static io.roster.net.wire.ClusterFeature.OWNER_CHECKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.wire.NamesCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerMessagesTest {

  @Test
  void an_older_release_gets_only_messages_that_it_knows() {
    var node = new NodeId(new NodeName("a"), 1);
    var claim = new NamesMessage.Registered(new ProcessName("n"), new RegistrationId(node, 1));
    var doubt = new NamesMessage.Doubt(claim, 5, true);
    var question = new NamesMessage.ConfirmNode(7, claim);
    var exits = new NamesMessage.Exited(List.of(new Pid(node, 1)));
    int old = OWNER_CHECKS.since() - 1;

    assertThat(PeerMessages.encodeFor(old, doubt))
        .contains(NamesCodec.encode(new NamesMessage.Verify(List.of(claim))));
    assertThat(PeerMessages.encodeFor(old, question))
        .contains(NamesCodec.encode(new NamesMessage.Confirm(7, claim)));
    assertThat(PeerMessages.encodeFor(old, exits)).isEmpty();
    for (NamesMessage it : List.of(doubt, question, exits)) {
      assertThat(PeerMessages.encodeFor(OWNER_CHECKS.since(), it)).contains(NamesCodec.encode(it));
    }
  }
}
