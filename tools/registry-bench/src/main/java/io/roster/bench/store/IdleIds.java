package io.roster.bench.store;

import static io.roster.bench.store.StoreNode.IDLE_PREFIX;

import com.google.protobuf.ByteString;
import io.roster.bench.Harness;
import io.roster.bench.load.Figures;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;

/** Starts one cluster on a store with few idle ids, and one on a store with many. */
final class IdleIds {

  static final int FEW = 1_000;

  private final Rig rig;
  private final Once<ByteString> state = new Once<>(this::stateAfterOneCall);
  private final Once<Start> few;
  private final Once<Start> many;

  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  private record Start(double seconds, double[] heapOfEachNode) {}

  IdleIds(Rig rig) {
    this.rig = rig;
    this.few = new Once<>(() -> start("few", FEW));
    this.many = new Once<>(() -> start("many", rig.plan().idleIds()));
  }

  /** The largest difference of any node. */
  double heapGrowth() throws Exception {
    return Figures.largestGrowth(few.get().heapOfEachNode(), many.get().heapOfEachNode());
  }

  double secondsWithFew() throws Exception {
    return few.get().seconds();
  }

  double secondsWithMany() throws Exception {
    return many.get().seconds();
  }

  /** A real node writes it, so that the benchmark need not know the stored format. */
  private ByteString stateAfterOneCall() throws Exception {
    rig.progress().accept("seed: storing one counter");
    try (var cluster = new LoadCluster(rig, "seed", StoreNode.class)) {
      var node = cluster.add();
      var _ = node.awaitReady();
      var _ = node.ask("seed");
      cluster.exit(node);
      try (var writer = DirectWriter.open(cluster.space())) {
        return writer.read(IDLE_PREFIX + 0);
      }
    }
  }

  private Start start(String title, int ids) throws Exception {
    var stored = state.get();
    try (var cluster = new LoadCluster(rig, title, StoreNode.class)) {
      try (var writer = DirectWriter.open(cluster.space())) {
        writer.fill(ids, stored, rig.progress());
      }
      long begun = System.nanoTime();
      cluster.start();
      double seconds = Harness.secondsSince(begun);
      var _ = cluster.first().ask("idle " + ids);
      // Gives background work, such as metrics, the time to use memory.
      Thread.sleep(rig.plan().round());
      return new Start(seconds, cluster.askAll("heap"));
    }
  }
}
