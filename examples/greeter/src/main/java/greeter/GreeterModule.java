package greeter;

import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;

/** Every node loads this module, and one node at a time runs the process "greeter". */
public class GreeterModule implements NodeModule {

  @Override
  public void install(ModuleContext context) {
    context.message("greet", Greet.class);
  }

  @Override
  public void start(RosterNode node) {
    ChildSpec greeter =
        ChildSpec.of("greeter", () -> PlainProcess.of(GreeterModule::serve))
            .named(node.names().via("greeter")) // register this name in the whole cluster
            .standingBy(); // wait while a process on another node owns the name
    node.system().start(Supervisor.oneForOne(greeter));
  }

  static void serve(ProcessContext self) {
    while (true) {
      Greet greet = self.receive(Greet.class);
      greet.replyTo().reply("Hello, " + greet.who() + ", from " + self.pid().nodeName());
    }
  }
}
