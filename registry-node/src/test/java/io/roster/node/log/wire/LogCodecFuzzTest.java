package io.roster.node.log.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Behind;
import io.roster.node.log.internal.message.LogMessage.Busy;
import io.roster.node.log.internal.message.LogMessage.Changes;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Follow;
import io.roster.node.log.internal.message.LogMessage.Invite;
import io.roster.node.log.internal.message.LogMessage.Ping;
import io.roster.node.log.internal.message.LogMessage.Pledge;
import io.roster.node.log.internal.message.LogMessage.Pong;
import io.roster.node.log.internal.message.LogMessage.Progress;
import io.roster.node.log.internal.message.LogMessage.Raft;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import io.roster.node.log.internal.message.LogMessage.Release;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.RaftEntry;
import io.roster.node.log.internal.message.RaftPacket;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.log.internal.message.StateDigest;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.node.quorum.wire.VoterFrame;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogCodecFuzzTest {
  private static final NodeName NAME = new NodeName("a");
  private static final VoterId ID = new VoterId(NAME, 7);
  private static final Seats SEATS =
      new Seats(3, List.of(ID), List.of(VoterId.placeholder(NAME)), List.of(NAME));
  private static final Lineage LINEAGE = new Lineage(List.of(4L, 5L));
  private static final List<ByteString> ITEMS = List.of(ByteString.copyFromUtf8("item"));
  private static final VoterDisk DISK =
      new VoterDisk(ID, true, LINEAGE, 2, 9, 3, SEATS, SEATS.at(8), List.of(4L));
  private static final Pledge PLEDGE = new Pledge(6, ID, new VoterId(NAME, 8));
  private static final Batch BATCH = new Batch(new NodeId(NAME, 1), 2, ITEMS);
  private static final Receipt RECEIPT = new Receipt(BATCH.proposer(), 2, 3, ITEMS);
  private static final LogSnapshot SNAPSHOT =
      new LogSnapshot(LINEAGE, 9, 2, SEATS, SpilledBytes.of(ITEMS.getFirst()));
  private static final RaftEntry ENTRY = new RaftEntry(3, 2, ByteString.EMPTY, Optional.of(SEATS));
  private static final RaftPacket.Head HEAD = new RaftPacket.Head(5, ID, 2);
  private static final List<LogMessage> SAMPLES =
      List.of(
          new Status(
              Optional.of(DISK),
              List.of(NAME),
              2,
              Optional.of(NAME),
              Map.of(NAME, 1L),
              "full",
              true,
              Optional.of(new Progress(ID, 5, 8)),
              true,
              Optional.of("too early"),
              List.of(new StateDigest(1, 5, 8, 3, -7)),
              true,
              true,
              9),
          new LogMessage.Seen(LINEAGE, SEATS),
          Status.unusable(List.of(NAME), ""),
          new Invite(PLEDGE, DISK, LINEAGE),
          PLEDGE,
          new Release(6, ID),
          new Fetch(Fetch.FOR_VIEW, 1),
          SNAPSHOT.replyTo(new Fetch(6, 1), 2),
          BATCH,
          new Follow(5, 3, true),
          new Changes(5, 2, ITEMS, Optional.of(RECEIPT)),
          new Progress(ID, 5, 8),
          new Raft(ID, 9, new RaftPacket.Append(HEAD, 2, 1, 2, List.of(ENTRY), 0, 4)),
          new Raft(ID, 9, new RaftPacket.Appended(HEAD, 3, 0, 4)),
          new Raft(ID, 9, new RaftPacket.NotAppended(HEAD, 3, 0, 4)),
          new Raft(ID, 9, new RaftPacket.Compacted(HEAD, 3, 4)),
          new Raft(ID, 9, new RaftPacket.AskPreVote(HEAD, 3, 1)),
          new Raft(ID, 9, new RaftPacket.PreVote(HEAD, true)),
          new Raft(ID, 9, new RaftPacket.AskVote(HEAD, 3, 1, true)),
          new Raft(ID, 9, new RaftPacket.Vote(HEAD, true)),
          new Raft(ID, 9, new RaftPacket.TakeOver(HEAD, 3, 1)),
          new Busy(2),
          new Ping(-3),
          new Pong(-3, 4),
          new Behind());

  @Test
  void messages_between_nodes() {
    Fuzz.codec(
        SAMPLES.stream().map(it -> LogCodec.encode(it).toByteArray()).toList(),
        bytes -> LogCodec.decode(ByteString.copyFrom(bytes)),
        it -> LogCodec.encode(it).toByteArray(),
        WireException.class);
  }

  @Test
  void stored_records() {
    var voter = new VoterRecord(ID, List.of(4L), Optional.of(PLEDGE), 2, Optional.of(ID));
    fuzz(LogCodec.RECORDS, voter);
    fuzz(LogCodec.RECORDS, ENTRY);
    fuzz(LogCodec.RECORDS, SNAPSHOT);
    fuzz(LogCodec.STEPS, new LogStep(1, List.of(BATCH)));
    fuzz(LogCodec.IMAGES, new LogImage(1, 2, List.of(RECEIPT)));
  }

  @Test
  void a_message_arrives_as_a_frame_of_the_log() throws WireException {
    for (var sample : SAMPLES) {
      ByteString frame = LogCodec.encode(sample);

      assertThat(LogCodec.decode(frame)).isEqualTo(sample);
      assertThat(VoterFrame.values())
          .filteredOn(it -> it.matches(frame))
          .containsExactly(VoterFrame.LOG);
    }
  }

  private static <T> void fuzz(RegistryWire<T> codec, T sample) {
    assertThat(codec.decodeLogged(codec.encode(sample))).isEqualTo(sample);
    Fuzz.decoder(
        List.of(codec.encode(sample).toByteArray()),
        bytes -> codec.decodeLogged(ByteString.copyFrom(bytes)),
        IllegalArgumentException.class);
  }
}
