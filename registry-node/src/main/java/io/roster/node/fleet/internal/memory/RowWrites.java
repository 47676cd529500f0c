package io.roster.node.fleet.internal.memory;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.memory.PartitionCopy.Entry;
import io.roster.node.fleet.internal.store.Change;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryCommand.Kind;
import io.roster.proto.memory.wire.MemoryDeclaration;
import io.roster.proto.memory.wire.MemoryFact;
import io.roster.proto.memory.wire.MemoryOutcome.Result;
import io.roster.proto.memory.wire.MemoryValue;
import io.roster.proto.shards.wire.ShardHeader;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands of a shard's owner. See {@link Change} for their meaning. */
record RowWrites(PartitionCopy copy, Consumer<MemoryFact> record, long nowMicros) {

  /** Whether a header that is missing may have been lost. */
  boolean mayRestore(ShardHeader header) {
    return !copy.mark.getWhole()
        && !(Keys.shard(header).isDeclared()
            && copy.isStopped(header.getName(), header.getGeneration()));
  }

  /** Ends a declared worker, unless another generation has replaced it. */
  void stop(ShardHeader worker) {
    ShardHeader stored = copy.headers.get(Keys.shard(worker));
    if (stored == null || stored.getGeneration() == worker.getGeneration()) {
      var stop = MemoryDeclaration.newBuilder().setName(worker.getName()).setType(worker.getType());
      stop.setGeneration(worker.getGeneration()).setStoppedMillis(Math.max(1, nowMicros / 1_000));
      record.accept(Facts.of(stop.build()));
    }
  }

  /**
   * After {@code BEHIND}, the writer adds its ownership and the version that it builds on, which
   * restores what this copy has missed.
   */
  Result write(MemoryCommand command) {
    MemoryValue value = command.getValue();
    String key = value.getKey();
    ShardHeader header = copy.headers.get(Keys.shard(key));
    if (!copy.mark.getWhole() && (header == null || header.getEpoch() < value.getEpoch())) {
      if (!command.hasHeader()) {
        return Result.BEHIND;
      }
      if (mayRestore(command.getHeader())) {
        header = command.getHeader();
        record.accept(Facts.of(header));
      }
    }
    if (header == null || !isOwners(command, header)) {
      return Result.FENCED;
    }
    if (isOfEarlierEra(value)) { // another node has begun this era
      if (mayBeLeftOut(value, Facts.read(header).owner())) {
        return Result.UNKNOWN; // an earlier attempt may have run
      }
      var later = command.toBuilder();
      later.getValueBuilder().setEra(copy.mark.getEra());
      later.getFactsBuilderList().forEach(it -> it.getPutBuilder().setEra(copy.mark.getEra()));
      return write(later.build());
    }
    Entry row = copy.currentRow(key);
    if (versionOf(row) < value.getVersion()) {
      command.getFactsList().forEach(record);
      row = copy.currentRow(key);
    }
    if (versionOf(row) < value.getVersion()) {
      return Result.BEHIND;
    }
    if (command.getKind() == Kind.DELETE || command.getKind() == Kind.ERASE) {
      return delete(command, header, row);
    }
    if (command.getKind() == Kind.CONFIRM) {
      return versionOf(row) == value.getVersion() ? Result.DONE : Result.CONFLICT;
    }
    return put(command, row);
  }

  /** Two sides of a split can use the same term. A write of release 7 names no node. */
  private static boolean isOwners(MemoryCommand write, ShardHeader header) {
    return header.hasOwner()
        && header.getEpoch() == write.getValue().getEpoch()
        && (write.getText().isEmpty() || write.getText().equals(header.getOwner().getName()));
  }

  private boolean isOfEarlierEra(MemoryValue value) {
    return value.getEra() != 0 && value.getEra() < copy.mark.getEra();
  }

  /**
   * Whether the sender has neither heard of this copy's era nor is known to be a member of it.
   *
   * <p>Such a node can still have copies, and split off with them. A merge must not take its
   * unconfirmed writes for those of the era. A guest is no member either, and writes again after
   * its next survey. Beside release 7, an era has no members.
   */
  boolean mayBeLeftOut(MemoryValue value, Optional<NodeId> sender) {
    return isOfEarlierEra(value)
        && copy.mark.getMembersCount() > 0
        && sender.filter(Facts.membersOf(copy.mark)::contains).isEmpty();
  }

  /** The row that a stand-in was made for must not count as concurrent with what replaces it. */
  private void supersede(String key, @Nullable Entry row) {
    if (row != null && row.writer() == 0 && row.state() != null) {
      record.accept(Facts.repeat(Facts.hash(key, 0, row.version(), row.state())));
    }
  }

  private static long versionOf(@Nullable Entry row) {
    return row == null ? 0 : row.version();
  }

  private Result put(MemoryCommand command, @Nullable Entry row) {
    MemoryValue value = command.getValue();
    String key = value.getKey();
    long version = value.getVersion() + 1;
    if (row != null && row.version() >= version) {
      if (row.version() > version) {
        return Result.CONFLICT;
      }
      record.accept(Facts.put(row.toValue(key)));
    } else {
      ByteString before = row == null ? null : row.state();
      var next = copy.stamp(value.toBuilder().setVersion(version));
      if (row == null || before == null) {
        next.setGeneration(copy.nextGeneration(nowMicros));
      } else {
        next.setGeneration(row.generation()).setBaseSeq(row.seq());
        supersede(key, row);
      }
      record.accept(Facts.put(next));
    }
    if (command.getAgain() || value.getRangesCount() > 0) {
      Entry written = copy.rows.get(key);
      if (written == null || written.state() == null || written.version() != version) {
        return Result.CONFLICT; // its ranges do not fit
      }
      if (command.getAgain()) { // a former primary may have taken it as well
        record.accept(Facts.repeat(Facts.hash(key, value.getEpoch(), version, written.state())));
      }
    }
    command.getMergedList().forEach(id -> record.accept(Facts.discard(key, id)));
    return Result.DONE;
  }

  private Result delete(MemoryCommand command, ShardHeader header, @Nullable Entry row) {
    MemoryValue value = command.getValue();
    String key = value.getKey();
    if (Keys.isDeclared(key)) {
      stop(header);
      return Result.DONE;
    }
    // In a partition that is not whole, only a row tells that the id has no state.
    boolean leavesRow = command.getKind() == Kind.ERASE || !copy.mark.getWhole();
    boolean isRepeated = row != null && row.state() == null && leavesRow;
    if (versionOf(row) > value.getVersion() + (isRepeated ? 1 : 0)) {
      return Result.CONFLICT;
    }
    var erased = MemoryValue.newBuilder().setKey(key).setVersion(value.getVersion() + 1);
    supersede(key, row);
    record.accept(
        leavesRow
            ? Facts.put(erased.setGeneration(nowMicros).setEra(value.getEra()))
            : Facts.delete(key));
    copy.keptOf(key).forEach(it -> record.accept(Facts.discard(key, it.getKept().getId())));
    return Result.DONE;
  }
}
