package io.roster.node.fleet.internal.upgrade.wire;

import static io.roster.net.wire.IdentityWire.nodeName;
import static io.roster.net.wire.IdentityWire.processName;
import static io.roster.node.fleet.internal.upgrade.format.DesiredTable.BUCKETS;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.proto.fleet.DesiredEntry;
import io.roster.proto.fleet.DesiredStatus;
import io.roster.proto.fleet.FleetFrame;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Encodes and decodes {@link DesiredMessage}s. */
public final class DesiredWire {

  private DesiredWire() {}

  public static ByteString encode(DesiredMessage message) {
    var frame = FleetFrame.newBuilder();
    switch (message) {
      case DesiredMessage.Digest(var sums) -> frame.getDigestBuilder().addAllSums(sums);
      case DesiredMessage.Pull(var buckets) ->
          frame.getPullBuilder().addAllBuckets(new TreeSet<>(buckets));
      case DesiredMessage.Update(var entries) ->
          frame.getUpdateBuilder().addAllEntries(Lists.transform(entries, DesiredWire::entry));
      case DesiredMessage.Wake(var names) ->
          frame.getWakeBuilder().addAllNames(Lists.transform(names, ProcessName::value));
      case DesiredMessage.NotStarted(var name, var failure) -> {
        var outcome = frame.getStartOutcomeBuilder().setName(name.value());
        failure.ifPresentOrElse(outcome::setFailed, () -> outcome.setIgnored(true));
      }
    }
    return frame.build().toByteString();
  }

  public static DesiredMessage decode(ByteString payload) throws WireException {
    try {
      return decode(FleetFrame.parseFrom(payload));
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a frame of the workers", e);
    }
  }

  private static DesiredMessage decode(FleetFrame frame) throws WireException {
    return switch (frame.getKindCase()) {
      case DIGEST -> {
        var sums = frame.getDigest().getSumsList();
        expect(sums.size() == BUCKETS, "a digest of " + BUCKETS + " sums", sums.size());
        yield new DesiredMessage.Digest(sums);
      }
      case PULL -> {
        for (int bucket : frame.getPull().getBucketsList()) {
          expect(bucket >= 0 && bucket < BUCKETS, "buckets below " + BUCKETS, bucket);
        }
        yield new DesiredMessage.Pull(Set.copyOf(frame.getPull().getBucketsList()));
      }
      case UPDATE ->
          new DesiredMessage.Update(
              RecordWire.decodeAll(frame.getUpdate().getEntriesList(), DesiredWire::entry));
      case WAKE ->
          new DesiredMessage.Wake(
              RecordWire.decodeAll(frame.getWake().getNamesList(), name -> processName(name)));
      case START_OUTCOME -> {
        var start = frame.getStartOutcome();
        expect(start.hasFailed() || start.hasIgnored(), "a known outcome", start.getKindCase());
        yield new DesiredMessage.NotStarted(
            processName(start.getName()),
            start.hasFailed() ? Optional.of(start.getFailed()) : Optional.empty());
      }
      default ->
          throw new WireException("expected a frame of the workers, got: " + frame.getKindCase());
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

  private static void expect(boolean isValid, String expected, Object got) throws WireException {
    if (!isValid) {
      throw new WireException("expected " + expected + ", got: " + got);
    }
  }
}
