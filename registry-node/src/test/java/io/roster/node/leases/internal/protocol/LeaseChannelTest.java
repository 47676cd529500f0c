package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Agenda;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Copy;
import io.roster.node.leases.internal.message.LeaseMessage.Delivered;
import io.roster.node.leases.internal.message.LeaseMessage.Grant;
import io.roster.node.leases.internal.message.LeaseMessage.Head;
import io.roster.node.leases.internal.message.LeaseMessage.Piece;
import io.roster.node.leases.internal.message.LeaseMessage.Want;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.transfer.NameDownloads;
import io.roster.node.leases.internal.transfer.NameUploads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaseChannelTest {
  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);
  private static final ProtocolLimits LIMITS = ProtocolLimits.USUAL;

  private final LeaseRecord record =
      new LeaseRecord(
          LeaseKey.of("id"), 1, new LeaseTerm(0, new Pid(NODE, 1)), LeaseOrigin.UNKNOWN);
  private final NameUploads.Source source =
      new NameUploads.Source() {
        @Override
        public Collection<LeasedName> names(LeaseKey key) {
          return record.names.values();
        }

        @Override
        public Optional<Copy> finish(LeaseKey key) {
          return Optional.of(record.header(true));
        }
      };

  @Test
  void a_record_is_sent_without_its_names() {
    var agenda = new Agenda(0);
    var records = new LeaseRecords(new LeasePeers(NODE, agenda, LIMITS), _ -> {});
    LeaseChannel channel = open();
    var _ = grant(0);

    records.send(record, true, List.of(channel));

    assertThat(flush(channel)).hasExactlyElementsOfTypes(Head.class);
  }

  @Test
  void what_waits_for_a_silent_peer_is_bounded_in_bytes() {
    LeaseChannel channel = open();
    var grant = new Grant(record.key, 0, grant(0));
    int perMebibyte = (1 << 20) / grant.name().bytes();
    int sent = 0;

    for (int i = 0; !channel.needsRestart(); i++) {
      assertThat(i).isLessThan(18 * perMebibyte);
      channel.add(grant);
      sent += flush(channel).size();
    }

    assertThat(sent).isBetween(perMebibyte, perMebibyte + 1);
  }

  @Test
  void the_records_of_a_new_session_fill_only_a_quarter_of_the_window() {
    LeaseChannel channel = open();
    var grant = new Grant(record.key, 0, grant(0));

    channel.restart(2, () -> IntStream.range(0, 2_000).forEach(_ -> channel.add(grant)));

    assertThat(flush(channel)).hasSize(Math.ceilDiv(256 << 10, grant.name().bytes()));
  }

  @Test
  void renewals_pass_a_full_window_in_one_frame_and_are_bounded_too() {
    LeaseChannel channel = open();
    var grant = new Grant(record.key, 0, grant(0));
    IntStream.range(0, 2_000).forEach(_ -> channel.add(grant));
    assertThat(flush(channel)).hasSizeLessThan(2_000);
    var renewals =
        Collections.<LeaseMessage>nCopies(1_000, new LeaseMessage.Answer(1, LeaseReplies.DONE));
    var frames = new ArrayList<List<LeaseMessage>>();

    renewals.forEach(channel::addRenewal);
    channel.flush(0, batch -> frames.add(batch.messages()));

    assertThat(frames).containsExactly(renewals);
    IntStream.range(0, 300).forEach(_ -> renewals.forEach(channel::addRenewal));
    assertThat(flush(channel)).hasSizeLessThan(20_000);
    assertThat(channel.needsRestart()).isTrue();
  }

  @Test
  void a_transfer_ends_with_the_present_names_even_if_they_change_faster_than_it_sends() {
    var messages = new ArrayList<LeaseMessage>();
    var uploads = new NameUploads(messages::add, 2);
    var downloads = new NameDownloads(want -> uploads.received((Want) want));
    downloads.start(record.key, List.of(grant(-1), grant(0), grant(1)));

    for (int i = 0; !uploads.isIdle(); i++) {
      assertThat(i).isLessThan(100);
      for (int change = 0; change < 5; change++) {
        var _ = grant(2 + 3 * i + change);
      }
      record.names.remove(new ProcessName("n" + i));
      uploads.step(source);
    }

    var arrived = new ArrayList<LeasedName>();
    var end = (Delivered) messages.removeLast();
    messages.forEach(piece -> downloads.received((Piece) piece));
    downloads.received(end, arrived::addAll);
    assertThat(arrived).containsExactlyInAnyOrderElementsOf(record.names.values());
  }

  /** A node that joins a full cluster has no room for all records half received from each peer. */
  @Test
  void records_are_sent_one_after_another_and_a_smaller_difference_overtakes() {
    var all = IntStream.range(0, 6).mapToObj(this::grant).toList();
    var messages = new ArrayList<LeaseMessage>();
    var uploads = new NameUploads(messages::add, 2);
    var downloads = new NameDownloads(want -> uploads.received((Want) want));
    downloads.start(LeaseKey.of("first"), List.of());
    downloads.start(LeaseKey.of("second"), List.of());
    uploads.step(source);
    downloads.start(LeaseKey.of("smaller"), all.subList(0, 2));

    while (!uploads.isIdle()) {
      uploads.step(source);
    }

    assertThat(Iterables.filter(messages, Piece.class))
        .extracting(Piece::id)
        .containsExactly(1L, 3L, 3L, 1L, 1L, 2L, 2L, 2L);
  }

  private LeasedName grant(int number) {
    var name =
        new LeasedName(
            new ProcessName("n" + number),
            1,
            1,
            Map.of("k", "x".repeat(1_000)),
            record.history.next());
    record.put(name);
    record.history.advance(name.version());
    return name;
  }

  private static LeaseChannel open() {
    var channel = new LeaseChannel(NODE, ClusterFeature.NEWEST, LIMITS);
    channel.restart(1, () -> {});
    return channel;
  }

  private static List<LeaseMessage> flush(LeaseChannel channel) {
    var messages = new ArrayList<LeaseMessage>();
    channel.flush(0, batch -> messages.addAll(batch.messages()));
    return messages;
  }
}
