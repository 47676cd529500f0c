package io.roster.node.fleet.internal.protocol;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Optional;

/**
 * The wish that a worker runs, or no longer runs.
 *
 * <p>Wishes of one name are totally ordered and the greatest stands, so that nodes that hear of the
 * same wishes in any order agree.
 *
 * @param name the worker
 * @param generation grows when a worker that was stopped is started again, which does not continue
 *     the old state
 * @param status what is wished
 * @param writer the node that asked for this generation
 * @param workerType alias of its type
 * @param args its arguments, encoded
 * @param stoppedMillis when it was stopped, in milliseconds since 1970; zero if it was not, or the
 *     time is not noted yet. Two wishes that differ in this alone count as the same
 */
public record DesiredWorker(
    ProcessName name,
    long generation,
    Status status,
    NodeName writer,
    String workerType,
    ByteString args,
    long stoppedMillis) {

  /** What is wished of a worker. Within one generation it changes from top to bottom only. */
  public enum Status {
    /** It is to run, and has never run. */
    WANTED,
    /** It is to run, and has run before all nodes were stopped. Its state is gone. */
    RESTORED,
    /** It is to run, and has run: if its state is missing, it is lost. */
    STARTED,
    /** It does not run; kept so that an old wish cannot bring it back. */
    STOPPED
  }

  /** The wish that stands comes last. */
  public static final Comparator<DesiredWorker> ORDER =
      Comparator.comparingLong(DesiredWorker::generation)
          .thenComparing(DesiredWorker::status)
          .thenComparing(DesiredWorker::writer)
          .thenComparing(DesiredWorker::workerType)
          .thenComparing(DesiredWorker::args, ByteString.unsignedLexicographicalComparator());

  /** Checks the generation. */
  public DesiredWorker {
    if (generation <= 0) {
      throw new IllegalArgumentException(
          "expected a generation greater than zero, got: " + generation);
    }
  }

  /** A wish that was not stopped, or whose time is not noted yet. */
  public DesiredWorker(
      ProcessName name,
      long generation,
      Status status,
      NodeName writer,
      String workerType,
      ByteString args) {
    this(name, generation, status, writer, workerType, args, 0);
  }

  /** Whether it should run. */
  public boolean isDesired() {
    return status != Status.STOPPED;
  }

  /** Whether it has no state that could be lost, because it has not run in this cluster. */
  public boolean isNew() {
    return status == Status.WANTED || status == Status.RESTORED;
  }

  /**
   * Whether a running process of generation {@code moving} can continue by this wish. If this node
   * has not heard that the worker has run, its wish may be another one, with other arguments.
   */
  public boolean continues(long moving) {
    return status == Status.STARTED && generation == moving;
  }

  /** The same wish in another status. */
  public DesiredWorker with(Status next) {
    return new DesiredWorker(name, generation, next, writer, workerType, args, stoppedMillis);
  }

  /** The same wish with the time at which it was stopped, if that is not noted yet. */
  DesiredWorker noted(long nowMillis) {
    return isDesired() || stoppedMillis > 0
        ? this
        : new DesiredWorker(name, generation, status, writer, workerType, args, nowMillis);
  }

  /**
   * The same wish with a generation above {@code stopped}, which ended an earlier worker without
   * the knowledge of this wish's writer. Empty if {@code stopped} ended this wish.
   */
  public Optional<DesiredWorker> above(DesiredWorker stopped) {
    boolean isUnheard =
        status == Status.WANTED
            && !stopped.isDesired()
            && ORDER.compare(stopped, with(Status.STOPPED)) != 0;
    return isUnheard
        ? Optional.of(
            new DesiredWorker(
                name, stopped.generation + 1, Status.WANTED, writer, workerType, args))
        : Optional.empty();
  }

  /** The same wish for a later generation; doubled, so that it soon exceeds one of long ago. */
  public DesiredWorker later() {
    return new DesiredWorker(name, generation * 2, Status.WANTED, writer, workerType, args);
  }

  /** The same on every node; for comparing tables. */
  long hash() {
    return Hashing.murmur3_128()
        .newHasher()
        .putString(name.value(), StandardCharsets.UTF_8)
        .putByte((byte) 0)
        .putLong(generation)
        .putString(status.name(), StandardCharsets.UTF_8)
        .putString(writer.value(), StandardCharsets.UTF_8)
        .putByte((byte) 0)
        .putString(workerType, StandardCharsets.UTF_8)
        .putByte((byte) 0)
        .putBytes(args.toByteArray())
        .hash()
        .asLong();
  }
}
