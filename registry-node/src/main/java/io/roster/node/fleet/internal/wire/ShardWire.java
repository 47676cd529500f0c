package io.roster.node.fleet.internal.wire;

import static io.roster.net.wire.IdentityWire.processName;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.ShardTraffic.Contents;
import io.roster.node.fleet.internal.shard.ShardTraffic.Letter;
import io.roster.node.fleet.internal.side.SideMessage;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.proto.shards.wire.ShardDueIds;
import io.roster.proto.shards.wire.ShardFrame;
import io.roster.proto.shards.wire.ShardHeader;
import io.roster.proto.shards.wire.ShardHeaders;
import io.roster.proto.shards.wire.ShardLetter;
import io.roster.proto.shards.wire.ShardNames;
import io.roster.proto.shards.wire.ShardRefusal;
import io.roster.proto.shards.wire.ShardStoreView;
import io.roster.proto.shards.wire.ShardVersionList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes {@link ShardTraffic}. */
public final class ShardWire {

  private ShardWire() {}

  public static ByteString encode(ShardTraffic message) {
    var frame = ShardFrame.newBuilder();
    switch (message) {
      case Letter letter -> frame.setLetter(write(letter));
      case ShardTraffic.Returned(Letter letter, boolean wasHandled) ->
          frame.setReturned(write(letter).toBuilder().setHandled(wasHandled));
      case ShardTraffic.Refusal refusal -> frame.setRefusal(write(refusal));
      case ShardTraffic.Marker marker when marker.isBack() ->
          frame.setMarkerBack(write(marker.ownership()));
      case ShardTraffic.Marker marker -> frame.setMarker(write(marker.ownership()));
      case ShardTraffic.Names names -> frame.setNames(write(names));
      case ShardTraffic.FirstStart(var worker, long generation, long serial, String failure) ->
          frame
              .getStartBuilder()
              .setWorker(worker.value())
              .setGeneration(generation)
              .setSerial(serial)
              .setFailure(failure);
      case ShardTraffic.StartFailed(var worker, long generation, String failure) ->
          frame
              .getStartBuilder()
              .setWorker(worker.value())
              .setRetriedGeneration(generation)
              .setFailure(failure);
      case ShardTraffic.DueIds due -> frame.setDueIds(write(due));
      case ShardTraffic.NewKept(var worker) -> frame.setKept(worker.value());
      case ShardTraffic.Frozen(String store, long stamp, boolean isOn, boolean isSaved) ->
          frame.getFreezeBuilder().setStore(store).setStamp(stamp).setOn(isOn).setSaved(isSaved);
      case ShardTraffic.Piece(int offset, boolean isLast, var bytes) ->
          frame.getStorePieceBuilder().setOffset(offset).setLast(isLast).setValue(bytes);
      case GuestMessage.View(var store, boolean isGuest) -> {
        var view = frame.getStoreViewBuilder().setVersion(store.version()).setGuest(isGuest);
        new TreeSet<>(store.nodes()).forEach(node -> view.addMembers(IdentityWire.toProto(node)));
      }
      case GuestMessage.Command(long id, int partition, var command) ->
          frame.getStoreCommandBuilder().setId(id).setPartition(partition).setValue(command);
      case GuestMessage.Outcome(long id, var outcome) ->
          frame.getStoreOutcomeBuilder().setId(id).setValue(outcome);
      case ShardMessage.Types(var aliases, var exclusive, var versions) ->
          frame
              .getTypesBuilder()
              .addAllAliases(new TreeSet<>(aliases))
              .addAllExclusive(new TreeSet<>(exclusive))
              .putAllVersions(new TreeMap<>(versions));
      case ShardMessage.Versions versions -> frame.setVersions(write(versions));
      case ShardMessage.Owns(var ownerships) -> frame.setOwns(write(ownerships));
      case ShardMessage.Learned(var headers) -> frame.setLearned(write(headers));
      case ShardMessage.Gone(var headers) -> frame.setGone(write(headers));
      case ShardMessage.OfSide(SideMessage.Beats(long count)) -> frame.setBeats(count);
      case ShardMessage.OfSide(SideMessage.Shares shares) ->
          frame
              .getSharesBuilder()
              .setReady(shares.isReady())
              .setMayRunWorkers(shares.mayRunWorkers())
              .setWithoutVoters(!shares.hasVoters())
              .setSavedEra(shares.savedEra())
              .setCannotSave(!shares.canSave());
      case ShardMessage.Resend() -> frame.setResend(true);
      case ShardMessage.OfSide(SideMessage.SideChanged()) -> frame.setSideChanged(true);
      case ShardMessage.Offer(Ownership ownership, var workers) ->
          frame
              .getOfferBuilder()
              .setOwnership(write(ownership))
              .addAllWorkers(Lists.transform(workers, ProcessName::value));
      case ShardMessage.Taken(Ownership ownership, long term, var serials) ->
          frame
              .getTakenBuilder()
              .setOwnership(write(ownership))
              .setEpoch(term)
              .addAllSerials(serials);
      case ShardMessage.Declined(Ownership ownership) -> frame.setDeclined(write(ownership));
      case ShardMessage.Forwarded(Ownership ownership) -> frame.setForwarded(write(ownership));
      case ShardMessage.Settled(Ownership ownership) -> frame.setSettled(write(ownership));
    }
    return frame.build().toByteString();
  }

  /** Empty if it is another frame of the same feature. */
  public static Optional<ShardTraffic> decode(ByteString payload) throws WireException {
    try {
      return Optional.ofNullable(read(ShardFrame.parseFrom(payload)));
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a shard frame", e);
    }
  }

  private static @Nullable ShardTraffic read(ShardFrame frame) throws WireException {
    return switch (frame.getKindCase()) {
      case LETTER -> read(frame.getLetter());
      case RETURNED ->
          new ShardTraffic.Returned(read(frame.getReturned()), frame.getReturned().getHandled());
      case REFUSAL -> read(frame.getRefusal());
      case MARKER -> new ShardTraffic.Marker(ownership(frame.getMarker()), false);
      case MARKER_BACK -> new ShardTraffic.Marker(ownership(frame.getMarkerBack()), true);
      case NAMES -> read(frame.getNames());
      case START -> {
        var start = frame.getStart();
        if (start.getRetriedGeneration() != 0) {
          yield new ShardTraffic.StartFailed(
              processName(start.getWorker()), start.getRetriedGeneration(), start.getFailure());
        }
        yield new ShardTraffic.FirstStart(
            processName(start.getWorker()),
            start.getGeneration(),
            start.getSerial(),
            start.getFailure());
      }
      case DUE_IDS -> read(frame.getDueIds());
      case KEPT -> new ShardTraffic.NewKept(processName(frame.getKept()));
      case FREEZE -> {
        var it = frame.getFreeze();
        yield new ShardTraffic.Frozen(it.getStore(), it.getStamp(), it.getOn(), it.getSaved());
      }
      case STORE_PIECE -> {
        var it = frame.getStorePiece();
        yield new ShardTraffic.Piece(it.getOffset(), it.getLast(), it.getValue());
      }
      case STORE_VIEW -> read(frame.getStoreView());
      case STORE_COMMAND -> {
        var it = frame.getStoreCommand();
        yield new GuestMessage.Command(it.getId(), it.getPartition(), it.getValue());
      }
      case STORE_OUTCOME ->
          new GuestMessage.Outcome(
              frame.getStoreOutcome().getId(), frame.getStoreOutcome().getValue());
      case TYPES ->
          new ShardMessage.Types(
              Set.copyOf(frame.getTypes().getAliasesList()),
              Set.copyOf(frame.getTypes().getExclusiveList()),
              Map.copyOf(frame.getTypes().getVersionsMap()));
      case VERSIONS -> read(frame.getVersions());
      case OWNS -> new ShardMessage.Owns(read(frame.getOwns(), true));
      case LEARNED -> new ShardMessage.Learned(read(frame.getLearned(), false));
      case GONE -> new ShardMessage.Gone(read(frame.getGone(), false));
      case BEATS -> new ShardMessage.OfSide(new SideMessage.Beats(frame.getBeats()));
      case SHARES ->
          new ShardMessage.OfSide(
              new SideMessage.Shares(
                  frame.getShares().getReady(),
                  frame.getShares().getMayRunWorkers(),
                  !frame.getShares().getWithoutVoters(),
                  frame.getShares().getSavedEra(),
                  !frame.getShares().getCannotSave()));
      case RESEND -> new ShardMessage.Resend();
      case SIDE_CHANGED -> new ShardMessage.OfSide(new SideMessage.SideChanged());
      case OFFER -> {
        var workers = new ArrayList<ProcessName>();
        for (String worker : frame.getOffer().getWorkersList()) {
          workers.add(processName(worker));
        }
        yield new ShardMessage.Offer(ownership(frame.getOffer().getOwnership()), workers);
      }
      case TAKEN -> {
        var taken = frame.getTaken();
        yield new ShardMessage.Taken(
            ownership(taken.getOwnership()), taken.getEpoch(), List.copyOf(taken.getSerialsList()));
      }
      case DECLINED -> new ShardMessage.Declined(ownership(frame.getDeclined()));
      case FORWARDED -> new ShardMessage.Forwarded(ownership(frame.getForwarded()));
      case SETTLED -> new ShardMessage.Settled(ownership(frame.getSettled()));
      case KIND_NOT_SET -> null;
    };
  }

  private static GuestMessage.View read(ShardStoreView view) throws WireException {
    var members = new TreeSet<NodeId>();
    for (var member : view.getMembersList()) {
      members.add(IdentityWire.fromProto(member));
    }
    return new GuestMessage.View(new NodeTable.Side(view.getVersion(), members), view.getGuest());
  }

  private static ShardVersionList write(ShardMessage.Versions versions) {
    var out = ShardVersionList.newBuilder();
    new TreeMap<>(versions.shards())
        .forEach(
            (id, version) ->
                out.addShardsBuilder().setName(id.name()).setIndex(id.index()).setVersion(version));
    return out.build();
  }

  private static ShardMessage.Versions read(ShardVersionList list) throws WireException {
    var shards = new TreeMap<ShardId, Integer>();
    for (var entry : list.getShardsList()) {
      shards.put(shard(entry.getName(), entry.getIndex()), entry.getVersion());
    }
    return new ShardMessage.Versions(shards);
  }

  private static ShardDueIds write(ShardTraffic.DueIds due) {
    var out =
        ShardDueIds.newBuilder()
            .addAllTypes(due.types())
            .setSenders(due.areSenders())
            .setUntilMillis(due.untilMillis());
    due.ids().forEach(id -> out.addIdsBuilder().setMillis(id.millis()).setName(id.name()));
    return out.build();
  }

  private static ShardTraffic.DueIds read(ShardDueIds due) throws WireException {
    var ids = new ArrayList<Due>();
    for (var id : due.getIdsList()) {
      ids.add(new Due(id.getMillis(), processName(id.getName()).value()));
    }
    return new ShardTraffic.DueIds(
        Set.copyOf(due.getTypesList()), due.getSenders(), ids, due.getUntilMillis());
  }

  private static ShardLetter write(Letter letter) {
    Contents contents = letter.contents();
    var out = ShardLetter.newBuilder();
    contents.replyTo().map(IdentityWire::toProto).ifPresent(out::setReplyTo);
    return out.setWorker(letter.worker().value())
        .setIndex(letter.shard().index())
        .setEpoch(letter.term())
        .setKind(
            switch (letter.kind()) {
              case MESSAGE -> ShardLetter.Kind.MESSAGE;
              case WAKE -> ShardLetter.Kind.WAKE;
              case FIND -> ShardLetter.Kind.FIND;
              case STOP -> ShardLetter.Kind.STOP;
              case PURGE -> ShardLetter.Kind.PURGE;
            })
        .setExpectedType(letter.type())
        .setCall(letter.call())
        .setBudgetMillis(contents.budgetMillis())
        .setMessageType(contents.type())
        .setValue(contents.value())
        .setFromClient(contents.isFromClient())
        .setTraceparent(contents.traceparent())
        .build();
  }

  private static Letter read(ShardLetter letter) throws WireException {
    String worker = letter.getWorker();
    int end = letter.getIndex() == ShardId.DECLARED ? worker.length() : worker.indexOf('/');
    return new Letter(
        shard(worker.substring(0, Math.max(0, end)), letter.getIndex()),
        letter.getEpoch(),
        processName(worker),
        switch (letter.getKind()) {
          case MESSAGE -> ShardEnvelope.Kind.MESSAGE;
          case WAKE -> ShardEnvelope.Kind.WAKE;
          case FIND -> ShardEnvelope.Kind.FIND;
          case STOP -> ShardEnvelope.Kind.STOP;
          case PURGE -> ShardEnvelope.Kind.PURGE;
          case UNRECOGNIZED ->
              throw new WireException("expected a kind of letter, got: " + letter.getKindValue());
        },
        letter.getExpectedType(),
        letter.getCall(),
        new Contents(
            letter.getMessageType(),
            letter.getValue(),
            letter.getFromClient(),
            letter.hasReplyTo()
                ? Optional.of(IdentityWire.fromProto(letter.getReplyTo()))
                : Optional.empty(),
            letter.getBudgetMillis(),
            letter.getTraceparent()));
  }

  private static ShardRefusal write(ShardTraffic.Refusal refusal) {
    var out = ShardRefusal.newBuilder().setWorker(refusal.worker().value()).setCall(refusal.call());
    switch (refusal.failure()) {
      case CallFailure.Overloaded(_, long queued) -> out.setOverloaded(queued);
      case CallFailure.NotEncodable(String detail) -> out.setNotEncodable(detail);
      case CallFailure.NotSent(String detail) -> out.setNotSent(detail);
      case CallFailure.ServerDown(_, ExitReason.StateUnreachable _) ->
          out.setStateUnreachable(true);
      default -> out.setNotSent(refusal.failure().toString());
    }
    return out.build();
  }

  private static ShardTraffic.Refusal read(ShardRefusal refusal) throws WireException {
    return new ShardTraffic.Refusal(
        processName(refusal.getWorker()),
        refusal.getCall(),
        switch (refusal.getWhyCase()) {
          case OVERLOADED -> new CallFailure.Overloaded(null, refusal.getOverloaded());
          case NOT_ENCODABLE -> new CallFailure.NotEncodable(refusal.getNotEncodable());
          case STATE_UNREACHABLE -> Activation.unreachable(processName(refusal.getWorker()));
          case NOT_SENT, WHY_NOT_SET -> new CallFailure.NotSent(refusal.getNotSent());
        });
  }

  private static ShardNames write(ShardTraffic.Names names) {
    var out = ShardNames.newBuilder().setFirst(names.isFirst()).setLast(names.isLast());
    for (WorkerNames.Update update : names.updates()) {
      out.addNames(update.name().value())
          .addSerials(update.serial())
          .addEpochs(update.epoch())
          .addSinceMicros(update.sinceMicros());
    }
    return out.build();
  }

  private static ShardTraffic.Names read(ShardNames names) throws WireException {
    int count = names.getNamesCount();
    if (names.getSerialsCount() != count
        || names.getEpochsCount() != count
        || names.getSinceMicrosCount() != count) {
      throw new WireException("expected a serial, a term and a time for each name");
    }
    var updates = new ArrayList<WorkerNames.Update>(count);
    for (int i = 0; i < count; i++) {
      updates.add(
          new WorkerNames.Update(
              processName(names.getNames(i)),
              names.getSerials(i),
              names.getEpochs(i),
              names.getSinceMicros(i)));
    }
    return new ShardTraffic.Names(names.getFirst(), names.getLast(), updates);
  }

  private static ShardHeaders write(List<Ownership> headers) {
    return ShardHeaders.newBuilder()
        .addAllHeaders(Lists.transform(headers, ShardWire::write))
        .build();
  }

  private static List<Ownership> read(ShardHeaders headers, boolean areOwnerships)
      throws WireException {
    var all = new ArrayList<Ownership>();
    for (ShardHeader ownership : headers.getHeadersList()) {
      all.add(areOwnerships ? ownership(ownership) : read(ownership));
    }
    return all;
  }

  public static ShardHeader write(Ownership ownership) {
    var out =
        ShardHeader.newBuilder()
            .setName(ownership.shard().name())
            .setIndex(ownership.shard().index())
            .setType(ownership.type())
            .setGeneration(ownership.generation())
            .setEpoch(ownership.term());
    ownership.owner().map(IdentityWire::toProto).ifPresent(out::setOwner);
    return out.build();
  }

  private static Ownership ownership(ShardHeader ownership) throws WireException {
    if (!ownership.hasOwner()) {
      throw new WireException("expected an ownership, got: a header without an owner");
    }
    return read(ownership);
  }

  public static Ownership read(ShardHeader ownership) throws WireException {
    ShardId shard = shard(ownership.getName(), ownership.getIndex());
    var _ = processName(shard.toString());
    return new Ownership(
        shard,
        ownership.getType(),
        ownership.getGeneration(),
        ownership.getEpoch(),
        ownership.hasOwner()
            ? Optional.of(IdentityWire.fromProto(ownership.getOwner()))
            : Optional.empty());
  }

  private static ShardId shard(String name, int index) throws WireException {
    if (name.isEmpty() || index < ShardId.DECLARED) {
      throw new WireException("expected a shard, got: index " + index + " of \"" + name + "\"");
    }
    return new ShardId(name, index);
  }
}
