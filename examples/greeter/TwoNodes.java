// The example of the README: registers a process on one node, and calls it from another.
// @start region=file
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.node.config.*;
import io.roster.worker.RosterModule;

record Greet(String who, ReplyTo<String> reply) {}

void greeter(ProcessContext self) {
  while (true) {
    Greet greet = self.receive(Greet.class);
    greet.reply().reply("Hello, " + greet.who());
  }
}

void main() throws Exception {
  RosterModule types = context -> context.message("greet", Greet.class);
  try (var a = RosterNode.start(NodeOptions.loopback("a"), types);
      var b = RosterNode.start(NodeOptions.loopback("b", HostPort.of(a.gossipAddress())), types)) {
    a.names().register("greeter", a.system().spawn(this::greeter));

    b.names().await("greeter", Duration.ofSeconds(30));
    IO.println(b.names().ref("greeter").<String>call(reply -> new Greet("Ada", reply)));
  }
}
// @end
