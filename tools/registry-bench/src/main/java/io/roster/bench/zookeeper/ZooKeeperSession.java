package io.roster.bench.zookeeper;

import com.google.common.collect.Lists;
import io.roster.bench.Harness;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;

/** A session of Curator, whose names are ephemeral znodes. Thread-safe. */
final class ZooKeeperSession {

  /** The parent of the names that the JVM of every server keeps in a cache. */
  static final String CACHED = "/cached";

  /** The parent of the names that nobody watches. */
  static final String UNCACHED = "/uncached";

  /** Stands for the owner's pid. */
  private static final byte[] OWNER = new byte[16];

  private static final int DELETIONS_MAX = 1_000;

  final CuratorFramework curator;
  private final Set<String> held = ConcurrentHashMap.newKeySet();

  ZooKeeperSession(String address) throws InterruptedException {
    curator =
        CuratorFrameworkFactory.builder()
            .connectString(address)
            .ensembleTracker(false)
            .retryPolicy(new RetryOneTime(100))
            .build();
    curator.start();
    if (!curator.blockUntilConnected((int) Harness.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("cannot connect to ZooKeeper at " + address);
    }
  }

  /** Returns false if the name is taken. */
  boolean register(String parent, String name) {
    try {
      held.add(
          curator
              .create()
              .creatingParentsIfNeeded()
              .withMode(CreateMode.EPHEMERAL)
              .forPath(parent + "/" + name, OWNER));
      return true;
    } catch (KeeperException.NodeExistsException e) {
      return false;
    } catch (Exception e) {
      throw new IllegalStateException("cannot register " + name, e);
    }
  }

  boolean registerAndUnregister(String parent, String name) {
    if (!register(parent, name)) {
      return false;
    }
    try {
      curator.delete().forPath(parent + "/" + name);
      return held.remove(parent + "/" + name);
    } catch (Exception e) {
      throw new IllegalStateException("cannot unregister " + name, e);
    }
  }

  /** Call it between rounds. */
  void unregisterAll() throws Exception {
    for (List<String> paths : Lists.partition(List.copyOf(held), DELETIONS_MAX)) {
      var deletions = new ArrayList<CuratorOp>();
      for (String path : paths) {
        deletions.add(curator.transactionOp().delete().forPath(path));
      }
      curator.transaction().forOperations(deletions);
    }
    held.clear();
  }
}
