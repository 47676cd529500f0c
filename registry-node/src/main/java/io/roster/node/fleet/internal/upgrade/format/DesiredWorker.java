package io.roster.node.fleet.internal.upgrade.format;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/**
 * Declares that a worker should run, or has been stopped. The greatest entry for a name wins, so
 * nodes agree whatever the order of updates.
 *
 * @param generation increases when a stopped worker is started again, with a new state
 * @param writer the node that requested this generation
 * @param stoppedMillis the wall-clock time of the stop, or zero; not part of the order or the hash
 */
public record DesiredWorker(
    ProcessName name,
    long generation,
    Status status,
    NodeName writer,
    String workerType,
    ByteString args,
    long stoppedMillis) {

  /** Within one generation, the status only advances. */
  public enum Status {
    /** Has never run. */
    NEW,
    /** Ran before all nodes were stopped. Its state is gone. */
    RESTORED,
    /** Has run, so a missing state counts as lost. */
    STARTED,
    /** A tombstone, which keeps older entries from restarting the worker. */
    STOPPED
  }

  /** Longer than any varint, so it sorts above every encoded value. */
  private static final ByteString DIGEST_PREFIX = ByteString.fromHex("ff".repeat(11));

  /** The longest arguments that a stopped entry keeps. A digest is shorter. */
  private static final int STOPPED_ARGS_BYTES_MAX = 64;

  static final Comparator<DesiredWorker> ORDER =
      Comparator.comparingLong(DesiredWorker::generation)
          .thenComparing(DesiredWorker::status)
          .thenComparing(DesiredWorker::writer)
          .thenComparing(DesiredWorker::workerType)
          .thenComparing(DesiredWorker::args, ByteString.unsignedLexicographicalComparator());

  public DesiredWorker {
    checkArgument(generation > 0, "expected a generation greater than zero, got: %s", generation);
  }

  public boolean isDesired() {
    return status != Status.STOPPED;
  }

  /** Whether it has no state that could be lost. */
  public boolean isNew() {
    return status == Status.NEW || status == Status.RESTORED;
  }

  public DesiredWorker with(Status next) {
    return new DesiredWorker(name, generation, next, writer, workerType, args, stoppedMillis);
  }

  /**
   * Replaces the long arguments of a stopped entry with their digest. The result is greater than
   * the original. So a node that does not compact entries adopts it, and the checksums of all nodes
   * become equal.
   */
  DesiredWorker compacted() {
    if (isDesired() || args.size() <= STOPPED_ARGS_BYTES_MAX) {
      return this;
    }
    byte[] hash = Hashing.murmur3_128().hashBytes(args.asReadOnlyByteBuffer()).asBytes();
    ByteString digest = DIGEST_PREFIX.concat(ByteString.copyFrom(hash));
    return new DesiredWorker(name, generation, status, writer, workerType, digest, stoppedMillis);
  }

  DesiredWorker withStopTime(long nowMillis) {
    return isDesired() || stoppedMillis > 0
        ? this
        : new DesiredWorker(name, generation, status, writer, workerType, args, nowMillis);
  }

  /** Nodes compare these hashes, so the input must not change. NEW is "WANTED" on the wire. */
  long hash() {
    return Hashing.murmur3_128()
        .newHasher()
        .putString(name.value(), StandardCharsets.UTF_8)
        .putByte((byte) 0)
        .putLong(generation)
        .putString(status == Status.NEW ? "WANTED" : status.name(), StandardCharsets.UTF_8)
        .putString(writer.value(), StandardCharsets.UTF_8)
        .putByte((byte) 0)
        .putString(workerType, StandardCharsets.UTF_8)
        .putByte((byte) 0)
        .putBytes(args.toByteArray())
        .hash()
        .asLong();
  }
}
