package io.roster.junit.embedding;

import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import java.util.Arrays;

// @start region=program
/** Runs a node until Ctrl-C. Arguments: NAME PORT [SEED...] */
public class HelloNode {

  public static void main(String[] args) throws NodeStartException, InterruptedException {
    NodeOptions options =
        NodeOptions.loopback(args[0])
            .port(Integer.parseInt(args[1]))
            .seeds(Arrays.copyOfRange(args, 2, args.length));
    RosterNode node = RosterNode.start(options);
    IO.println(node.id().name().value() + " is ready");
    Thread.currentThread().join();
  }
}
// @end
