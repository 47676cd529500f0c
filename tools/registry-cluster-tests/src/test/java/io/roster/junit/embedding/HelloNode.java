package io.roster.junit.embedding;

import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.node.NodeModule;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.worker.ModuleContext;
import java.time.Duration;
import java.util.Arrays;

// @start region=program
/** Runs a node, and calls the cluster's greeter. Arguments: NAME PORT [SEED...] */
public class HelloNode implements NodeModule {

  public record Greet(String who, ReplyTo<String> reply) {}

  @Override
  public void install(ModuleContext context) {
    context.message("greet", Greet.class);
  }

  @Override
  public void start(RosterNode node) {
    ChildSpec greeter =
        ChildSpec.worker("greeter", () -> PlainProcess.of(HelloNode::serve))
            .named(node.names().via("greeter"))
            .standingBy();
    node.system().start(Supervisor.oneForOne(greeter));
  }

  private static void serve(ProcessContext self) {
    while (true) {
      Greet greet = self.receive(Greet.class);
      greet.reply().reply("Hello " + greet.who() + ", from " + self.pid().nodeName());
    }
  }

  public static void main(String[] args) throws NodeStartException {
    NodeOptions options =
        NodeOptions.loopback(args[0])
            .port(Integer.parseInt(args[1]))
            .seeds(Arrays.copyOfRange(args, 2, args.length));
    try (RosterNode node = RosterNode.start(options, new HelloNode())) {
      ServerRef<Greet> greeter = node.names().ref("greeter");
      while (IO.readln("Press Enter to call the greeter.") != null) {
        CallResult<String> result =
            greeter.call(reply -> new Greet(args[0], reply), Duration.ofSeconds(5));
        IO.println(result);
      }
    }
  }
}
// @end
