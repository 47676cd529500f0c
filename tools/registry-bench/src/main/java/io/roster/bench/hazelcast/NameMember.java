package io.roster.bench.hazelcast;

import com.hazelcast.config.Config;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.map.impl.operation.MultipleEntryOperation;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Polling;
import io.roster.bench.load.Requests;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * A JVM with a bare Hazelcast member that makes the writes of registrations and releases. Each
 * write waits for its synchronous backup.
 */
public final class NameMember {

  private static final String MAP = "records";
  private static final int FACTORY_ID = 1;
  private static final int PUT = 1;
  private static final int REPLICATED = 2;
  private static final int CLAIM_BYTES = 64;
  private static final int TOMBSTONE_BYTES = 40;

  private final IMap<String, byte[]> map;
  private final Batches batches;
  private final LongAdder failed = new LongAdder();

  private NameMember(HazelcastInstance instance) {
    map = instance.getMap(MAP);
    batches = new Batches(instance, Replicated::new);
  }

  /** Arguments: this member's port, and all ports. */
  public static void main(String[] arguments) throws Exception {
    var config = config(arguments[0], arguments[1]);

    config
        .getSerializationConfig()
        .addDataSerializableFactory(
            FACTORY_ID, type -> type == PUT ? new Put(0) : new Replicated());
    var instance = Hazelcast.newHazelcastInstance(config);
    var member = new NameMember(instance);
    var requests = new Requests();
    requests.on("members", count -> awaitMembers(instance, Integer.parseInt(count)));
    requests.on("single", time -> NameRounds.single(Duration.parse(time), member::writeTwice));
    requests.on("many", time -> member.many(Duration.parse(time)));
    requests.on("failed", _ -> member.failed.sumThenReset());
    requests.serve(arguments[0]);
  }

  private static Config config(String port, String ports) {
    var config = new Config().setClusterName("roster-bench-" + ports);
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.logging.type", "none");
    config.setProperty("hazelcast.partition.count", String.valueOf(Batches.PARTITIONS));
    config.setProperty("hazelcast.operation.thread.count", "2");
    // As in a node: it saves two wake-ups for each write.
    config.setProperty("hazelcast.operation.response.thread.count", "0");
    config.setProperty("hazelcast.io.input.thread.count", "1");
    config.setProperty("hazelcast.io.output.thread.count", "1");
    config.setProperty("hazelcast.wait.seconds.before.join", "0");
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

  private static double awaitMembers(HazelcastInstance instance, int count) throws Exception {
    return Polling.await(
        count + " members",
        () ->
            instance.getCluster().getMembers().size() == count
                && instance.getPartitionService().isClusterSafe());
  }

  private boolean writeTwice(String name) {
    return map.executeOnKey(name, new Put(CLAIM_BYTES))
        && map.executeOnKey(name, new Put(TOMBSTONE_BYTES));
  }

  private double many(Duration time) throws InterruptedException {
    var round = new NameRounds.Many(time);
    for (int i = 0; i < NameRounds.PROCESSES; i++) {
      int caller = i;
      Thread.startVirtualThread(() -> round.run(caller, this::writeBatched));
    }
    return round.awaitRate();
  }

  private boolean writeBatched(String name) {
    try {
      return batches.write(name).join();
    } catch (CompletionException e) {
      failed.increment();
      return false;
    }
  }

  /** Sets an entry to a value that it carries. */
  private static final class Put
      implements EntryProcessor<String, byte[], Boolean>, IdentifiedDataSerializable {

    private static final long serialVersionUID = 1;

    private byte[] value;

    Put(int bytes) {
      value = new byte[bytes];
    }

    @Override
    public Boolean process(Map.Entry<String, byte[]> entry) {
      var _ = entry.setValue(value);
      return true;
    }

    @Override
    public int getFactoryId() {
      return FACTORY_ID;
    }

    @Override
    public int getClassId() {
      return PUT;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
      out.writeInt(value.length);
      out.write(value);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
      value = new byte[in.readInt()];
      in.readFully(value);
    }
  }

  /** Waits for the synchronous backup, which its superclass does not. */
  private static final class Replicated extends MultipleEntryOperation {

    Replicated() {}

    Replicated(Set<Data> keys) {
      super(MAP, keys, new Put(CLAIM_BYTES));
    }

    @Override
    public int getSyncBackupCount() {
      return mapContainer.getBackupCount();
    }

    @Override
    public int getAsyncBackupCount() {
      return mapContainer.getAsyncBackupCount();
    }

    @Override
    public int getFactoryId() {
      return FACTORY_ID;
    }

    @Override
    public int getClassId() {
      return REPLICATED;
    }
  }
}
