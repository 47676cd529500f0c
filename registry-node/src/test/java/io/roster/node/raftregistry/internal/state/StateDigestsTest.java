package io.roster.node.raftregistry.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.FrozenLease;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.StateDigest;
import io.roster.node.log.internal.protocol.AppliedLog;
import io.roster.node.log.internal.protocol.StateDigests;
import io.roster.node.log.wire.LogCodec;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameSetTo;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.IfTaken;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A digest that depends on anything but the entries would stop a healthy voter. */
class StateDigestsTest {
  private static final List<NodeId> NODES = List.of(StateRig.A, StateRig.B);

  /** The first six have one hash code, and the last two fit no segment of a table. */
  private static final List<String> NAMES =
      List.of("AaAaAa", "AaAaBB", "AaBBAa", "AaBBBB", "BBAaAa", "BBAaBB", "$lock/ü", "€", "?");

  private final Random random = new Random(0);
  private long serial = 100;

  /**
   * Release cad23193 has the same images. If this fails, a command has another effect or reply,
   * which needs a cluster version. Or only the image has changed: then raise the scheme.
   */
  @Test
  void the_same_entries_give_the_same_digest_in_each_jvm_and_version_of_a_scheme() {
    assertThat(List.of((long) StateDigest.SCHEME, hashOfAllDigests(0)))
        .containsExactly(1L, -7562944076630764902L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void a_restored_state_has_the_digests_of_one_that_has_applied_all_entries(int seed) {
    assertThat(hashOfAllDigests(seed)).isNotZero();
  }

  private long hashOfAllDigests(int seed) {
    random.setSeed(seed);
    var replayed = new AppliedLog(new RegistryState(Optional.empty()), LogSnapshot.NONE);
    var restored = copyOf(replayed);
    long all = 0;
    for (int index = 1; index <= 1500; index++) {
      NodeId node = NODES.get(random.nextInt(2));
      var batch = new Batch(node, index, List.of(RegistryFormat.COMMANDS.encode(command(node))));
      var entry = LogCodec.STEPS.encode(new LogStep(random.nextInt(100_000_000), List.of(batch)));
      replayed.apply(entry, _ -> {}, _ -> {});
      restored.apply(entry, _ -> {}, _ -> {});
      var _ = replayed.untilDueNanos(); // Only a leader asks, and that sorts its leases again.
      if (index % 10 == 0) {
        assertThat(digestOf(restored)).isEqualTo(digestOf(replayed));
        all = 31 * all + digestOf(replayed).hash();
        restored = random.nextInt(3) == 0 ? copyOf(restored) : restored;
      }
    }
    return all;
  }

  private static AppliedLog copyOf(AppliedLog log) {
    var snapshot = new LogSnapshot(new Lineage(List.of(1L)), 1, 1, Seats.NONE, log.wholeImage());
    return new AppliedLog(new RegistryState(Optional.empty()), snapshot);
  }

  private static StateDigest digestOf(AppliedLog log) {
    var digests = new StateDigests(1, log, 0);
    digests.image(1).forEachRemaining(_ -> {});
    return digests.latest().getFirst();
  }

  private RegistryCommand command(NodeId node) {
    var name = new ProcessName(NAMES.get(random.nextInt(NAMES.size())));
    var pid = new Pid(node, 1 + random.nextInt(4));
    var key = new LeaseKey(0, serial - random.nextInt(5));
    long ttl = (1 + random.nextInt(9)) * StateRig.SECOND;
    long time = random.nextInt(1 << 30);
    // Such a map has another order in each JVM.
    Map<String, String> metadata =
        random.nextBoolean() ? Map.of() : Map.of("a", "" + time, "b", "€", "c", "x".repeat(70));
    return switch (random.nextInt(24)) {
      case 0 -> new RegistryCommand.BeginTenure(time);
      case 1 ->
          random.nextInt(4) == 0 ? new RegistryCommand.Drain() : new RegistryCommand.Vouch(NODES);
      case 2 -> new RegistryCommand.Unregister(name, pid);
      case 3 -> new RegistryCommand.Exit(pid);
      case 4, 5 ->
          new RegistryCommand.OpenLease(
              new LeaseKey(0, ++serial), ttl, LeaseOrigin.UNKNOWN, new Pid(node, serial));
      case 6, 7, 8 -> new RegistryCommand.RenewLeases(List.of(key, new LeaseKey(0, key.low() - 3)));
      case 9, 10, 11, 12 ->
          new RegistryCommand.Take(
              key, name, metadata, random.nextInt(3), false, random.nextInt(9) - 1, time);
      case 13, 14 -> new RegistryCommand.Drop(key, name, random.nextInt(3));
      case 15 ->
          new RegistryCommand.MoveLease(
              key, new Pid(node, key.low()), new Pid(node, 100_000 + key.low()));
      case 16 -> new RegistryCommand.EndLease(key, EndCause.CLOSED, "closed", Optional.empty());
      case 17 ->
          new RegistryCommand.ImportNames(
              List.of(new NameSetTo(name, pid, time, 1, 0, Optional.empty(), metadata, 9)));
      case 18 -> {
        var home = new Pid(node, ++serial);
        yield new RegistryCommand.ImportLease(
            new FrozenLease(new LeaseKey(0, serial), ttl, LeaseOrigin.UNKNOWN, home, 1, "", false),
            List.of(new NameSetTo(name, home, time, 1, time, Optional.empty(), metadata)),
            1 + random.nextInt(2));
      }
      default ->
          new RegistryCommand.Register(
              name,
              pid,
              metadata,
              List.of(IfTaken.values()).get(random.nextInt(5)),
              Optional.of(new Pid(node, 1)),
              time);
    };
  }
}
