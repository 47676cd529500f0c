package io.roster.bench.store;

import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;

/**
 * The heap that an idle id takes in the memory store, on all nodes together. It is measured on four
 * nodes, so the sum includes a node that has no copy of the id.
 */
final class IdleHeap {

  private static final int NODES = 4;

  private IdleHeap() {}

  static double bytesPerId(Rig rig) throws Exception {
    try (var cluster = new LoadCluster(rig, "idle", StoreNode.class)) {
      cluster.start();
      var _ = cluster.add().awaitReady();
      var _ = cluster.askAll("members " + NODES);
      int ids = rig.plan().ids();
      // These load the classes, and let the tables of running workers grow.
      double before = heapAfterAdding(Math.ceilDiv(ids, 5), cluster, rig);
      double after = heapAfterAdding(ids, cluster, rig);
      var _ = cluster.first().ask("sample");
      return (after - before) / ids;
    }
  }

  private static double heapAfterAdding(int ids, LoadCluster cluster, Rig rig)
      throws InterruptedException {
    var _ = cluster.first().ask("brief " + ids);
    var _ = cluster.first().ask("passivated");
    // The other nodes remove the names, and the last copies arrive.
    Thread.sleep(rig.plan().round());
    return cluster.sum("heap");
  }
}
