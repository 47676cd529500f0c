// Calls a named process from a client, through a split and a heal of a cluster without voters.
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ReplyTo;
import io.roster.junit.TestCluster;
import io.roster.node.RosterNode;

record Greet(ReplyTo<String> reply) {}

void greeter(ProcessContext self) {
  while (true) {
    self.receive(Greet.class).reply().reply("Hello from " + self.pid().nodeName());
  }
}

void startGreeter(RosterNode node) {
  node.names().register("greeter", node.system().spawn(this::greeter));
}

void main() {
  try (var cluster = TestCluster.start(3, types -> types.message("greet", Greet.class))) {
    startGreeter(cluster.node("a"));
    var greeter = cluster.client("c").<Greet>ref("greeter"); // a client that is connected to c
    IO.println("connected: " + greeter.call(Greet::new));

    cluster.split("c"); // c cannot reach a, so the name is free on its side
    startGreeter(cluster.node("c"));
    IO.println("split:     " + greeter.call(Greet::new));

    cluster.heal(); // the older owner keeps the name, and the other is stopped
    IO.println("healed:    " + greeter.call(Greet::new));
  }
}
