package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Pending;
import io.roster.net.wire.RegistryReply.Renewed;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Answer;
import io.roster.node.leases.internal.message.LeaseMessage.Call;
import io.roster.node.leases.internal.message.LeaseMessage.Copy;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseMessage.Keep;
import io.roster.node.leases.internal.message.LeaseMessage.KeepAhead;
import io.roster.node.leases.internal.message.LeaseMessage.Mark;
import io.roster.node.leases.internal.message.LeaseMessage.Seen;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node with room for one bid, and two scripted peers. */
class LeaseStandInTest {
  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  private static final NodeId HOST = new NodeId(new NodeName("b"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("c"), 1);
  private static final LeaseKey KEY = LeaseKey.of("id");
  private static final long TTL = 10_000_000_000L;
  private static final long STEP = 100_000_000L;

  private final ClientLeases machine =
      new ClientLeases(
          SELF,
          new UnlimitedResources(SELF),
          0,
          (usual, least) -> usual == HostedLeases.BIDS_MAX ? least : usual);
  private final ListMultimap<NodeId, LeaseMessage> sent = ArrayListMultimap.create();
  private final List<RegistryReply> replies = new ArrayList<>();
  private long nowNanos;
  private long lastRound;

  @Test
  void a_renewal_takes_one_round_and_no_bid() {
    renewBehindABid();
    assertThat(sent.get(PEER)).endsWith(new Keep(List.of(KEY), false), new Mark(lastRound));
    assertThat(replies).isEmpty();

    receive(PEER, new Seen(lastRound));

    assertThat(replies).containsExactly(new Done());
  }

  @Test
  void a_renewal_is_not_confirmed_if_a_peer_reports_an_expiry_in_its_round() {
    renewBehindABid();

    receive(PEER, end(false), new Seen(lastRound));

    assertThat(replies).isEmpty();
  }

  @ParameterizedTest(name = "final: {0}")
  @ValueSource(booleans = {true, false})
  void only_a_final_end_of_the_host_overrides_the_renewal(boolean isFinal) {
    renewBehindABid();
    receive(PEER, new Seen(lastRound));
    handle(new ClientLeaseInput.LinkUp(HOST, ClusterFeature.NEWEST));
    assertThat(sent.get(HOST)).contains(new Keep(List.of(KEY), true));

    receive(HOST, end(isFinal));

    assertThat(isLive()).isEqualTo(!isFinal);
  }

  @Test
  void an_end_that_arrives_during_the_round_prevents_the_confirmation() {
    renewBehindABid();

    receive(PEER, end(true), new Seen(lastRound));

    assertThat(replies).isEmpty();
  }

  @Test
  void a_host_that_returns_learns_of_the_renewal_before_it_counts_in_the_round() {
    renewBehindABid();

    handle(new ClientLeaseInput.LinkUp(HOST, ClusterFeature.NEWEST));
    handle(new ClientLeaseInput.LinkDown(PEER));
    receive(HOST, new Seen(lastRound));

    assertThat(sent.get(HOST)).containsSubsequence(new Keep(List.of(KEY), false), new Mark(2));
    assertThat(replies).containsExactly(new Done());
  }

  @Test
  void a_peer_tells_the_host_of_the_renewal_and_the_sender_of_an_end() {
    link();
    receive(HOST, record("id"));

    receive(PEER, new Keep(List.of(KEY), false));
    assertThat(sent.get(HOST)).endsWith(new Keep(List.of(KEY), true));

    receive(HOST, end(true));
    receive(PEER, new Keep(List.of(KEY), false), new Mark(1));
    assertThat(sent.get(PEER)).endsWith(end(true), new Seen(1));
  }

  @Test
  void an_orphan_lasts_one_time_to_live_after_the_renewal() {
    link();
    receive(HOST, record("id"));
    handle(new ClientLeaseInput.LinkDown(HOST));
    advance(TTL / 2);

    receive(PEER, new Keep(List.of(KEY), false));

    advance(TTL - STEP);
    assertThat(isLive()).isTrue();
    advance(5 * STEP);
    assertThat(isLive()).isFalse();
  }

  @Test
  void a_host_counts_a_renewal_that_arrives_in_the_round_before_the_expiry() {
    host();
    advance(TTL);

    receive(PEER, new Keep(List.of(KEY), true), new Seen(lastRound));
    assertThat(isLive()).isTrue();

    advance(TTL);
    receive(PEER, new Seen(lastRound));
    assertThat(isLive()).isFalse();
  }

  @Test
  void after_a_pause_a_renewal_waits_for_the_round_without_repeats() {
    host();
    nowNanos += TTL / 2;

    receive(PEER, new Call(1, new Renew("id"), LeaseRouter.ALWAYS, Optional.empty()));
    assertThat(sent.values()).noneMatch(Answer.class::isInstance);

    receive(PEER, new Seen(lastRound));
    assertThat(sent.values()).contains(new Answer(1, new Done()));
  }

  @Test
  void many_renewals_that_a_busy_host_leaves_waiting_are_confirmed_without_a_bid() {
    link();
    receive(HOST, record("id"));
    handle(new ClientLeaseInput.Request(1, new Renew("id")));
    advance(2 * LeaseTimes.PATIENCE);

    advance(STEP);
    receive(HOST, new Seen(lastRound));
    receive(PEER, new Seen(lastRound));

    assertThat(replies).containsExactly(new Done());
    assertThat(sent.values()).noneMatch(LeaseMessage.Head.class::isInstance);
  }

  @Test
  void an_input_does_not_wait_for_the_review_of_forwarded_requests() {
    link();
    receive(HOST, record("id"));
    handle(new ClientLeaseInput.Request(1, new Renew("id")));
    nowNanos += LeaseTimes.REQUEST_TIMEOUT;

    assertThat(machine.handle(new ClientLeaseInput.Cancel(0), nowNanos)).isEmpty();
    assertThat(machine.tick(nowNanos)).anyMatch(ClientLeaseEffect.Reply.class::isInstance);
  }

  @Test
  void further_renewals_do_not_queue_for_a_host_that_is_behind() {
    link();
    receive(HOST, record("first"), record("id"));
    handle(new ClientLeaseInput.Request(1, new Renew("first")));
    handle(new ClientLeaseInput.Evict(2, LeaseKey.of("other")));
    advance(LeaseTimes.COURTESY);
    receive(PEER, new Seen(lastRound));
    replies.clear();

    handle(new ClientLeaseInput.Request(3, new Renew("id")));
    receive(PEER, new Seen(lastRound));

    assertThat(replies).containsExactly(new Done());
    assertThat(Iterables.filter(sent.get(HOST), Call.class)).hasSize(1);
  }

  @Test
  void a_round_outlasts_its_timeout_while_the_peer_answers_earlier_ones() {
    renewBehindABid();
    long round = lastRound;
    advance(LeaseTimes.ROUND_TIMEOUT - STEP);
    receive(PEER, new Seen(round - 1));
    advance(LeaseTimes.ROUND_TIMEOUT - STEP);

    receive(PEER, new Seen(round));

    assertThat(replies).containsExactly(new Done());
  }

  @Test
  void a_backlog_of_inputs_does_not_hold_the_answer_to_a_round() {
    link();
    var mark = new LeaseBatch(1, 1, 0, 0, 0, 0, false, List.of(new Mark(7)));
    assertThat(machine.handle(new ClientLeaseInput.Received(PEER, mark), 0)).isEmpty();

    var effects = machine.handle(new ClientLeaseInput.Cancel(0), LeaseTimes.ROUND_REVIEW);

    assertThat(Iterables.filter(effects, ClientLeaseEffect.Send.class))
        .flatExtracting(it -> it.batch().messages())
        .containsExactly(new Seen(7));
  }

  @Test
  void many_renewals_share_one_message_and_one_round() {
    host();
    receive(PEER, record("other"));
    replies.clear();

    handle(new ClientLeaseInput.RenewMany(2, List.of("id", "other", "unknown")));

    assertThat(sent.get(PEER))
        .endsWith(new Keep(List.of(LeaseKey.of("other")), false), new Mark(lastRound));
    assertThat(replies).isEmpty();
    receive(PEER, new Seen(lastRound));
    assertThat(replies)
        .containsExactly(new Renewed(List.of(new Done(), new Done(), new Pending())));
  }

  @Test
  void a_late_renewal_does_not_undo_an_expiry_that_is_on_its_way() {
    link();
    receive(HOST, record("id"));
    handle(new ClientLeaseInput.RenewMany(1, List.of("id")));

    receive(HOST, end(false), new Seen(lastRound));
    receive(PEER, new Seen(lastRound));

    assertThat(replies).containsExactly(LeaseReplies.pending(1));
    assertThat(isLive()).isFalse();
  }

  @Test
  void after_a_pause_many_renewals_wait_for_the_objections() {
    host();
    replies.clear();
    nowNanos += TTL / 2;

    handle(new ClientLeaseInput.RenewMany(2, List.of("id")));
    receive(PEER, end(true), new Seen(lastRound));

    assertThat(replies).containsExactly(LeaseReplies.pending(1));
  }

  @Test
  void while_all_links_are_new_renewals_need_the_answer_of_each_peer_but_no_round() {
    link();
    receive(HOST, record("id"), record("other"), record("doubted"));
    handle(new ClientLeaseInput.RenewMany(1, List.of("id", "other", "doubted")));

    answerAhead(HOST, new Done(), new Done(), new Pending());
    assertThat(replies).isEmpty();
    answerAhead(PEER, new Done(), new Done(), new Done());
    List.of(HOST, PEER).forEach(it -> receive(it, new Seen(lastRound)));

    assertThat(replies)
        .containsExactly(new Renewed(List.of(new Done(), new Done(), new Pending())));
  }

  @Test
  void a_single_renewal_also_needs_only_those_answers() {
    link();
    receive(HOST, record("id"));
    handle(new ClientLeaseInput.Request(1, new Renew("id")));

    answerAhead(HOST, new Done());
    assertThat(replies).isEmpty();
    answerAhead(PEER, new Done());

    assertThat(replies).containsExactly(new Done());
  }

  @Test
  void those_answers_do_not_count_if_the_host_has_linked_since_the_question() {
    handle(new ClientLeaseInput.LinkUp(PEER, ClusterFeature.NEWEST));
    receive(PEER, record("id"));
    handle(new ClientLeaseInput.RenewMany(1, List.of("id")));

    handle(new ClientLeaseInput.LinkUp(HOST, ClusterFeature.NEWEST));
    answerAhead(PEER, new Done());

    assertThat(replies).isEmpty();
  }

  @Test
  void an_answer_for_too_few_leases_confirms_none() {
    link();
    receive(HOST, record("id"), record("other"));
    handle(new ClientLeaseInput.RenewMany(1, List.of("id", "other")));

    answerAhead(HOST, new Done());
    answerAhead(PEER, new Done(), new Done());

    assertThat(replies).isEmpty();
  }

  @Test
  void a_peer_gets_no_more_questions_while_4096_are_unanswered() {
    handle(new ClientLeaseInput.LinkUp(HOST, ClusterFeature.NEWEST));
    receive(HOST, record("id"));
    for (int ticket = 0; ticket < 4_100; ticket++) {
      handle(new ClientLeaseInput.Request(ticket, new Renew("id")));
    }
    assertThat(Iterables.size(Iterables.filter(sent.get(HOST), KeepAhead.class))).isEqualTo(4_096);

    answerAhead(HOST, new Done());
    handle(new ClientLeaseInput.Request(4_100, new Renew("id")));

    assertThat(Iterables.size(Iterables.filter(sent.get(HOST), KeepAhead.class))).isEqualTo(4_097);
  }

  @ParameterizedTest
  @ValueSource(ints = {24, 200})
  void records_cross_in_each_round_trip_although_renewals_fill_the_window(int questions) {
    var channel = new LeaseChannel(PEER, ClusterFeature.NEWEST, (usual, _) -> usual);
    channel.restart(1, () -> Collections.nCopies(10_000, record("id")).forEach(channel::add));
    var question = new KeepAhead(1, Collections.nCopies(512, KEY));

    for (int trip = 0; trip < 3; trip++) {
      Collections.nCopies(questions, question).forEach(channel::addRenewal);
      var batches = new ArrayList<LeaseBatch>();
      channel.flush(0, batches::add);

      assertThat(batches.getLast().messages().getLast().getClass()).isEqualTo(Copy.class);
      channel.accept(new LeaseBatch(1, 1, 0, 0, 1, batches.getLast().to(), false, List.of()), 0);
    }
  }

  @Test
  void an_end_that_arrives_before_those_answers_prevents_the_confirmation() {
    link();
    receive(HOST, record("id"));
    handle(new ClientLeaseInput.RenewMany(1, List.of("id")));

    answerAhead(HOST, new Done());
    receive(HOST, end(true));
    answerAhead(PEER, new Done());

    assertThat(replies).isEmpty();
  }

  @Test
  void such_a_question_and_its_answer_overtake_the_records_of_a_new_session() {
    handle(new ClientLeaseInput.LinkUp(HOST, ClusterFeature.NEWEST));
    receive(HOST, IntStream.range(0, 3_000).mapToObj(i -> record("id" + i)).toArray(Copy[]::new));
    handle(new ClientLeaseInput.LinkUp(PEER, ClusterFeature.NEWEST));

    handle(new ClientLeaseInput.RenewMany(1, List.of("id1")));
    receive(PEER, new KeepAhead(7, List.of(LeaseKey.of("id2"), LeaseKey.of("unknown"))));

    assertThat(sent.get(PEER))
        .doesNotContain(new LeaseMessage.Synced())
        .anyMatch(KeepAhead.class::isInstance)
        .endsWith(new Answer(7, new Renewed(List.of(new Done(), new Pending()))));
    assertThat(sent.get(HOST)).endsWith(new Keep(List.of(LeaseKey.of("id2")), true));
  }

  private void answerAhead(NodeId from, RegistryReply... each) {
    KeepAhead question = Iterables.getLast(Iterables.filter(sent.get(from), KeepAhead.class));
    receive(from, new Answer(question.id(), new Renewed(List.of(each))));
  }

  private void host() {
    handle(new ClientLeaseInput.LinkUp(PEER, ClusterFeature.NEWEST));
    handle(new ClientLeaseInput.Open(1, "id", TTL, LeaseOrigin.UNKNOWN));
    receive(PEER, new Seen(lastRound));
  }

  private void link() {
    List.of(HOST, PEER)
        .forEach(it -> handle(new ClientLeaseInput.LinkUp(it, ClusterFeature.NEWEST)));
  }

  private void renewBehindABid() {
    link();
    receive(HOST, record("first"), record("id"));
    handle(new ClientLeaseInput.LinkDown(HOST));
    handle(new ClientLeaseInput.Request(1, new Renew("first")));
    handle(new ClientLeaseInput.Request(2, new Renew("id")));
  }

  private static Copy record(String id) {
    return new LeaseRecord(
            LeaseKey.of(id), TTL, new LeaseTerm(0, new Pid(HOST, id.length())), LeaseOrigin.UNKNOWN)
        .header(true);
  }

  private static End end(boolean isFinal) {
    return new End(KEY, "why", isFinal, record("id").history(), Optional.empty());
  }

  private boolean isLive() {
    return machine.frozenRecords().keySet().stream().anyMatch(it -> it.key().equals(KEY));
  }

  private void advance(long nanos) {
    for (long end = nowNanos + nanos; nowNanos < end; ) {
      nowNanos += STEP;
      handle(new ClientLeaseInput.Cancel(0));
    }
  }

  private void receive(NodeId from, LeaseMessage... messages) {
    handle(
        new ClientLeaseInput.Received(
            from, new LeaseBatch(1, 1, 0, 0, 0, 0, false, List.of(messages))));
  }

  private void handle(ClientLeaseInput input) {
    var effects = new ArrayList<>(machine.handle(input, nowNanos));
    effects.addAll(machine.tick(nowNanos));
    for (ClientLeaseEffect effect : effects) {
      if (effect instanceof ClientLeaseEffect.Send(NodeId to, LeaseBatch batch)) {
        sent.putAll(to, batch.messages());
        Iterables.filter(batch.messages(), Mark.class).forEach(it -> lastRound = it.round());
      } else if (effect instanceof ClientLeaseEffect.Reply(_, RegistryReply reply)) {
        replies.add(reply);
      }
    }
  }
}
