package shop;

import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import java.util.Arrays;

// @start region=node
/** Runs a node until Ctrl-C. Arguments: NAME PORT [SEED...] */
public class ShopNode {
  void main(String[] args) throws Exception {
    var seeds = Arrays.copyOfRange(args, 2, args.length);
    var options = NodeOptions.loopback(args[0]).port(Integer.parseInt(args[1])).seeds(seeds);
    RosterNode.start(options, new ShopModule());
    Thread.currentThread().join();
  }
}
// @end
