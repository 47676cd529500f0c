package gateway;

import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.DynamicSupervisorRef;
import io.roster.core.supervisor.Restart;
import io.roster.node.RosterNode;
import io.roster.node.names.GlobalNames;
import org.springframework.stereotype.Component;

/** Calls the process of a session on any gateway, and starts it on this one if there is none. */
@Component
final class Sessions {
  private static final int SESSIONS_MAX = 100_000;

  private final GlobalNames names;
  private final Ledger ledger;
  private final DynamicSupervisorRef supervisor;

  Sessions(RosterNode node, Ledger ledger) {
    this.names = node.names();
    this.ledger = ledger;
    this.supervisor = node.system().start(DynamicSupervisor.create().withChildrenMax(SESSIONS_MAX));
  }

  /** Throws a {@code CallException} if the session does not reply, or could not be started. */
  Session.Reply count(String id) {
    String name = Session.nameOf(id);
    if (names.whereis(name).isEmpty()) {
      // Two gateways can get here at once. The name decides: one start fails, and both call the
      // winner. A session is not restarted, because its next request starts it again.
      supervisor.startChild(
          ChildSpec.worker(name, () -> new Session(id, names, ledger))
              .named(names.via(name))
              .withRestart(Restart.TEMPORARY));
    }
    return names.<Session.Count>ref(name).call(Session.Count::new);
  }
}
