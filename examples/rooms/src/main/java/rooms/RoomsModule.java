package rooms;

import io.roster.core.process.PlainProcess;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import java.time.Duration;
import java.util.function.Consumer;
import rooms.Messages.Open;
import rooms.Messages.Say;

/** Runs on every node: a supervisor with a lobby, and the rooms that this lobby has opened. */
public class RoomsModule implements NodeModule {

  @Override
  public void install(ModuleContext context) {
    Messages.install(context);
  }

  @Override
  public void start(RosterNode node) {
    var supervisor = node.system().start(DynamicSupervisor.create().withChildrenMax(10_000));
    var lobby = ChildSpec.of("lobby", () -> lobby(node, supervisor::startChild));
    supervisor.startChild(lobby.named("lobby")).orElseThrow();
  }

  static PlainProcess lobby(RosterNode node, Consumer<ChildSpec> supervisor) {
    return PlainProcess.of(
        self -> {
          while (true) {
            Open open = self.receive(Open.class);
            String name = Messages.nameOf(open.room());
            var room = ChildSpec.of(name, () -> room(node, name));
            supervisor.accept(room.named(node.names().via(name)).standingBy());
            open.reply().reply(node.names().await(name, Duration.ofSeconds(10)).isPresent());
          }
        });
  }

  static PlainProcess room(RosterNode node, String name) {
    return PlainProcess.of(
        self -> {
          var lines = Line.newBuilder().setNode(node.id().name().value());
          for (long number = 1; ; number++) {
            Say say = self.receive(Say.class);
            Line line = lines.setNumber(number).setText(say.post().getText()).build();
            node.topics().publish(name, line);
            say.reply().reply(line);
          }
        });
  }
}
