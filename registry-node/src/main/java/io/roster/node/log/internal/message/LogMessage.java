package io.roster.node.log.internal.message;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A message between nodes. Any may be lost or repeated. */
public sealed interface LogMessage {

  /** Sends to any node, including this one. It never blocks or calls back. */
  @FunctionalInterface
  interface Sender {
    void send(NodeName to, LogMessage message);
  }

  /**
   * A message of the library, whose group id is the log's id.
   *
   * @param stored from a leader, the last index that the receiver has acknowledged; from others,
   *     their own last index
   */
  record Raft(VoterId to, long stored, RaftPacket message) implements LogMessage {}

  /**
   * From each voter to all nodes, regularly.
   *
   * @param disk empty while the voter cannot use its folder
   * @param voters the voters that its configuration wishes for
   * @param lags from a leader, the committed entries that each member lacks
   * @param givesWay whether it would rather not lead
   * @param isUsed whether its copy has had a batch
   * @param refusal why its state refuses commands for now
   * @param digests its latest ones
   * @param hasDiverged whether it has stopped because the majority has another state
   * @param hasDoubt whether its log may have a successor. {@code refusal} then has the reason
   * @param graceNanos that of its state. Zero before version 10 of the log
   */
  record Status(
      Optional<VoterDisk> disk,
      List<NodeName> voters,
      int term,
      Optional<NodeName> leader,
      Map<NodeName, Long> lags,
      String trouble,
      boolean givesWay,
      Optional<Progress> progress,
      boolean isUsed,
      Optional<String> refusal,
      List<StateDigest> digests,
      boolean hasDiverged,
      boolean hasDoubt,
      long graceNanos)
      implements LogMessage {

    public static Status unusable(List<NodeName> voters, String trouble) {
      return unusable(voters, trouble, false);
    }

    public static Status unusable(List<NodeName> voters, String trouble, boolean hasDiverged) {
      return new Status(
          Optional.empty(),
          voters,
          0,
          Optional.empty(),
          Map.of(),
          trouble,
          true,
          Optional.empty(),
          false,
          Optional.empty(),
          List.of(),
          hasDiverged,
          false,
          0);
    }

    public Seen seen() {
      return disk.map(it -> new Seen(it.lineage(), it.committed())).orElse(Seen.NONE);
    }

    public Lineage lineage() {
      return disk.map(VoterDisk::lineage).orElse(Lineage.NONE);
    }

    public boolean leads() {
      return leader.isPresent() && leader.equals(disk.map(it -> it.id().name()));
    }
  }

  /** A log with its committed seats. Any node sends it to a voter whose status shows older ones. */
  record Seen(Lineage lineage, Seats seats) implements LogMessage {
    public static final Seen NONE = new Seen(Lineage.NONE, Seats.NONE);

    /** Of two copies of one entry, the one that has kept its newcomers is the better. */
    public boolean isNewerThan(Seen other) {
      if (!lineage.equals(other.lineage)) {
        return lineage.replaces(other.lineage);
      }
      return seats.index() == other.seats.index()
          ? seats.newcomers().size() > other.seats.newcomers().size()
          : seats.index() > other.seats.index();
    }
  }

  /**
   * A member has stored the committed entries up to this index. Nodes send it back on each new
   * link, so that the member notices if it was restored from a backup.
   */
  record Progress(VoterId id, long log, long index) implements LogMessage {
    public Progress then(Progress next) {
      return id.equals(next.id) && log == next.log && index > next.index ? this : next;
    }
  }

  /**
   * Replaces the heartbeats, replies and statuses of a voter whose thread is behind with its work.
   * It is the leader of this term, or follows it.
   */
  record Busy(int term) implements LogMessage {}

  /** Asks for a pledge, if the founder's disk is still as quoted. */
  record Invite(Pledge pledge, VoterDisk quoted, Lineage replaced) implements LogMessage {}

  /** The founder waits for the outcome of this attempt. */
  record Pledge(long attempt, VoterId chair, VoterId founder) implements LogMessage {}

  /** The attempt is over, and the sender knows of no seat for the founder. */
  record Release(long attempt, VoterId sender) implements LogMessage {}

  /**
   * Asks for a piece of a snapshot.
   *
   * @param purpose one of the constants, for a committed snapshot; or the positive id of an
   *     attempt, for one of all entries
   */
  record Fetch(long purpose, int offset) implements LogMessage {
    public static final long FOR_VIEW = -1;
    public static final long FOR_JOINING = -2;
  }

  /**
   * A snapshot with only a piece of its image, which has {@code total} bytes.
   *
   * @param term the sender's. A leader of an earlier term may lack entries of the snapshot
   */
  record Piece(Fetch fetch, int total, LogSnapshot part, int term) implements LogMessage {}

  /**
   * Commands, which are applied unless the proposer's last applied number is as high.
   *
   * @param isFollowed whether another node is about to send a batch that should share its entry
   */
  record Batch(NodeId proposer, long number, List<ByteString> commands, boolean isFollowed)
      implements LogMessage {
    public Batch(NodeId proposer, long number, List<ByteString> commands) {
      this(proposer, number, commands, false);
    }

    public long bytes() {
      return weight(ByteString.EMPTY) + commands.stream().mapToLong(LogMessage::weight).sum();
    }
  }

  /** The replies to a batch, whose changes end at {@code position}. */
  record Receipt(NodeId proposer, long number, long position, List<ByteString> replies) {}

  /**
   * Subscribes to a voter's feed, and acknowledges the first {@code position} changes.
   *
   * @param log zero asks for a snapshot, if possible of that position or later
   * @param rewinds whether later changes must be sent again
   */
  record Follow(long log, long position, boolean rewinds) implements LogMessage {}

  /** The changes after the first {@code position}. */
  record Changes(long log, long position, List<ByteString> changes, Optional<Receipt> receipt)
      implements LogMessage {}

  /** The subscriber needs a snapshot. */
  record Behind() implements LogMessage {}

  /** Measures the round trip to another voter. */
  record Ping(long sentNanos) implements LogMessage {}

  /** Repeats the time of a ping, and tells how long the sender takes to hear from a majority. */
  record Pong(long sentNanos, long distanceNanos) implements LogMessage {}

  /** What an item counts toward a limit in bytes, with the objects that hold it. */
  static int weight(ByteString item) {
    return item.size() + 64;
  }
}
