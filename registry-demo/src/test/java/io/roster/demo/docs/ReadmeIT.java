package io.roster.demo.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.ServerRef;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the program of the README. */
class ReadmeIT {

  @Test
  void a_process_of_one_node_answers_by_name_on_another() throws Exception {
    assertThat(visitsSeenFromB()).isEqualTo(2);
  }

  // @start region=program
  static final class VisitsModule implements RosterModule {
    @Override
    public String name() {
      return "visits";
    }

    @Override
    public void install(ModuleContext context) {
      context
          .message("visits.arrived", Visits.Arrived.class)
          .message("visits.how-many", Visits.HowMany.class);
    }
  }

  static long visitsSeenFromB() throws Exception {

    var timeout = Duration.ofSeconds(20);
    try (var a = start("a");
        var b = start("b", a.gossipAddress())) {
      ServerRef<Visits.Message> server = a.system().start(new Visits());
      a.awaitReady(timeout);
      a.names().register("visits", server.pid().orElseThrow());

      b.names().await("visits", timeout);
      ServerRef<Visits.Message> visits = b.names().ref("visits");
      visits.cast(new Visits.Arrived("Ada"));
      visits.cast(new Visits.Arrived("Joe"));
      return visits.call(Visits.HowMany::new, timeout).orElseThrow();
    }
  }

  static RosterNode start(String name, InetSocketAddress... seeds) throws Exception {
    return RosterNode.loopback(name, seeds).module(new VisitsModule()).start();
  }
  // @end
}
