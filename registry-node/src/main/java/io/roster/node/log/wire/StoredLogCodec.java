package io.roster.node.log.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Pledge;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.proto.log.LogProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes what a voter stores. */
public final class StoredLogCodec {
  private StoredLogCodec() {}

  @FunctionalInterface
  interface Decoder<P, T> {
    T decode(P encoded) throws WireException, InvalidProtocolBufferException;
  }

  public static ByteString encode(VoterRecord voter) {
    var out =
        LogProto.VoterRecord.newBuilder()
            .setId(toProto(voter.id()))
            .addAllRetired(voter.retired())
            .setTerm(voter.term());
    voter.pledge().ifPresent(it -> out.setPledge(toProto(it)));
    voter.vote().ifPresent(it -> out.setVote(toProto(it)));
    return out.build().toByteString();
  }

  public static ByteString encode(LogEntry entry) {
    return toProto(entry).toByteString();
  }

  public static ByteString encode(LogSnapshot snapshot) {
    return toProto(snapshot).toByteString();
  }

  public static ByteString encode(LogStep step) {
    var out = LogProto.Step.newBuilder().setElapsedNanos(step.elapsedNanos());
    step.batches().forEach(it -> out.addBatches(toProto(it)));
    return out.build().toByteString();
  }

  /** Concatenated messages merge, so no array needs the size of the whole image. */
  public static ByteString encode(LogImage image) {
    var head = LogProto.Image.newBuilder().setNanos(image.nanos()).setPosition(image.position());
    image.receipts().forEach(it -> head.addReceipts(toProto(it)));
    ByteString all = head.build().toByteString();
    for (ByteString chunk : image.chunks()) {
      all = all.concat(LogProto.Image.newBuilder().addChunks(chunk).build().toByteString());
    }
    return all;
  }

  public static VoterRecord voter(ByteString bytes) throws WireException {
    LogProto.VoterRecord in = parse(bytes, LogProto.VoterRecord::parseFrom);
    return new VoterRecord(
        fromProto(in.getId()),
        List.copyOf(in.getRetiredList()),
        in.hasPledge() ? Optional.of(fromProto(in.getPledge())) : Optional.empty(),
        in.getTerm(),
        in.hasVote() ? Optional.of(fromProto(in.getVote())) : Optional.empty());
  }

  public static LogEntry entry(ByteString bytes) throws WireException {
    return parse(bytes, it -> fromProto(LogProto.Entry.parseFrom(it)));
  }

  public static LogSnapshot snapshot(ByteString bytes) throws WireException {
    return parse(bytes, it -> fromProto(LogProto.Snapshot.parseFrom(it)));
  }

  public static LogStep step(ByteString bytes) throws WireException {
    LogProto.Step in = parse(bytes, LogProto.Step::parseFrom);
    return new LogStep(in.getElapsedNanos(), each(in.getBatchesList(), StoredLogCodec::fromProto));
  }

  public static LogImage image(ByteString bytes) throws WireException {
    LogProto.Image in = parse(bytes, LogProto.Image::parseFrom);
    return new LogImage(
        in.getNanos(),
        in.getPosition(),
        each(in.getReceiptsList(), StoredLogCodec::fromProto),
        in.getChunksList());
  }

  static <P, T> T parse(P encoded, Decoder<P, T> decoder) throws WireException {
    try {
      return decoder.decode(encoded);
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("expected data of the voters' log, got: " + e.getMessage(), e);
    }
  }

  static <P, T> List<T> each(List<P> encoded, Decoder<P, T> decoder) throws WireException {
    var all = new ArrayList<T>(encoded.size());
    for (P one : encoded) {
      all.add(parse(one, decoder));
    }
    return all;
  }

  static LogProto.VoterId toProto(RaftEndpoint member) {
    var id = (VoterId) member;
    return LogProto.VoterId.newBuilder()
        .setName(id.name().value())
        .setStorage(id.storage())
        .build();
  }

  static LogProto.Seats toProto(Seats seats) {
    var out = LogProto.Seats.newBuilder().setIndex(seats.index());
    seats.voting().forEach(it -> out.addVoting(toProto(it)));
    seats.learners().forEach(it -> out.addLearners(toProto(it)));
    return out.build();
  }

  static LogProto.Pledge toProto(Pledge pledge) {
    return LogProto.Pledge.newBuilder()
        .setAttempt(pledge.attempt())
        .setChair(toProto(pledge.chair()))
        .setFounder(toProto(pledge.founder()))
        .build();
  }

  static LogProto.Entry toProto(LogEntry entry) {
    var out = LogProto.Entry.newBuilder().setIndex(entry.getIndex()).setTerm(entry.getTerm());
    return entry.getOperation() instanceof Seats seats
        ? out.setSeats(toProto(seats)).build()
        : out.setStep((ByteString) entry.getOperation()).build();
  }

  static LogProto.Batch toProto(Batch batch) {
    return LogProto.Batch.newBuilder()
        .setProposer(IdentityWire.toProto(batch.proposer()))
        .setNumber(batch.number())
        .addAllCommands(batch.commands())
        .build();
  }

  static LogProto.Receipt toProto(Receipt receipt) {
    return LogProto.Receipt.newBuilder()
        .setProposer(IdentityWire.toProto(receipt.proposer()))
        .setNumber(receipt.number())
        .setPosition(receipt.position())
        .addAllReplies(receipt.replies())
        .build();
  }

  static LogProto.Snapshot toProto(LogSnapshot snapshot) {
    return LogProto.Snapshot.newBuilder()
        .addAllLineage(snapshot.lineage().ids())
        .setIndex(snapshot.index())
        .setTerm(snapshot.term())
        .setSeats(toProto(snapshot.seats()))
        .setImage(snapshot.image())
        .build();
  }

  static VoterId fromProto(LogProto.VoterId in) throws WireException {
    return new VoterId(IdentityWire.nodeName(in.getName()), in.getStorage());
  }

  static Seats fromProto(LogProto.Seats in) throws WireException {
    return new Seats(
        in.getIndex(),
        each(in.getVotingList(), StoredLogCodec::fromProto),
        each(in.getLearnersList(), StoredLogCodec::fromProto));
  }

  static Pledge fromProto(LogProto.Pledge in) throws WireException {
    return new Pledge(in.getAttempt(), fromProto(in.getChair()), fromProto(in.getFounder()));
  }

  static LogEntry fromProto(LogProto.Entry in) throws WireException {
    Object operation =
        switch (in.getOperationCase()) {
          case STEP -> in.getStep();
          case SEATS -> fromProto(in.getSeats());
          case OPERATION_NOT_SET ->
              throw new WireException("expected an entry of the log, got: an unknown kind");
        };
    return RaftCodec.MODELS
        .createLogEntryBuilder()
        .setIndex(in.getIndex())
        .setTerm(in.getTerm())
        .setOperation(operation)
        .build();
  }

  static Batch fromProto(LogProto.Batch in) throws WireException {
    return new Batch(
        IdentityWire.fromProto(in.getProposer()), in.getNumber(), in.getCommandsList());
  }

  static Receipt fromProto(LogProto.Receipt in) throws WireException {
    return new Receipt(
        IdentityWire.fromProto(in.getProposer()),
        in.getNumber(),
        in.getPosition(),
        in.getRepliesList());
  }

  static LogSnapshot fromProto(LogProto.Snapshot in) throws WireException {
    return new LogSnapshot(
        new Lineage(in.getLineageList()),
        in.getIndex(),
        in.getTerm(),
        fromProto(in.getSeats()),
        in.getImage());
  }
}
