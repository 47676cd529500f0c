package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Entry;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.OfWatch;
import io.roster.net.wire.RegistryReply.OfWatches;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.AfterSnapshot;
import io.roster.net.wire.RegistryWire;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.ClientRegistrySession;
import io.roster.node.leases.internal.RegistryService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;

/** Lists and watches by prefix, as a node serves them to one connection. */
class ManyWatchesTest {
  private final TestCluster cluster;
  private final RosterNode node;
  private final RegistryService registry;
  private final ByteBudget budget;
  private final Pid owner;
  private final ClientRegistrySession connection;
  private long session;

  ManyWatchesTest(Mode mode) {
    cluster = mode.start(1);
    node = cluster.node("a");
    registry = RegistryService.of(node.system());
    budget = ByteBudget.of(node.system());
    owner = node.system().spawn(self -> self.receive());
    connection =
        new ClientRegistrySession(registry, List.of(), node.system().timers(), "", () -> false);
  }

  @AfterEach
  void close() {
    connection.close();
    cluster.close();
  }

  @ModeTest
  void one_poll_has_the_changes_of_the_watches_that_they_concern() throws Exception {
    for (int watch = 0; watch < 50_000; watch++) {
      snapshot(watch, "s" + watch % 25_000 + "/", AfterSnapshot.FOLLOW);
    }

    register("s7/x");

    var change = new Changes(List.of(new Entry("s7/x", owner, Map.of())), List.of(), true);
    assertThat(pollAll()).containsExactly(new OfWatch(List.of(7L, 25_007L), change));
  }

  @ModeTest
  void watches_with_one_prefix_count_and_end_one_by_one() throws Exception {
    snapshot(0, "s/", AfterSnapshot.FOLLOW);
    register("s/early");
    for (int watch = 1; watch < 1_100; watch++) {
      assertThat(snapshot(watch, "s/", AfterSnapshot.FOLLOW).registered()).hasSize(1);
    }
    assertThat(pollAll().getFirst().watches()).contains(0L).hasSize(1_024);

    ask(new RegistryRequest.Unwatch(0));
    register("s/late");

    var change = new Changes(List.of(new Entry("s/late", owner, Map.of())), List.of(), true);
    assertThat(pollAll())
        .containsExactly(new OfWatch(LongStream.range(1, 1_100).boxed().toList(), change));
    assertThat(registry.directory().openWatches()).isEqualTo(1_099);
    connection.close();
    assertThat(registry.directory().openWatches()).isZero();
    assertThat(budget.usedBytes()).isZero();
  }

  @ModeTest
  void a_new_watch_does_not_end_with_earlier_ones_of_its_prefix() throws Exception {
    snapshot(1, "", AfterSnapshot.FOLLOW);
    snapshot(2, "", AfterSnapshot.FOLLOW);
    cluster.advance(Duration.ofMinutes(1));

    snapshot(3, "", AfterSnapshot.FOLLOW);

    assertThat(registry.directory().openWatches()).isOne();
    assertThat(pollAll()).flatMap(OfWatch::watches).containsExactly(1L, 2L);
  }

  @ModeTest
  void changes_that_exceed_a_frame_come_with_the_next_polls() throws Exception {
    for (int watch = 0; watch < 1_000; watch++) {
      snapshot(watch, watch + "/", AfterSnapshot.FOLLOW);
      register(watch + "/" + "n".repeat(250));
    }

    var watches = new ArrayList<Long>();
    while (watches.size() < 1_000) {
      ByteString frame = serve(new RegistryRequest.PollAll(session));
      assertThat(frame.size()).isLessThan(128 << 10);
      ((OfWatches) RegistryWire.REPLIES.decode(frame))
          .parts()
          .forEach(part -> watches.addAll(part.watches()));
    }

    assertThat(watches).isEqualTo(LongStream.range(0, 1_000).boxed().toList());
  }

  @ModeTest
  void a_change_between_two_parts_of_the_snapshot_is_not_lost() throws Exception {
    for (int i = 0; i < 200; i++) {
      register("m".repeat(200) + i);
    }
    assertThat(snapshot(1, "", AfterSnapshot.FOLLOW).isSynced()).isFalse();

    register("early");
    var rest = (Changes) ask(new RegistryRequest.Poll(1, "", false, AfterSnapshot.FOLLOW));

    assertThat(rest.isSynced()).isTrue();
    assertThat(((Changes) pollAll().getFirst().reply()).registered())
        .extracting(Entry::name)
        .containsExactly("early");
  }

  @ModeTest
  void a_list_leaves_no_watch_behind() throws Exception {
    register("a/1");
    register("b/1");

    assertThat(snapshot(1, "a/", AfterSnapshot.END).registered()).hasSize(1);

    assertThat(budget.usedBytes()).isZero();
  }

  @ModeTest
  void watches_that_are_not_polled_end_and_a_late_poll_learns_of_it() throws Exception {
    snapshot(1, "", AfterSnapshot.FOLLOW);

    cluster.advance(Duration.ofMinutes(1));

    assertThat(budget.usedBytes()).isZero();
    assertThat(pollAll().getFirst().reply()).isInstanceOf(Failed.class);
  }

  @ModeTest
  void a_poll_for_another_connection_fails() throws Exception {
    snapshot(1, "", AfterSnapshot.FOLLOW);

    assertThat(ask(new RegistryRequest.PollAll(session + 1))).isInstanceOf(Failed.class);
  }

  @ModeTest
  void a_page_has_the_allowed_names_behind_its_start_in_order() {
    List.of("s/c/2", "s/a/1", "s/b/1", "t/1", "s/c/1", "s/a/2", "s/c").forEach(this::register);
    List<String> allowed = List.of("t/", "s/c/", "s/a/", "s/c/1");

    assertThat(page("s/", allowed, "")).containsExactly("s/a/1", "s/a/2", "s/c/1");
    assertThat(page("s/", allowed, "s/a/2")).containsExactly("s/c/1", "s/c/2");
    assertThat(page("s/c/2", allowed, "")).containsExactly("s/c/2");
    assertThat(page("", allowed, "s/c/2")).containsExactly("t/1");
  }

  private List<String> page(String prefix, List<String> allowed, String after) {
    return registry.directory().names(prefix, allowed, after, 3).stream().map(Entry::name).toList();
  }

  private void register(String name) {
    node.names().register(name, owner);
  }

  private Changes snapshot(long watch, String prefix, AfterSnapshot then) throws Exception {
    var part = (Changes) ask(new RegistryRequest.Poll(watch, prefix, true, then));
    session = part.session();
    return part;
  }

  private List<OfWatch> pollAll() throws Exception {
    cluster.settle();
    return ((OfWatches) ask(new RegistryRequest.PollAll(session))).parts();
  }

  private RegistryReply ask(RegistryRequest request) throws Exception {
    return RegistryWire.REPLIES.decode(serve(request));
  }

  private ByteString serve(RegistryRequest request) throws Exception {
    var reply = new CompletableFuture<ByteString>();
    connection.serve(RegistryWire.REQUESTS.encode(request), reply::complete);
    return reply.get(2, TimeUnit.MINUTES);
  }
}
