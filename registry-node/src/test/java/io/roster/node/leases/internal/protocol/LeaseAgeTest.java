package io.roster.node.leases.internal.protocol;

import static io.roster.node.common.internal.ProtocolLimits.USUAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Agenda;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.internal.message.LeaseVersion;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the records of one node keep of moves and ends. */
class LeaseAgeTest {
  private static final NodeId SELF = node("a");
  private static final ProcessName NAME = new ProcessName("leader");

  private final Agenda agenda = new Agenda(0);
  private final NameTable table = new NameTable(SELF, Resolver.KEEP_OLDER, 0);
  private final LeaseRecords records = records();
  private int inputs;
  private long serial;

  @ParameterizedTest(name = "orderly: {0}")
  @ValueSource(booleans = {true, false})
  void the_thousandth_move_costs_as_much_as_the_third(boolean isOrderly) {
    LeaseRecord record = open();
    grant(record, NAME);

    var costs =
        IntStream.range(0, 1_000)
            .mapToObj(
                i -> {
                  inputs = 0;
                  move(
                      record,
                      isOrderly ? node("new" + i) : new NodeId(new NodeName("n" + i % 2), i + 1),
                      isOrderly);
                  return List.of(
                      inputs,
                      record.history.versions().size(),
                      record.summary().processes().size());
                })
            .toList();

    assertThat(costs.getLast()).isEqualTo(costs.get(2));
  }

  @Test
  void a_former_process_stays_retired_however_many_leases_move() {
    Pid first = new Pid(node("b"), serial + 1);
    for (int i = 0; i < 17_000; i++) {
      move(open(), node("c"), false);
    }

    assertThat(table.table().reservations.isRetired(first)).isTrue();
  }

  @Test
  void a_process_that_no_record_lists_is_retired_until_its_last_claim_is_gone() {
    LeaseRecord record = open();
    Pid first = record.term().process();
    var claim = Claim.first(NAME, 1, first, new RegistrationId(first.node(), 1), Map.of());
    table.handle(new NamesInput.MemberUp(first.node()), 0);
    receive(0, new NamesMessage.Change.Hold(claim));
    grant(record, NAME);

    List.of("c", "b", "c").forEach(it -> move(record, node(it), false));
    assertThat(table.table().reservations.isRetired(first)).isTrue();

    receive(1, new NamesMessage.Change.Drop(NAME, claim.id()));
    assertThat(table.table().reservations.isRetired(first)).isFalse();
  }

  @Test
  void a_grant_on_one_side_of_a_split_outlasts_many_moves_on_the_other() {
    LeaseRecord here = open();
    LeaseRecord there = copy(here);
    grant(there, NAME);
    IntStream.range(0, 100).forEach(i -> move(here, node("n" + i % 2), false));

    here.join(there);

    assertThat(here.names.get(NAME)).isNotNull();
  }

  @Test
  void a_lease_whose_sides_cannot_be_compared_ends_instead_of_losing_a_name_silently() {
    LeaseRecord here = open();
    LeaseRecord there = copy(here);
    records.linkLost(node("c"));
    grant(here, NAME);
    for (int i = 0; i < 20; i++) {
      move(there, node("c"), false);
      grant(there, new ProcessName("other"));
    }

    new LeaseReplication(new LeasePeers(SELF, agenda, USUAL), agenda, records, _ -> true)
        .copied(node("c"), there.header(true), List.of());

    assertThat(records.ended(here.key)).isPresent();
  }

  @Test
  void an_end_waits_for_an_absent_node_while_another_comes_and_goes() {
    var forgotten = new HashSet<Pid>();
    var ends = new LeaseEnds((_, least) -> least, forgotten::add);
    ends.linkLost(new NodeName("absent"));
    for (int i = 0; i < 2_000; i++) {
      var end =
          new LeaseMessage.End(new LeaseKey(0, i), "closed", true, List.of(), Optional.empty());
      ends.add(end, List.of(new Pid(SELF, i)), i < 100 ? 0 : ends.losses());
      ends.linkLost(new NodeName("flapping"));
      ends.merged(new NodeName("flapping"));
    }

    assertThat(IntStream.range(0, 100)).allMatch(i -> ends.find(new LeaseKey(0, i)).isPresent());
    assertThat(ends.all()).hasSizeLessThan(40).hasSize(2_000 - forgotten.size());
  }

  @Test
  void a_cancelled_wait_stays_cancelled_however_many_locks_are_released() {
    LeaseRecord record = open();
    drop(record, NAME);
    for (int i = 0; i < EndedShare.LEASE_RELEASES.bytes() / 500; i++) {
      var order = new ProcessName("x".repeat(200) + i);
      grant(record, order);
      drop(record, order);
    }

    assertThat(records.isReleasedAfter(record.key, NAME, 0)).isTrue();
    assertThat(records.isReleasedAfter(record.key, new ProcessName("x".repeat(200) + 0), 0))
        .isFalse();
  }

  private void drop(LeaseRecord record, ProcessName name) {
    records.apply(record, new LeaseMessage.Drop(record.key, 0, name, record.history.next(), false));
  }

  private LeaseRecords records() {
    return new LeaseRecords(
        new LeasePeers(SELF, agenda, USUAL),
        effect -> {
          inputs++;
          table.handle(((ClientLeaseEffect.ToNames) effect).input(), 0);
        });
  }

  private void receive(long after, NamesMessage.Change change) {
    table.handle(
        new NamesInput.Received(node("b"), new NamesMessage.Delta(after, List.of(change))), 0);
  }

  private LeaseRecord open() {
    var term = new LeaseTerm(0, new Pid(node("b"), ++serial));
    var record = new LeaseRecord(new LeaseKey(0, serial), 1, term, LeaseOrigin.UNKNOWN);
    records.add(record);
    return record;
  }

  private LeaseRecord copy(LeaseRecord empty) {
    return new LeaseRecord(empty.header(true), List.of());
  }

  private void grant(LeaseRecord record, ProcessName name) {
    var granted = new LeasedName(name, 1, 1, Map.of(), record.history.next());
    records.apply(record, new LeaseMessage.Grant(record.key, 0, granted));
  }

  private void move(LeaseRecord record, NodeId to, boolean isOrderly) {
    records.update(
        record,
        () -> {
          if (isOrderly) {
            record.history.advance(
                new LeaseVersion(record.term().vacated(), record.history.version()));
          }
          record.history.advance(
              new LeaseVersion(
                  record.term().next(new Pid(to, ++serial)), record.history.version()));
        });
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }
}
