package io.roster.junit;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.List;
import java.util.Optional;

/** Reads what a test cluster has stored, without starting a worker. */
final class Rows {

  private Rows() {}

  static Optional<RowBytes> find(TestCluster cluster, ProcessName name) throws StoreException {
    WorkerStore store = ((NodeFleet) cluster.node().fleet()).admin().exports().store();
    int slash = name.value().indexOf('/');
    ShardId shard =
        slash < 0
            ? ShardId.declared(name)
            : ShardId.of(name.value().substring(0, slash), name, store.shardsPerType());
    Ownership ownership =
        store.headers(List.of(shard)).stream().findAny().orElse(Ownership.unopened(shard));
    return store
        .load(List.of(new WorkerStore.Load(ownership, name, false)))
        .getFirst()
        .state()
        .map(RowBytes::decode);
  }

  static Mail mail(TestCluster cluster, ProcessName name) throws StoreException {
    return find(cluster, name).map(row -> Mail.decode(row.mail())).orElse(Mail.NONE);
  }

  static boolean runs(TestCluster cluster, ProcessName name) {
    cluster.settle();
    return cluster.node().names().whereis(name).isPresent();
  }
}
