import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.ClientRef;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.worker.RosterModule;
import java.time.Duration;

/** Joins the nodes of {@code roster cluster} with a named process, and calls it from outside. */
public class Greeter {
  // @start region=program
  public record Greet(String who, ReplyTo<String> reply) {}

  void serve(ProcessContext self) {
    while (true) {
      Greet greet = self.receive(Greet.class);
      greet.reply().reply("Hello, " + greet.who());
    }
  }

  String call(ClientRef<Greet> greeter, String who) {
    var timeout = Duration.ofSeconds(30);
    return greeter.<String>call(reply -> new Greet(who, reply), timeout).orElseThrow();
  }

  void main() throws Exception {
    RosterModule module = context -> context.message("greet", Greet.class);
    var options = NodeOptions.loopback("d").seeds("127.0.0.1:7002").withQuorum("a", "b", "c");
    try (var node = RosterNode.start(options, module)) {
      var greeter = node.system().spawn(this::serve);
      node.system().names().register(new ProcessName("greeter"), greeter); // on this node
      node.names().register("services/greeter", greeter); // in the whole cluster

      try (var client = RosterClient.connect("127.0.0.1:7102", module)) {
        IO.println(call(client.ref("greeter", "d"), "Ada"));
        IO.println(call(client.ref("services/greeter"), "Joe"));
      }
    }
  }
  // @end
}
