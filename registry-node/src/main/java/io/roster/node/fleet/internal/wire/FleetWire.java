package io.roster.node.fleet.internal.wire;

import static io.roster.net.wire.IdentityWire.fromProto;
import static io.roster.net.wire.IdentityWire.nodeName;
import static io.roster.net.wire.IdentityWire.processName;
import static io.roster.net.wire.IdentityWire.toProto;
import static io.roster.node.fleet.internal.protocol.DesiredTable.BUCKETS;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.CallCycle;
import io.roster.node.fleet.internal.protocol.CallCycle.Hop;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.FleetMessage.Failed.Kind;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.proto.fleet.DesiredEntry;
import io.roster.proto.fleet.DesiredStatus;
import io.roster.proto.fleet.FleetFrame;
import io.roster.proto.fleet.FleetWake;
import io.roster.proto.fleet.MoveBacklog;
import io.roster.proto.fleet.MoveId;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Encodes and decodes {@link FleetMessage}s. */
public final class FleetWire {
  private FleetWire() {}

  public static ByteString encode(FleetMessage message) {
    var frame = FleetFrame.newBuilder();
    switch (message) {
      case FleetMessage.Digest(var types, var sums) ->
          frame.getDigestBuilder().addAllTypes(new TreeSet<>(types)).addAllSums(sums);
      case FleetMessage.Pull(var buckets) ->
          frame.getPullBuilder().addAllBuckets(new TreeSet<>(buckets));
      case FleetMessage.Query(long id, var name) ->
          frame.getPullBuilder().getQueryBuilder().setId(id).setName(name.value());
      case FleetMessage.Answer(long id, var entry) -> {
        var answer = frame.getAnswerBuilder().setId(id);
        entry.map(FleetWire::entry).ifPresent(answer::setEntry);
      }
      case FleetMessage.Update(var entries) ->
          frame.getUpdateBuilder().addAllEntries(entries.stream().map(FleetWire::entry).toList());
      case FleetMessage.Wake(var names) ->
          frame.getWakeBuilder().addAllNames(names.stream().map(ProcessName::value).toList());
      case FleetMessage.NotStarted(var name, var failure) -> {
        var outcome = frame.getStartOutcomeBuilder().setName(name.value());
        failure.ifPresentOrElse(outcome::setFailed, () -> outcome.setIgnored(true));
      }
      case FleetMessage.Failed(var name, var reason, var kind) ->
          notice(frame)
              .getFailureBuilder()
              .setName(name.value())
              .setReason(reason)
              .setCannotStart(kind != Kind.RESTARTS)
              .setRepeated(kind == Kind.STILL_CANNOT_START);
      case FleetMessage.Store(String id) -> notice(frame).setStore(id);
      case FleetMessage.Probe(var to, var hops) -> {
        var out = notice(frame).getProbeBuilder().setTo(toProto(to));
        for (Hop hop : hops) {
          out.addHopsBuilder()
              .setWorker(hop.worker().value())
              .setCall(toProto(hop.call()))
              .setQueued(hop.isQueued());
        }
      }
      case FleetMessage.CallFailed(var call, var reason, boolean mayHaveRun) ->
          notice(frame)
              .getCallFailureBuilder()
              .setCall(toProto(call))
              .setReason(reason)
              .setMayHaveRun(mayHaveRun);
      case MoveMessage.Offer offer ->
          frame
              .getOfferBuilder()
              .setMove(id(offer))
              .setGeneration(offer.generation())
              .setVersion(offer.version())
              .setFrom(toProto(offer.from()));
      case MoveMessage.Taken taken ->
          frame.getTakenBuilder().setMove(id(taken)).setBy(toProto(taken.by()));
      case MoveMessage.Refused refused ->
          frame.getRefusedBuilder().setMove(id(refused)).setReason(refused.reason());
      case MoveMessage.Backlog backlog -> {
        var out = frame.getBacklogBuilder();
        out.setMove(id(backlog)).setIndex(backlog.index()).setLast(backlog.isLast());
        for (HeldMessage held : backlog.messages()) {
          out.addBodies(held.body()).addBudgetsMillis(held.budgetMillis());
        }
      }
      case MoveMessage.Received received ->
          frame.getReceivedBuilder().setMove(id(received)).setNext(received.next());
    }
    return frame.build().toByteString();
  }

  /** A node that does not know the notice sees an empty wake, instead of an invalid frame. */
  private static FleetFrame.Builder notice(FleetFrame.Builder frame) {
    return frame.setWake(FleetWake.getDefaultInstance());
  }

  public static FleetMessage decode(ByteString payload) throws WireException {
    try {
      return decode(FleetFrame.parseFrom(payload));
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("expected a fleet frame, got: " + e.getMessage(), e);
    }
  }

  private static FleetMessage decode(FleetFrame frame) throws WireException {
    return switch (frame.getNoticeCase()) {
      case FAILURE -> {
        var failure = frame.getFailure();
        Kind delayed = failure.getRepeated() ? Kind.STILL_CANNOT_START : Kind.CANNOT_START;
        yield new FleetMessage.Failed(
            processName(failure.getName()),
            failure.getReason(),
            failure.getCannotStart() ? delayed : Kind.RESTARTS);
      }
      case STORE -> new FleetMessage.Store(frame.getStore());
      case PROBE -> {
        var probe = frame.getProbe();
        int hops = probe.getHopsCount();
        expect(
            hops > 0 && hops <= CallCycle.HOPS_MAX, "1 to " + CallCycle.HOPS_MAX + " hops", hops);
        yield new FleetMessage.Probe(
            fromProto(probe.getTo()),
            StoreWire.decodeAll(
                probe.getHopsList(),
                hop ->
                    new Hop(
                        processName(hop.getWorker()), fromProto(hop.getCall()), hop.getQueued())));
      }
      case CALL_FAILURE -> {
        var failure = frame.getCallFailure();
        yield new FleetMessage.CallFailed(
            fromProto(failure.getCall()), failure.getReason(), failure.getMayHaveRun());
      }
      case NOTICE_NOT_SET -> decodeKind(frame);
    };
  }

  private static FleetMessage decodeKind(FleetFrame frame) throws WireException {
    return switch (frame.getKindCase()) {
      case DIGEST -> {
        var sums = frame.getDigest().getSumsList();
        expect(sums.size() == BUCKETS, "a digest of " + BUCKETS + " sums", sums.size());
        yield new FleetMessage.Digest(Set.copyOf(frame.getDigest().getTypesList()), sums);
      }
      case PULL -> {
        if (frame.getPull().hasQuery()) {
          var query = frame.getPull().getQuery();
          yield new FleetMessage.Query(query.getId(), processName(query.getName()));
        }
        for (int bucket : frame.getPull().getBucketsList()) {
          expect(bucket >= 0 && bucket < BUCKETS, "buckets below " + BUCKETS, bucket);
        }
        yield new FleetMessage.Pull(Set.copyOf(frame.getPull().getBucketsList()));
      }
      case ANSWER -> {
        var answer = frame.getAnswer();
        yield new FleetMessage.Answer(
            answer.getId(),
            answer.hasEntry() ? Optional.of(entry(answer.getEntry())) : Optional.empty());
      }
      case UPDATE ->
          new FleetMessage.Update(
              StoreWire.decodeAll(frame.getUpdate().getEntriesList(), FleetWire::entry));
      case WAKE ->
          new FleetMessage.Wake(
              StoreWire.decodeAll(frame.getWake().getNamesList(), name -> processName(name)));
      case START_OUTCOME -> {
        var start = frame.getStartOutcome();
        expect(start.hasFailed() || start.hasIgnored(), "a known outcome", start.getKindCase());
        yield new FleetMessage.NotStarted(
            processName(start.getName()),
            start.hasFailed() ? Optional.of(start.getFailed()) : Optional.empty());
      }
      case OFFER -> {
        var offer = frame.getOffer();
        MoveId id = offer.getMove();
        yield new MoveMessage.Offer(
            name(id),
            epoch(id),
            offer.getGeneration(),
            offer.getVersion(),
            fromProto(offer.getFrom()));
      }
      case TAKEN -> {
        MoveId id = frame.getTaken().getMove();
        yield new MoveMessage.Taken(name(id), epoch(id), fromProto(frame.getTaken().getBy()));
      }
      case REFUSED -> {
        MoveId id = frame.getRefused().getMove();
        yield new MoveMessage.Refused(name(id), epoch(id), frame.getRefused().getReason());
      }
      case BACKLOG -> backlog(frame.getBacklog());
      case RECEIVED -> {
        MoveId id = frame.getReceived().getMove();
        yield new MoveMessage.Received(name(id), epoch(id), frame.getReceived().getNext());
      }
      case KIND_NOT_SET -> throw new WireException("expected a fleet frame, got: an unknown kind");
    };
  }

  private static DesiredEntry entry(DesiredWorker desired) {
    return DesiredEntry.newBuilder()
        .setName(desired.name().value())
        .setGeneration(desired.generation())
        .setStatus(
            switch (desired.status()) {
              case NEW -> DesiredStatus.DESIRED_STATUS_NEW;
              case RESTORED -> DesiredStatus.DESIRED_STATUS_RESTORED;
              case STARTED -> DesiredStatus.DESIRED_STATUS_STARTED;
              case STOPPED -> DesiredStatus.DESIRED_STATUS_STOPPED;
            })
        .setWriter(desired.writer().value())
        .setWorkerType(desired.workerType())
        .setArgs(desired.args())
        .setStoppedMillis(desired.stoppedMillis())
        .build();
  }

  private static DesiredWorker entry(DesiredEntry entry) throws WireException {
    expect(entry.getGeneration() > 0, "a generation greater than zero", entry.getGeneration());
    return new DesiredWorker(
        processName(entry.getName()),
        entry.getGeneration(),
        switch (entry.getStatus()) {
          case DESIRED_STATUS_NEW -> DesiredWorker.Status.NEW;
          case DESIRED_STATUS_RESTORED -> DesiredWorker.Status.RESTORED;
          case DESIRED_STATUS_STARTED -> DesiredWorker.Status.STARTED;
          case DESIRED_STATUS_STOPPED -> DesiredWorker.Status.STOPPED;
          case DESIRED_STATUS_UNSPECIFIED, UNRECOGNIZED ->
              throw new WireException("expected a known status, got: " + entry.getStatusValue());
        },
        nodeName(entry.getWriter()),
        entry.getWorkerType(),
        entry.getArgs(),
        entry.getStoppedMillis());
  }

  private static MoveMessage backlog(MoveBacklog frame) throws WireException {
    int budgets = frame.getBudgetsMillisCount();
    expect(frame.getIndex() >= 0, "a backlog index of zero or more", frame.getIndex());
    expect(frame.getBodiesCount() == budgets, "one budget for each message", budgets);
    var messages =
        IntStream.range(0, budgets)
            .mapToObj(i -> new HeldMessage(frame.getBodies(i), frame.getBudgetsMillis(i)))
            .toList();
    MoveId id = frame.getMove();
    return new MoveMessage.Backlog(
        name(id), epoch(id), frame.getIndex(), messages, frame.getLast());
  }

  private static MoveId id(MoveMessage message) {
    Epoch epoch = message.epoch();
    var id = MoveId.newBuilder().setName(message.name().value());
    id.getEpochBuilder()
        .setNumber(epoch.number())
        .setNode(toProto(epoch.node()))
        .setAttempt(epoch.attempt());
    return id.build();
  }

  private static ProcessName name(MoveId id) throws WireException {
    return processName(id.getName());
  }

  private static Epoch epoch(MoveId id) throws WireException {
    var epoch = id.getEpoch();
    return new Epoch(epoch.getNumber(), fromProto(epoch.getNode()), epoch.getAttempt());
  }

  private static void expect(boolean isValid, String expected, Object got) throws WireException {
    if (!isValid) {
      throw new WireException("expected " + expected + ", got: " + got);
    }
  }
}
