package io.roster.node.raftregistry.internal.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.RegistryWire;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.FrozenLease;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseEnded;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseMoved;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseOpened;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseReleased;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameFreed;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameSetTo;
import io.roster.node.raftregistry.internal.format.RegistryChange.OwnerExited;
import io.roster.node.raftregistry.internal.format.RegistryChange.TenureEnded;
import io.roster.node.raftregistry.internal.format.RegistryChange.TenureSet;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drain;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drop;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Exit;
import io.roster.node.raftregistry.internal.format.RegistryCommand.IfTaken;
import io.roster.node.raftregistry.internal.format.RegistryCommand.MoveLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Register;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RenewLeases;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Take;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Unregister;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Vouch;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Done;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Ended;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Full;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Renewed;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Taken;
import io.roster.node.raftregistry.internal.format.RegistryDecision.TooEarly;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Unknown;
import io.roster.node.raftregistry.internal.format.SnapshotItem.Counters;
import io.roster.node.raftregistry.internal.format.SnapshotItem.Fact;
import io.roster.node.raftregistry.internal.format.SnapshotItem.LeaseClock;
import io.roster.node.raftregistry.internal.format.SnapshotItem.PastRelease;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RegistryFormatFuzzTest {

  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);
  private static final Pid PID = new Pid(NODE, 2);
  private static final Pid OTHER = new Pid(NODE, 3);
  private static final ProcessName NAME = new ProcessName("n");
  private static final LeaseKey KEY = new LeaseKey(4, 5);
  private static final LeaseOrigin ORIGIN = new LeaseOrigin("l", "t", "a", 6);
  private static final Map<String, String> METADATA = Map.of("k", "v");

  private static final List<RegistryCommand> COMMANDS =
      List.of(
          new BeginTenure(7),
          new EndTenure(NODE, 7),
          new Drain(),
          new Register(NAME, PID, METADATA, IfTaken.UPDATE, Optional.of(OTHER), 7),
          new Unregister(NAME, PID),
          new Exit(PID),
          new OpenLease(KEY, 7, ORIGIN, PID),
          new RenewLeases(List.of(KEY)),
          new Take(KEY, NAME, METADATA, 7, true, 8, 9),
          new Drop(KEY, NAME, 7),
          new MoveLease(KEY, PID, OTHER),
          new EndLease(KEY, EndCause.LOST, "r", Optional.of(PID)),
          new Vouch(List.of(NODE)),
          new RegistryCommand.ImportNames(
              List.of(new NameSetTo(NAME, PID, 7, 8, 0, Optional.empty(), METADATA, 9))),
          new RegistryCommand.ImportLease(
              new FrozenLease(KEY, 7, ORIGIN, PID, 8, "n", true), List.of(), 9));
  private static final List<RegistryDecision> DECISIONS =
      List.of(
          new Done(),
          new Granted(7),
          new Taken(PID, 7),
          new Renewed(Map.of("r", List.of(7)), 8),
          new Ended("r"),
          new Full("c"),
          new TooEarly("c"),
          new Refused("c"),
          new Unknown("c"));
  private static final List<RegistryChange> CHANGES =
      List.of(
          new TenureSet(NODE, 7, true),
          new TenureEnded(NODE),
          new NameSetTo(NAME, PID, 7, 8, 9, Optional.of(new RegistrationId(NODE, 10)), METADATA),
          new NameFreed(NAME),
          new OwnerExited(PID),
          new LeaseOpened(KEY, 7, ORIGIN, PID, 8),
          new LeaseMoved(KEY, PID, 7, 8),
          new LeaseReleased(KEY, NAME),
          new LeaseEnded(KEY, EndCause.OPERATOR, "r"));
  private static final List<SnapshotItem> ITEMS =
      List.of(
          new Fact(new NameFreed(NAME)),
          new Counters(7, 8, 9, 10, true, 0, 0),
          new LeaseClock(KEY, 7, 8, "n"),
          new PastRelease(7, 8));

  /** What version 9 adds. */
  private static final List<RegistryCommand> COMMANDS_9 =
      List.of(new RegistryCommand.RaiseVersion(9));

  private static final List<RegistryChange> CHANGES_9 = List.of(new RegistryChange.VersionSet(9));

  /** What version 10 adds. */
  private static final List<RegistryDecision> DECISIONS_10 =
      List.of(new RegistryDecision.Cancelled());

  /**
   * Disks keep these bytes, so the file of a released version never changes. A new record or
   * component belongs to a new version, and to a file of its own.
   */
  @Test
  void every_record_keeps_its_bytes() throws IOException {
    assertThat(Iterables.concat(COMMANDS, COMMANDS_9))
        .hasSameSizeAs(RegistryCommand.class.getPermittedSubclasses());
    assertThat(Iterables.concat(DECISIONS, DECISIONS_10))
        .hasSameSizeAs(RegistryDecision.class.getPermittedSubclasses());
    assertThat(Iterables.concat(CHANGES, CHANGES_9))
        .hasSameSizeAs(RegistryChange.class.getPermittedSubclasses());
    assertThat(ITEMS).hasSameSizeAs(SnapshotItem.class.getPermittedSubclasses());

    assertBytes(
        "registry-log.hex",
        Streams.concat(
            COMMANDS.stream().map(RegistryFormat.COMMANDS::encode),
            DECISIONS.stream().map(RegistryFormat.DECISIONS::encode),
            CHANGES.stream().map(RegistryFormat.CHANGES::encode),
            Streams.stream(RegistryFormat.chunksOf(ITEMS.iterator()))));
    assertBytes(
        "registry-log-9.hex",
        Stream.concat(
            COMMANDS_9.stream().map(RegistryFormat.COMMANDS::encode),
            CHANGES_9.stream().map(RegistryFormat.CHANGES::encode)));
    assertBytes("registry-log-10.hex", DECISIONS_10.stream().map(RegistryFormat.DECISIONS::encode));
  }

  private static void assertBytes(String file, Stream<ByteString> records) throws IOException {
    assertThat(records.map(it -> HexFormat.of().formatHex(it.toByteArray())))
        .isEqualTo(Resources.readLines(Resources.getResource(file), UTF_8));
  }

  @Test
  void commands_decisions_and_changes() {
    fuzz(RegistryFormat.COMMANDS, COMMANDS);
    fuzz(RegistryFormat.DECISIONS, DECISIONS);
    fuzz(RegistryFormat.CHANGES, CHANGES);
    fuzz(RegistryFormat.COMMANDS, COMMANDS_9);
    fuzz(RegistryFormat.CHANGES, CHANGES_9);
    fuzz(RegistryFormat.DECISIONS, DECISIONS_10);
  }

  private static <T> void fuzz(RegistryWire<T> format, List<T> samples) {
    Fuzz.codec(
        samples.stream().map(it -> format.encode(it).toByteArray()).toList(),
        bytes -> format.decodeLogged(ByteString.copyFrom(bytes)),
        it -> format.encode(it).toByteArray(),
        IllegalArgumentException.class);
  }

  @Test
  void snapshots() {
    Fuzz.codec(
        List.of(chunk(ITEMS)),
        bytes -> RegistryFormat.itemsOf(List.of(ByteString.copyFrom(bytes))).toList(),
        RegistryFormatFuzzTest::chunk,
        IllegalArgumentException.class);
    assertThatThrownBy(() -> RegistryFormat.itemsOf(List.of(ByteString.fromHex("02"))).toList())
        .hasMessageContaining("version 1, got: 2");
  }

  private static byte[] chunk(List<SnapshotItem> items) {
    return items.isEmpty()
        ? new byte[] {1}
        : RegistryFormat.chunksOf(items.iterator()).next().toByteArray();
  }
}
