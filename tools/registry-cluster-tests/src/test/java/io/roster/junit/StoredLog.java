package io.roster.junit;

import com.google.common.collect.ImmutableList;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.junit.internal.SimFolder;
import io.roster.node.config.NodeOptions;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.message.ByteRecords;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.RaftEntry;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.node.log.internal.protocol.AppliedLog;
import io.roster.node.log.wire.LogCodec;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseEnded;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseOpened;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameSetTo;
import io.roster.node.raftregistry.internal.format.RegistryChange.TenureSet;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.format.SnapshotItem;
import io.roster.node.raftregistry.internal.format.SnapshotItem.Counters;
import io.roster.node.raftregistry.internal.format.SnapshotItem.Fact;
import io.roster.node.raftregistry.internal.format.SnapshotItem.LeaseClock;
import io.roster.node.raftregistry.internal.format.SnapshotItem.PastRelease;
import io.roster.node.raftregistry.internal.state.RegistryState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The snapshot and the ordinary entries in a voter's file, as the running version reads them. */
record StoredLog(LogSnapshot snapshot, List<RaftEntry> entries) {

  static StoredLog read(String voter, byte[] bytes) throws IOException {
    var snapshot = LogSnapshot.NONE;
    var entries = new ArrayList<RaftEntry>();
    String cluster = NodeOptions.loopback(voter).cluster();
    try (var file = new LogFile(folderWith(bytes), cluster, voter, LogFile.BYTES_MAX)) {
      for (ByteString record : file.open(ByteString.EMPTY)) {
        switch (LogCodec.RECORDS.decodeLogged(record)) {
          case VoterRecord _ -> {}
          case LogSnapshot piece -> snapshot = piece.after(snapshot);
          case RaftEntry entry -> {
            entries.removeIf(it -> it.getIndex() >= entry.getIndex());
            entries.add(entry);
          }
        }
      }
    }
    return new StoredLog(snapshot, entries.stream().filter(it -> it.seats().isEmpty()).toList());
  }

  static SimFolder folderWith(byte[] bytes) throws IOException {
    var folder = new SimFolder();
    try (var file = folder.open("log")) {
      file.write(0, bytes, bytes.length);
    }
    return folder;
  }

  static byte[] bytesIn(SimFolder folder) throws IOException {
    try (var file = folder.open("log")) {
      var bytes = new byte[Math.toIntExact(file.size())];
      file.read(0, bytes, bytes.length);
      return bytes;
    }
  }

  Stream<String> commands() {
    return entries.stream().flatMap(StoredLog::commandsOf);
  }

  Stream<SnapshotItem> snapshotItems() {
    var chunks = ByteRecords.split(snapshot.image());
    return RegistryFormat.itemsOf(chunks.subList(1, chunks.size()));
  }

  /**
   * Lists the restored state, a checksum of each entry's changes and replies, and the last state.
   */
  List<String> replay() {
    var state = new RegistryState(Optional.empty());
    var applied = new AppliedLog(state, snapshot);
    var lines = new ArrayList<>(describe("restored", state));
    for (RaftEntry entry : entries) {
      var effects = new ArrayList<ByteString>();
      Consumer<ByteString> add = it -> effects.add(ByteRecords.withLength(it));
      applied.apply(entry.step(), add, receipt -> receipt.replies().forEach(add));
      if (!effects.isEmpty()) {
        var checksum = Hashing.crc32c().hashBytes(ByteString.copyFrom(effects).toByteArray());
        lines.add(line("entry", entry.getIndex(), commandsOf(entry).toList(), checksum));
      }
    }
    lines.addAll(describe("last", state));
    return lines;
  }

  private static List<String> describe(String moment, RegistryState state) {
    return RegistryFormat.itemsOf(ImmutableList.copyOf(state.frozen()))
        .map(item -> line(moment, describe(item)))
        .sorted()
        .toList();
  }

  private static Stream<String> commandsOf(RaftEntry entry) {
    return LogCodec.STEPS.decodeLogged(entry.step()).batches().stream()
        .flatMap(batch -> batch.commands().stream())
        .map(RegistryFormat.COMMANDS::decodeLogged)
        .map(
            it ->
                it instanceof RegistryCommand.Register register
                    ? "Register/" + register.ifTaken()
                    : it.getClass().getSimpleName());
  }

  /** Names each component, so that the lines stay the same when a record gains one. */
  private static String describe(SnapshotItem item) {
    return switch (item) {
      case Counters it ->
          line(
              "counters",
              it.nowNanos(),
              it.lastToken(),
              it.grantsFromNanos(),
              it.keptToken(),
              it.awaitsHolders());
      case LeaseClock it ->
          line("clock", it.key().shown(), it.deadlineNanos(), it.generation(), it.lost());
      case PastRelease it -> line("release", it.number(), it.hash());
      case Fact(TenureSet it) -> line("tenure", it.node(), it.tenure(), it.isLeaving());
      case Fact(LeaseEnded it) -> line("ended", it.key().shown(), it.cause(), it.reason());
      case Fact(LeaseOpened it) ->
          line(
              "lease",
              it.key().shown(),
              it.ttlNanos(),
              it.pid(),
              it.tenure(),
              it.origin().label(),
              it.origin().tokenName(),
              it.origin().address(),
              it.origin().openedMillis());
      case Fact(NameSetTo it) ->
          line(
              "name",
              it.name().value(),
              it.owner(),
              it.epoch(),
              it.since(),
              it.token(),
              it.number(),
              it.replaces(),
              new TreeMap<>(it.metadata()));
      default -> item.toString();
    };
  }

  static String line(Object... words) {
    return Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")).strip();
  }
}
