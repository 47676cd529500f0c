package gateway;

import io.roster.net.client.Election;
import io.roster.node.RosterNode;
import io.roster.worker.RosterModule;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A gateway that numbers the requests of each session. Each instance is a Roster node. */
@SpringBootApplication
public class GatewayApplication {

  public static void main(String[] args) {
    SpringApplication.run(GatewayApplication.class, args);
  }

  /** The request that travels between nodes. This also registers the types of its reply. */
  @Bean
  RosterModule messages() {
    return context -> context.message("count", Session.Count.class);
  }

  /** Every gateway is a candidate, and one of them runs the reporter. */
  @Bean
  Election reporterElection(RosterNode node, Ledger ledger) {
    return node.elect("reporter", Map.of("node", node.id().name().value()), new Reporter(ledger));
  }
}
