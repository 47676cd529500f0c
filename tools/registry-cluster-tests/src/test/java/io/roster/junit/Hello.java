package io.roster.junit;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import java.time.Duration;

/** A module that starts a greeter on each node, and a client for it. */
public class Hello implements NodeModule {
  public record Greet(String who, ReplyTo<String> reply) {}

  @Override
  public void install(ModuleContext context) {
    context.message("greet", Greet.class);
  }

  @Override
  public void start(RosterNode node) {
    var system = node.system();
    var greeter =
        system.spawn(
            self -> {
              while (true) {
                Greet greet = self.receive(Greet.class);
                greet.reply().reply("Hello " + greet.who() + ", from " + node.id().name());
              }
            });
    system.names().register(new ProcessName("greeter"), greeter); // local: one on each node
    node.names().register("greeter", greeter); // global: the first node gets it
  }

  static String greet(RosterClient client, String node) {
    var anywhere = ClientTarget.global("greeter");
    var onNode = ClientTarget.onNode("greeter", new NodeName(node));
    var timeout = Duration.ofSeconds(30);
    var first = client.<String>call(anywhere, reply -> new Greet("Ada", reply), timeout);
    var second = client.<String>call(onNode, reply -> new Greet("Joe", reply), timeout);
    return first.orElseThrow() + "\n" + second.orElseThrow();
  }
}
