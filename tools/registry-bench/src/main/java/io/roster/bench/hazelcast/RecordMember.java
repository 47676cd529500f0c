package io.roster.bench.hazelcast;

import com.hazelcast.config.Config;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.map.impl.operation.MultipleEntryOperation;
import com.hazelcast.spi.impl.operationservice.Operation;
import io.roster.bench.ResultLines;
import java.io.OutputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.Histogram;

/** A JVM with one Hazelcast member. Exits when stdin is closed. */
final class RecordMember {

  /** Printed after the member has joined and finished any measurement. */
  static final String READY = "member ready";

  static final String MAP = "records";
  static final int PARTITIONS = 61;
  static final int STATE_BYTES = 200;

  private static final int MEMBERS = 3;
  private static final int KEYS = 100;
  private static final int WRITES_OF_ONE = 50_000;
  private static final int WRITERS = 1_000;
  private static final int WRITES_OF_ALL = 500_000;
  private static final double NANOS_PER_MICRO = 1_000;
  private static final double NANOS_PER_SECOND = 1e9;

  private RecordMember() {}

  /** Replaces a record unless it has a later epoch. The first byte is the epoch. */
  record Write(Map<String, byte[]> records)
      implements EntryProcessor<String, byte[], Boolean>, Serializable {

    private static final long serialVersionUID = 1;

    @Override
    public Boolean process(Map.Entry<String, byte[]> entry) {
      byte[] next = records.get(entry.getKey());
      byte[] present = entry.getValue();
      if (next == null || (present != null && present[0] > next[0])) {
        return false;
      }
      var _ = entry.setValue(next);
      return true;
    }
  }

  /** Arguments: this member's port, all ports, and the divisor if this member measures. */
  public static void main(String[] arguments) throws Exception {
    var instance = Hazelcast.newHazelcastInstance(config(arguments[0], arguments[1]));
    if (arguments.length > 2) {
      measure(instance, Integer.parseInt(arguments[2]));
    }
    System.out.println(READY);
    System.in.transferTo(OutputStream.nullOutputStream());
    instance.getLifecycleService().terminate();
  }

  private static void measure(HazelcastInstance instance, int divisor) throws Exception {
    while (instance.getCluster().getMembers().size() < MEMBERS
        || !instance.getPartitionService().isClusterSafe()) {
      Thread.sleep(100);
    }
    IMap<String, byte[]> map = instance.getMap(MAP);
    int writes = Math.max(KEYS, WRITES_OF_ONE / divisor);
    var _ = times(map, writes);
    ResultLines.print(
        HazelcastPeer.WRITE, times(map, writes).getValueAtPercentile(50) / NANOS_PER_MICRO);

    var batches = new Batches(instance, RecordMember::batch);
    int each = Math.max(1, WRITES_OF_ALL / WRITERS / divisor);
    var _ = perSecond(batches, each);
    var _ = perSecond(batches, each);
    ResultLines.print(HazelcastPeer.BATCHES, perSecond(batches, each));
  }

  /** Hazelcast replies to this operation without waiting for backups. */
  private static Operation batch(Set<Data> keys, List<String> names) {
    var records = new HashMap<String, byte[]>();
    names.forEach(name -> records.put(name, new byte[STATE_BYTES]));
    return new MultipleEntryOperation(MAP, keys, new Write(records));
  }

  private static Histogram times(IMap<String, byte[]> map, int writes) {
    var times = new Histogram(3);
    for (int i = 0; i < writes; i++) {
      String key = "worker-" + i % KEYS;
      long started = System.nanoTime();
      var _ = map.executeOnKey(key, new Write(Map.of(key, new byte[STATE_BYTES])));
      times.recordValue(System.nanoTime() - started);
    }
    return times;
  }

  private static double perSecond(Batches batches, int each) throws InterruptedException {
    List<Thread> writers = new ArrayList<>();
    long started = System.nanoTime();
    for (int i = 0; i < WRITERS; i++) {
      String key = "worker-" + i;
      writers.add(
          Thread.startVirtualThread(
              () -> {
                for (int n = 0; n < each; n++) {
                  batches.write(key).join();
                }
              }));
    }
    for (Thread writer : writers) {
      writer.join();
    }
    return (double) WRITERS * each * NANOS_PER_SECOND / (System.nanoTime() - started);
  }

  static Config config(String port, String ports) {
    var config = new Config().setClusterName("roster-bench-" + ports);
    Map.of(
            "hazelcast.phone.home.enabled", "false",
            "hazelcast.logging.type", "none",
            "hazelcast.partition.count", String.valueOf(PARTITIONS),
            "hazelcast.operation.thread.count", "2",
            "hazelcast.operation.response.thread.count", "1",
            "hazelcast.io.input.thread.count", "1",
            "hazelcast.io.output.thread.count", "1",
            "hazelcast.wait.seconds.before.join", "0")
        .forEach(config::setProperty);
    config.getMetricsConfig().setEnabled(false);
    var network = config.getNetworkConfig();
    network.setPort(Integer.parseInt(port)).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    var members = network.getJoin().getTcpIpConfig().setEnabled(true);
    for (String member : ports.split(",", -1)) {
      members.addMember("127.0.0.1:" + member);
    }
    return config.addMapConfig(new MapConfig(MAP).setBackupCount(1).setAsyncBackupCount(1));
  }
}
