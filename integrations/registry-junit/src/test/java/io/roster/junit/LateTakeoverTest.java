package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.NamesMessage.Change;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.raftregistry.internal.handover.Handover;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The quorum is turned on, and a node learns of a takeover after it has imported its names. */
class LateTakeoverTest {
  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(
          Stream.concat(
                  Stream.of("a", "b", "c", "d")
                      .map(it -> NodeOptions.loopback(it).withQuorum("a", "b", "c")),
                  Stream.of(NodeOptions.loopback("last")))
              .toList());

  @Test
  void a_replaced_owner_does_not_return_although_its_successor_has_ended() {
    RosterNode c = cluster.node("c");
    Pid owner = c.system().spawn(self -> self.receive(Void.class));
    c.names().register("replaced", owner);
    c.names().register("kept", owner);
    NamesInput.Received news = takeoverAndEnd(c.names().claim("replaced").orElseThrow());
    TestNode slowest = cluster.find("d");
    Handover ofC = Handover.of(c.system());
    Handover.of(slowest.system)
        .onStage(
            stage -> {
              if (stage == HandoverStage.IMPORTS_OWN) {
                slowest.inbox.hold();
              }
            });
    ofC.onStage(
        stage -> {
          if (stage == HandoverStage.IMPORTS_ORPHANS) {
            ofC.handle(news);
            cluster.find("c").inbox.execute(slowest.inbox::release);
          }
        });

    cluster.kill("last");

    for (RosterNode node : cluster.nodes()) {
      assertThat(Handover.of(node.system()).logVersion()).isPresent();
      assertThat(node.names().whereis("replaced")).isEmpty();
      assertThat(node.names().whereis("kept")).contains(owner);
    }
  }

  private NamesInput.Received takeoverAndEnd(Claim claim) {
    NodeId d = cluster.node("d").id();
    Claim next = claim.transferredTo(new Pid(d, 999), new RegistrationId(d, 1), Map.of());
    List<Change> changes = List.of(new Change.Hold(next), new Change.Drop(next.name(), next.id()));
    return new NamesInput.Received(d, new NamesMessage.Delta(0, changes));
  }
}
