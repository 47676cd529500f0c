package io.roster.node.fleet.internal.wire;

import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.proto.records.Ancestor;
import io.roster.proto.records.Branch;
import io.roster.proto.records.RecordStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The parts of a record to their protobuf messages and back. Stateless. */
final class RecordWire {

  private RecordWire() {}

  static io.roster.proto.records.Epoch toProto(Epoch epoch) {
    return io.roster.proto.records.Epoch.newBuilder()
        .setNumber(epoch.number())
        .setNode(IdentityWire.toProto(epoch.node()))
        .setAttempt(epoch.attempt())
        .build();
  }

  static Epoch fromProto(io.roster.proto.records.Epoch epoch) throws WireException {
    return new Epoch(
        epoch.getNumber(), IdentityWire.fromProto(epoch.getNode()), epoch.getAttempt());
  }

  static List<Epoch> epochs(List<io.roster.proto.records.Epoch> epochs) throws WireException {
    var decoded = new ArrayList<Epoch>(epochs.size());
    for (var epoch : epochs) {
      decoded.add(fromProto(epoch));
    }
    return decoded;
  }

  static RecordStatus toProto(WorkerRecord.Status status) {
    return switch (status) {
      case OPEN -> RecordStatus.RECORD_STATUS_OPEN;
      case CLOSED -> RecordStatus.RECORD_STATUS_CLOSED;
      case ENDED -> RecordStatus.RECORD_STATUS_ENDED;
    };
  }

  static WorkerRecord.Status fromProto(RecordStatus status) throws WireException {
    return switch (status) {
      case RECORD_STATUS_OPEN -> WorkerRecord.Status.OPEN;
      case RECORD_STATUS_CLOSED -> WorkerRecord.Status.CLOSED;
      case RECORD_STATUS_ENDED -> WorkerRecord.Status.ENDED;
      case RECORD_STATUS_UNSPECIFIED, UNRECOGNIZED ->
          throw new WireException("expected a known status of a record, got: " + status);
    };
  }

  static io.roster.proto.records.WorkerRecord toProto(WorkerRecord record) {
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

  static WorkerRecord fromProto(io.roster.proto.records.WorkerRecord record) throws WireException {
    var ancestry = new ArrayList<WorkerRecord.Ancestor>(record.getAncestryCount());
    for (var ancestor : record.getAncestryList()) {
      ancestry.add(
          new WorkerRecord.Ancestor(fromProto(ancestor.getEpoch()), ancestor.getVersion()));
    }
    return new WorkerRecord(
        IdentityWire.processName(record.getName()),
        record.getGeneration(),
        fromProto(record.getEpoch()),
        record.getVersion(),
        fromProto(record.getStatus()),
        ancestry,
        record.hasState() ? Optional.of(record.getState()) : Optional.empty(),
        record.hasWriter() ? Optional.of(fromProto(record.getWriter())) : Optional.empty(),
        branches(record.getBranchesList()));
  }

  static Branch toProto(WorkerRecord.Branch branch) {
    return Branch.newBuilder()
        .setEpoch(toProto(branch.epoch()))
        .setVersion(branch.version())
        .setState(branch.state())
        .setKept(branch.isKept())
        .build();
  }

  static List<WorkerRecord.Branch> branches(List<Branch> branches) throws WireException {
    var decoded = new ArrayList<WorkerRecord.Branch>(branches.size());
    for (var branch : branches) {
      decoded.add(
          new WorkerRecord.Branch(
              fromProto(branch.getEpoch()),
              branch.getVersion(),
              branch.getState(),
              branch.getKept()));
    }
    return decoded;
  }
}
