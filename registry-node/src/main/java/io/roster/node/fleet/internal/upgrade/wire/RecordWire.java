package io.roster.node.fleet.internal.upgrade.wire;

import com.google.common.collect.Lists;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.store.StateChange;
import io.roster.node.fleet.internal.upgrade.format.Epoch;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.proto.records.Ancestor;
import io.roster.proto.records.Branch;
import io.roster.proto.records.Held;
import io.roster.proto.records.Open;
import io.roster.proto.records.RecordStatus;
import io.roster.proto.records.Stored;
import io.roster.proto.records.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes records, operations and their results. */
public final class RecordWire {

  private RecordWire() {}

  public static byte[] encode(WorkerRecord record) {
    return toProto(record).toByteArray();
  }

  public static WorkerRecord decodeRecord(byte[] bytes) throws WireException {
    try {
      return fromProto(io.roster.proto.records.WorkerRecord.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a worker's record", e);
    }
  }

  public static byte[] encode(RecordOperation operation) {
    var builder = io.roster.proto.records.RecordOperation.newBuilder();
    String name = operation.name().value();
    switch (operation) {
      case RecordOperation.Open open -> {
        var out = builder.getOpenBuilder().setName(name).setEpoch(toProto(open.epoch()));
        out.setGeneration(open.generation()).setNew(open.isNew());
        out.setOverVersion(open.overVersion());
        open.over().ifPresent(expected -> out.setOver(toProto(expected)));
      }
      case RecordOperation.Write(
              var _,
              var epoch,
              long version,
              var change,
              var merged,
              var kept) -> {
        var out =
            change.ranges().size() == 1
                ? builder.getWriteBuilder()
                : builder.getWriteRangesBuilder();
        out.setName(name).setEpoch(toProto(epoch)).setVersion(version);
        change.ranges().forEach(range -> out.addChanges(toProto(range)));
        merged.forEach(branch -> out.addMerged(toProto(branch)));
        kept.forEach(branch -> out.addKept(toProto(branch)));
      }
      case RecordOperation.Confirm(var _, var epoch, long version) ->
          builder.getConfirmBuilder().setName(name).setEpoch(toProto(epoch)).setVersion(version);
      case RecordOperation.Restore(var record) -> builder.setRestore(toProto(record));
      case RecordOperation.Close(var _, var epoch, boolean isFinal) ->
          builder.getCloseBuilder().setName(name).setEpoch(toProto(epoch)).setForGood(isFinal);
      case RecordOperation.Discard(var _, var branch) ->
          builder.getDiscardBuilder().setName(name).setBranch(toProto(branch));
    }
    return builder.build().toByteArray();
  }

  public static RecordOperation decodeOperation(byte[] bytes) throws WireException {
    try {
      var operation = io.roster.proto.records.RecordOperation.parseFrom(bytes);
      return switch (operation.getKindCase()) {
        case OPEN -> open(operation.getOpen());
        case WRITE -> write(operation.getWrite());
        case WRITE_RANGES -> write(operation.getWriteRanges());
        case CONFIRM ->
            new RecordOperation.Confirm(
                IdentityWire.processName(operation.getConfirm().getName()),
                fromProto(operation.getConfirm().getEpoch()),
                operation.getConfirm().getVersion());
        case RESTORE -> new RecordOperation.Restore(fromProto(operation.getRestore()));
        case CLOSE ->
            new RecordOperation.Close(
                IdentityWire.processName(operation.getClose().getName()),
                fromProto(operation.getClose().getEpoch()),
                operation.getClose().getForGood());
        case DISCARD ->
            new RecordOperation.Discard(
                IdentityWire.processName(operation.getDiscard().getName()),
                fromProto(operation.getDiscard().getBranch()));
        case KIND_NOT_SET -> throw new WireException("expected an operation, got: an unknown kind");
      };
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("an operation on a record", e);
    }
  }

  private static RecordOperation.Open open(Open open) throws WireException {
    return new RecordOperation.Open(
        IdentityWire.processName(open.getName()),
        open.getGeneration(),
        open.getNew(),
        open.hasOver() ? Optional.of(fromProto(open.getOver())) : Optional.empty(),
        open.getOverVersion(),
        fromProto(open.getEpoch()));
  }

  private static RecordOperation.Write write(Write write) throws WireException {
    return new RecordOperation.Write(
        IdentityWire.processName(write.getName()),
        fromProto(write.getEpoch()),
        write.getVersion(),
        new StateChange(decodeAll(write.getChangesList(), RecordWire::fromProto)),
        decodeAll(write.getMergedList(), RecordWire::fromProto),
        decodeAll(write.getKeptList(), RecordWire::fromProto));
  }

  private static io.roster.proto.records.StateChange toProto(StateChange.Range range) {
    return io.roster.proto.records.StateChange.newBuilder()
        .setOffset(range.offset())
        .setRemoved(range.removed())
        .setInserted(range.inserted())
        .build();
  }

  private static StateChange.Range fromProto(io.roster.proto.records.StateChange range) {
    return new StateChange.Range(range.getOffset(), range.getRemoved(), range.getInserted());
  }

  public static byte[] encode(RecordAnswer answer) {
    var builder = io.roster.proto.records.RecordAnswer.newBuilder();
    switch (answer) {
      case RecordAnswer.Opened(var record) -> builder.setOpened(toProto(record));
      case RecordAnswer.Held(var epoch, long generation, var status) ->
          builder.setHeld(
              Held.newBuilder()
                  .setEpoch(toProto(epoch))
                  .setGeneration(generation)
                  .setStatus(toProto(status)));
      case RecordAnswer.Stored(long version, var unmerged) ->
          builder.setStored(
              Stored.newBuilder()
                  .setVersion(version)
                  .addAllUnmerged(Lists.transform(unmerged, RecordWire::toProto)));
      case RecordAnswer.Superseded(var by, boolean isIncluded) ->
          builder.getSupersededBuilder().setBy(toProto(by)).setIncluded(isIncluded);
      case RecordAnswer.Lost() -> builder.setLost(true);
      case RecordAnswer.Outdated() -> builder.setOutdated(true);
      case RecordAnswer.Unavailable _, RecordAnswer.Indeterminate _ ->
          throw new IllegalArgumentException("expected a reply of a record, got: " + answer);
    }
    return builder.build().toByteArray();
  }

  public static RecordAnswer decodeAnswer(byte[] bytes) throws WireException {
    try {
      var answer = io.roster.proto.records.RecordAnswer.parseFrom(bytes);
      return switch (answer.getKindCase()) {
        case OPENED -> new RecordAnswer.Opened(fromProto(answer.getOpened()));
        case HELD ->
            new RecordAnswer.Held(
                fromProto(answer.getHeld().getEpoch()),
                answer.getHeld().getGeneration(),
                fromProto(answer.getHeld().getStatus()));
        case STORED ->
            new RecordAnswer.Stored(
                answer.getStored().getVersion(),
                decodeAll(answer.getStored().getUnmergedList(), RecordWire::fromProto));
        case SUPERSEDED ->
            new RecordAnswer.Superseded(
                fromProto(answer.getSuperseded().getBy()), answer.getSuperseded().getIncluded());
        case LOST -> new RecordAnswer.Lost();
        case OUTDATED -> new RecordAnswer.Outdated();
        case KIND_NOT_SET -> throw new WireException("expected a reply, got: an unknown kind");
      };
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a reply of a record", e);
    }
  }

  private static io.roster.proto.records.Epoch toProto(Epoch epoch) {
    return io.roster.proto.records.Epoch.newBuilder()
        .setNumber(epoch.number())
        .setNode(IdentityWire.toProto(epoch.node()))
        .setAttempt(epoch.attempt())
        .build();
  }

  private static Epoch fromProto(io.roster.proto.records.Epoch epoch) throws WireException {
    return new Epoch(
        epoch.getNumber(), IdentityWire.fromProto(epoch.getNode()), epoch.getAttempt());
  }

  interface Decoder<P, T> {
    T decode(P proto) throws WireException;
  }

  static <P, T> List<T> decodeAll(List<P> protos, Decoder<P, T> decoder) throws WireException {
    var decoded = new ArrayList<T>(protos.size());
    for (P proto : protos) {
      decoded.add(decoder.decode(proto));
    }
    return decoded;
  }

  private static RecordStatus toProto(WorkerRecord.Status status) {
    return switch (status) {
      case OPEN -> RecordStatus.RECORD_STATUS_OPEN;
      case CLOSED -> RecordStatus.RECORD_STATUS_CLOSED;
      case ENDED -> RecordStatus.RECORD_STATUS_ENDED;
    };
  }

  private static WorkerRecord.Status fromProto(RecordStatus status) throws WireException {
    return switch (status) {
      case RECORD_STATUS_OPEN -> WorkerRecord.Status.OPEN;
      case RECORD_STATUS_CLOSED -> WorkerRecord.Status.CLOSED;
      case RECORD_STATUS_ENDED -> WorkerRecord.Status.ENDED;
      case RECORD_STATUS_UNSPECIFIED, UNRECOGNIZED ->
          throw new WireException("expected a known status of a record, got: " + status);
    };
  }

  private static io.roster.proto.records.WorkerRecord toProto(WorkerRecord record) {
    var builder =
        io.roster.proto.records.WorkerRecord.newBuilder()
            .setName(record.name().value())
            .setGeneration(record.generation())
            .setEpoch(toProto(record.epoch()))
            .setVersion(record.version())
            .setStatus(toProto(record.status()));
    for (var ancestor : record.ancestry()) {
      builder.addAncestry(
          Ancestor.newBuilder().setEpoch(toProto(ancestor.epoch())).setVersion(ancestor.version()));
    }
    record.state().ifPresent(builder::setState);
    record.writer().ifPresent(writer -> builder.setWriter(toProto(writer)));
    record.branches().forEach(branch -> builder.addBranches(toProto(branch)));
    return builder.build();
  }

  private static WorkerRecord fromProto(io.roster.proto.records.WorkerRecord record)
      throws WireException {

    return new WorkerRecord(
        IdentityWire.processName(record.getName()),
        record.getGeneration(),
        fromProto(record.getEpoch()),
        record.getVersion(),
        fromProto(record.getStatus()),
        decodeAll(
            record.getAncestryList(),
            it -> new WorkerRecord.Ancestor(fromProto(it.getEpoch()), it.getVersion())),
        record.hasState() ? Optional.of(record.getState()) : Optional.empty(),
        record.hasWriter() ? Optional.of(fromProto(record.getWriter())) : Optional.empty(),
        decodeAll(record.getBranchesList(), RecordWire::fromProto));
  }

  private static Branch toProto(WorkerRecord.Branch branch) {
    return Branch.newBuilder()
        .setEpoch(toProto(branch.epoch()))
        .setVersion(branch.version())
        .setState(branch.state())
        .setKept(branch.isKept())
        .build();
  }

  private static WorkerRecord.Branch fromProto(Branch branch) throws WireException {
    return new WorkerRecord.Branch(
        fromProto(branch.getEpoch()), branch.getVersion(), branch.getState(), branch.getKept());
  }
}
