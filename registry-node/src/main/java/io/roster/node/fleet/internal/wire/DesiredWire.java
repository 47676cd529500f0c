package io.roster.node.fleet.internal.wire;

import io.roster.core.identity.ProcessName;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.proto.fleet.FleetDigest;
import io.roster.proto.fleet.FleetFrame;
import io.roster.proto.fleet.FleetStartOutcome;
import io.roster.proto.fleet.FleetWant;
import io.roster.proto.fleet.FleetWish;
import io.roster.proto.fleet.FleetWishes;
import io.roster.proto.fleet.WishStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** {@link FleetMessage} to its frame and back. */
final class DesiredWire {

  private DesiredWire() {}

  static FleetFrame encode(FleetMessage message) {
    var frame = FleetFrame.newBuilder();
    return switch (message) {
      case FleetMessage.Digest(Set<String> types, List<Long> sums) ->
          frame
              .setDigest(
                  FleetDigest.newBuilder()
                      .addAllTypes(types.stream().sorted().toList())
                      .addAllSums(sums))
              .build();
      case FleetMessage.Want(Set<Integer> buckets) ->
          frame
              .setWant(FleetWant.newBuilder().addAllBuckets(buckets.stream().sorted().toList()))
              .build();
      case FleetMessage.Wishes(List<DesiredWorker> wishes) ->
          frame
              .setWishes(
                  FleetWishes.newBuilder()
                      .addAllWishes(wishes.stream().map(DesiredWire::encode).toList()))
              .build();
      case FleetMessage.FirstStart(ProcessName name, FleetMessage.Outcome outcome) ->
          frame.setStartOutcome(encode(name, outcome)).build();
    };
  }

  private static FleetStartOutcome encode(ProcessName name, FleetMessage.Outcome outcome) {
    var start = FleetStartOutcome.newBuilder().setName(name.value());
    return switch (outcome) {
      case FleetMessage.Outcome.Ignored() -> start.setIgnored(true).build();
      case FleetMessage.Outcome.Failed(String reason) -> start.setFailed(reason).build();
    };
  }

  private static FleetWish encode(DesiredWorker wish) {
    return FleetWish.newBuilder()
        .setName(wish.name().value())
        .setGeneration(wish.generation())
        .setStatus(
            switch (wish.status()) {
              case WANTED -> WishStatus.WISH_STATUS_WANTED;
              case RESTORED -> WishStatus.WISH_STATUS_RESTORED;
              case STARTED -> WishStatus.WISH_STATUS_STARTED;
              case STOPPED -> WishStatus.WISH_STATUS_STOPPED;
            })
        .setWriter(wish.writer().value())
        .setWorkerType(wish.workerType())
        .setArgs(wish.args())
        .setStoppedMillis(wish.stoppedMillis())
        .build();
  }

  static FleetMessage decode(FleetFrame frame) throws WireException {
    return switch (frame.getKindCase()) {
      case DIGEST -> digest(frame.getDigest());
      case WANT -> want(frame.getWant());
      case WISHES -> wishes(frame.getWishes());
      case START_OUTCOME -> firstStart(frame.getStartOutcome());
      default -> throw new WireException("expected a frame of wishes, got: " + frame.getKindCase());
    };
  }

  private static FleetMessage digest(FleetDigest digest) throws WireException {
    if (digest.getSumsCount() != DesiredTable.BUCKETS) {
      throw new WireException(
          "expected a digest of " + DesiredTable.BUCKETS + " sums, got: " + digest.getSumsCount());
    }
    return new FleetMessage.Digest(new HashSet<>(digest.getTypesList()), digest.getSumsList());
  }

  private static FleetMessage want(FleetWant want) throws WireException {
    for (int bucket : want.getBucketsList()) {
      if (bucket < 0 || bucket >= DesiredTable.BUCKETS) {
        throw new WireException(
            "expected buckets below " + DesiredTable.BUCKETS + ", got: " + bucket);
      }
    }
    return new FleetMessage.Want(new HashSet<>(want.getBucketsList()));
  }

  private static FleetMessage wishes(FleetWishes wishes) throws WireException {
    var decoded = new ArrayList<DesiredWorker>(wishes.getWishesCount());
    for (FleetWish wish : wishes.getWishesList()) {
      decoded.add(wish(wish));
    }
    return new FleetMessage.Wishes(decoded);
  }

  private static DesiredWorker wish(FleetWish wish) throws WireException {
    if (wish.getGeneration() <= 0) {
      throw new WireException(
          "expected a generation greater than zero, got: " + wish.getGeneration());
    }
    return new DesiredWorker(
        IdentityWire.processName(wish.getName()),
        wish.getGeneration(),
        switch (wish.getStatus()) {
          case WISH_STATUS_WANTED -> DesiredWorker.Status.WANTED;
          case WISH_STATUS_RESTORED -> DesiredWorker.Status.RESTORED;
          case WISH_STATUS_STARTED -> DesiredWorker.Status.STARTED;
          case WISH_STATUS_STOPPED -> DesiredWorker.Status.STOPPED;
          case WISH_STATUS_UNSPECIFIED, UNRECOGNIZED ->
              throw new WireException(
                  "expected a known status of a wish, got: " + wish.getStatusValue());
        },
        IdentityWire.nodeName(wish.getWriter()),
        wish.getWorkerType(),
        wish.getArgs(),
        wish.getStoppedMillis());
  }

  private static FleetMessage firstStart(FleetStartOutcome start) throws WireException {
    return new FleetMessage.FirstStart(
        IdentityWire.processName(start.getName()),
        switch (start.getKindCase()) {
          case IGNORED -> new FleetMessage.Outcome.Ignored();
          case FAILED -> new FleetMessage.Outcome.Failed(start.getFailed());
          case KIND_NOT_SET ->
              throw new WireException("expected an outcome of a known kind, got: another");
        });
  }
}
