import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;

/** Joins the nodes of "roster cluster" as node d, and tries to register two names. */
public class OwnNode {

  public static void main(String[] args) throws Exception {
    NodeOptions options =
        NodeOptions.loopback("d").seeds("127.0.0.1:7001").withQuorum("a", "b", "c");
    try (RosterNode node = RosterNode.start(options)) {
      Pid printer = node.system().spawn(OwnNode::print);
      System.out.println(node.names().register("printer", printer));
      System.out.println(node.names().register("greeter", printer));
    }
  }

  static void print(ProcessContext self) {
    while (true) {
      System.out.println(self.receive(String.class));
    }
  }
}
