package shop;

import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;

// @start region=node
/** Runs a node until Ctrl-C. Arguments: NAME PORT JDBC_URL */
public class ShopNode {
  void main(String[] args) throws Exception {
    var options = NodeOptions.loopback(args[0]).port(Integer.parseInt(args[1])).withStore(args[2]);
    RosterNode.start(options, new ShopModule());
    Thread.currentThread().join();
  }
}
// @end
