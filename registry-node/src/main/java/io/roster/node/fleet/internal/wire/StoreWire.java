package io.roster.node.fleet.internal.wire;

import com.google.common.collect.Lists;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.StateChange;
import io.roster.proto.records.Close;
import io.roster.proto.records.Confirm;
import io.roster.proto.records.Discard;
import io.roster.proto.records.Held;
import io.roster.proto.records.Open;
import io.roster.proto.records.Stored;
import io.roster.proto.records.Superseded;
import io.roster.proto.records.Write;
import java.util.Optional;

/** Encodes and decodes records, operations and answers. Stateless. */
public final class StoreWire {

  private StoreWire() {}

  /** Encodes a record. */
  public static byte[] encode(io.roster.node.fleet.internal.record.WorkerRecord record) {
    return RecordWire.toProto(record).toByteArray();
  }

  /** Decodes a record. */
  public static io.roster.node.fleet.internal.record.WorkerRecord decodeRecord(byte[] bytes)
      throws WireException {
    try {
      return RecordWire.fromProto(io.roster.proto.records.WorkerRecord.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("expected a worker's record, got: " + e.getMessage(), e);
    }
  }

  /** Encodes an operation. */
  public static byte[] encode(RecordOperation operation) {
    var builder = io.roster.proto.records.RecordOperation.newBuilder();
    switch (operation) {
      case RecordOperation.Open open -> builder.setOpen(encode(open));
      case RecordOperation.Write write -> builder.setWrite(encode(write));
      case RecordOperation.Confirm(var name, var epoch, long version) ->
          builder.setConfirm(
              Confirm.newBuilder()
                  .setName(name.value())
                  .setEpoch(RecordWire.toProto(epoch))
                  .setVersion(version));
      case RecordOperation.Restore(var record) -> builder.setRestore(RecordWire.toProto(record));
      case RecordOperation.Close(var name, var epoch, boolean isForGood) ->
          builder.setClose(
              Close.newBuilder()
                  .setName(name.value())
                  .setEpoch(RecordWire.toProto(epoch))
                  .setForGood(isForGood));
      case RecordOperation.Discard(var name, var branch) ->
          builder.setDiscard(
              Discard.newBuilder().setName(name.value()).setBranch(RecordWire.toProto(branch)));
    }
    return builder.build().toByteArray();
  }

  private static Open encode(RecordOperation.Open open) {
    var builder =
        Open.newBuilder()
            .setName(open.name().value())
            .setGeneration(open.generation())
            .setNew(open.isNew())
            .setEpoch(RecordWire.toProto(open.epoch()));
    open.over().ifPresent(over -> builder.setOver(RecordWire.toProto(over)));
    return builder.build();
  }

  private static Write encode(RecordOperation.Write write) {
    var builder = Write.newBuilder();
    write.merged().forEach(epoch -> builder.addMerged(RecordWire.toProto(epoch)));
    write.kept().forEach(epoch -> builder.addKept(RecordWire.toProto(epoch)));
    return builder
        .setName(write.name().value())
        .setEpoch(RecordWire.toProto(write.epoch()))
        .setVersion(write.version())
        .setChange(
            io.roster.proto.records.StateChange.newBuilder()
                .setOffset(write.change().offset())
                .setRemoved(write.change().removed())
                .setInserted(write.change().inserted()))
        .build();
  }

  /** Decodes an operation. */
  public static RecordOperation decodeOperation(byte[] bytes) throws WireException {
    try {
      var operation = io.roster.proto.records.RecordOperation.parseFrom(bytes);
      return switch (operation.getKindCase()) {
        case OPEN -> open(operation.getOpen());
        case WRITE -> write(operation.getWrite());
        case CONFIRM ->
            new RecordOperation.Confirm(
                IdentityWire.processName(operation.getConfirm().getName()),
                RecordWire.fromProto(operation.getConfirm().getEpoch()),
                operation.getConfirm().getVersion());
        case RESTORE -> new RecordOperation.Restore(RecordWire.fromProto(operation.getRestore()));
        case CLOSE ->
            new RecordOperation.Close(
                IdentityWire.processName(operation.getClose().getName()),
                RecordWire.fromProto(operation.getClose().getEpoch()),
                operation.getClose().getForGood());
        case DISCARD ->
            new RecordOperation.Discard(
                IdentityWire.processName(operation.getDiscard().getName()),
                RecordWire.fromProto(operation.getDiscard().getBranch()));
        case KIND_NOT_SET -> throw unknown("operation");
      };
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new WireException("expected an operation on a record, got: " + e.getMessage(), e);
    }
  }

  private static RecordOperation.Open open(Open open) throws WireException {
    return new RecordOperation.Open(
        IdentityWire.processName(open.getName()),
        open.getGeneration(),
        open.getNew(),
        open.hasOver() ? Optional.of(RecordWire.fromProto(open.getOver())) : Optional.empty(),
        RecordWire.fromProto(open.getEpoch()));
  }

  private static RecordOperation.Write write(Write write) throws WireException {
    var change = write.getChange();
    return new RecordOperation.Write(
        IdentityWire.processName(write.getName()),
        RecordWire.fromProto(write.getEpoch()),
        write.getVersion(),
        new StateChange(change.getOffset(), change.getRemoved(), change.getInserted()),
        RecordWire.epochs(write.getMergedList()),
        RecordWire.epochs(write.getKeptList()));
  }

  /**
   * Encodes an answer that a record gave.
   *
   * @throws IllegalArgumentException if the store gave it
   */
  public static byte[] encode(RecordAnswer answer) {
    var builder = io.roster.proto.records.RecordAnswer.newBuilder();
    switch (answer) {
      case RecordAnswer.Opened(var record) -> builder.setOpened(RecordWire.toProto(record));
      case RecordAnswer.Held(var epoch, long generation, var status) ->
          builder.setHeld(
              Held.newBuilder()
                  .setEpoch(RecordWire.toProto(epoch))
                  .setGeneration(generation)
                  .setStatus(RecordWire.toProto(status)));
      case RecordAnswer.Stored(long version, var unmerged) ->
          builder.setStored(
              Stored.newBuilder()
                  .setVersion(version)
                  .addAllUnmerged(Lists.transform(unmerged, RecordWire::toProto)));
      case RecordAnswer.Superseded(var by, boolean isIncluded) ->
          builder.setSuperseded(
              Superseded.newBuilder().setBy(RecordWire.toProto(by)).setIncluded(isIncluded));
      case RecordAnswer.Lost() -> builder.setLost(true);
      case RecordAnswer.Outdated() -> builder.setOutdated(true);
      case RecordAnswer.Unavailable _, RecordAnswer.Indeterminate _ ->
          throw new IllegalArgumentException("expected an answer of a record, got: " + answer);
    }
    return builder.build().toByteArray();
  }

  /** Decodes an answer. */
  public static RecordAnswer decodeAnswer(byte[] bytes) throws WireException {
    try {
      var answer = io.roster.proto.records.RecordAnswer.parseFrom(bytes);
      return switch (answer.getKindCase()) {
        case OPENED -> new RecordAnswer.Opened(RecordWire.fromProto(answer.getOpened()));
        case HELD ->
            new RecordAnswer.Held(
                RecordWire.fromProto(answer.getHeld().getEpoch()),
                answer.getHeld().getGeneration(),
                RecordWire.fromProto(answer.getHeld().getStatus()));
        case STORED ->
            new RecordAnswer.Stored(
                answer.getStored().getVersion(),
                RecordWire.branches(answer.getStored().getUnmergedList()));
        case SUPERSEDED ->
            new RecordAnswer.Superseded(
                RecordWire.fromProto(answer.getSuperseded().getBy()),
                answer.getSuperseded().getIncluded());
        case LOST -> new RecordAnswer.Lost();
        case OUTDATED -> new RecordAnswer.Outdated();
        case KIND_NOT_SET -> throw unknown("answer");
      };
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("expected an answer of a record, got: " + e.getMessage(), e);
    }
  }

  private static WireException unknown(String what) {
    return new WireException("expected a known " + what + " of the record store, got: another");
  }
}
