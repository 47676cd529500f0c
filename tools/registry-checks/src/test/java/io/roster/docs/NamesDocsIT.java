package io.roster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.naming.Registration;
import io.roster.core.server.ServerRef;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.RosterModule;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the example of {@code docs/registry/names.md}. */
class NamesDocsIT {

  @Test
  void a_process_of_one_node_answers_by_name_on_another() throws Exception {
    assertThat(visitsSeenFromB()).isEqualTo(2);
  }

  // @start region=program
  static long visitsSeenFromB() throws NodeStartException {
    RosterModule module = context -> context.message("visits", Visits.Message.class);
    try (var a = RosterNode.start(NodeOptions.loopback("a"), module);
        var b =
            RosterNode.start(NodeOptions.loopback("b", HostPort.of(a.gossipAddress())), module)) {
      ServerRef<Visits.Message> server = a.system().start(new Visits());
      Registration result = a.names().register("visits", server.pid().orElseThrow());
      if (!(result instanceof Registration.Registered)) {
        throw new IllegalStateException("not registered: " + result);
      }

      b.names().await("visits", Duration.ofSeconds(20)); // a cast needs the name on b
      ServerRef<Visits.Message> visits = b.names().ref("visits");
      visits.cast(new Visits.Arrived("Ada"));
      visits.cast(new Visits.Arrived("Joe"));
      return visits.call(Visits.HowMany::new); // 2
    }
  }
  // @end
}
