package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.StartOptions;
import io.roster.core.support.LocalNode;
import io.roster.core.support.TwoNodes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Servers of one name on several nodes, some of which cannot be reached. */
@Timeout(60)
class NamedOnNodesTest {

  @RegisterExtension final TwoNodes nodes = new TwoNodes();

  /** The servers named tape of A, of B and of a node that is not there, as A sees them. */
  private List<ServerRef<Tape.Message>> tapes() {
    nodes.a().start(new Tape(), StartOptions.named("tape"));
    nodes.b().start(new Tape(), StartOptions.named("tape"));
    return Stream.of("a", "b", "nowhere")
        .map(node -> new Named(new ProcessName("tape"), new NodeName(node)))
        .map(name -> ServerRef.<Tape.Message>of(nodes.a(), name))
        .toList();
  }

  @Test
  void cast_and_multi_call_reach_the_available_servers() {
    List<ServerRef<Tape.Message>> tapes = tapes();

    tapes.forEach(tape -> tape.cast(new Tape.Note("to all")));
    var read = MultiCall.call(tapes, Tape.Read::new, LocalNode.DEADLINE);

    assertThat(read.replies().keySet()).containsExactly(tapes.get(0), tapes.get(1));
    assertThat(read.replies().values()).containsOnly(List.of("to all"));
    assertThat(read.failures())
        .containsOnlyKeys(tapes.get(2))
        .containsValue(new CallFailure.ConnectionLost(new NodeName("nowhere")));
  }
}
