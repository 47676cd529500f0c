package io.roster.junit;

import static io.roster.junit.Difference.READS_IN_A_SPLIT;
import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.Supervisor;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.http.internal.GlobalRef;
import io.roster.node.leases.internal.RegistryService;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** Node b registers names faster than it sends them, and node a uses each at once. */
class CallsByNameTest {

  /** More than the changes that a node sends without a pause. */
  private static final int NAMES = 300;

  sealed interface Message {}

  record Count(ReplyTo<Integer> reply) implements Message {}

  record Join(Pid member, ReplyTo<Integer> reply) implements Message {}

  record Skip() implements Message {}

  /** Replies with the number of earlier messages. */
  private final class Room implements GenServer<Integer, Message> {
    private Consumer<Pid> link = _ -> {};

    @Override
    public Init<Integer> init(ProcessContext self) {
      link = self::link;
      started.add(self.pid());
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(Message message, Integer earlier) {
      if (message instanceof Count(var reply)) {
        reply.reply(earlier);
      } else if (message instanceof Join join) {
        link.accept(join.member());
      }
      return Next.proceed(earlier + 1);
    }
  }

  private final TestCluster cluster;
  private final RosterNode a;
  private final RosterNode b;
  private final RosterClient client;
  private final BlockingQueue<Pid> started = new LinkedBlockingQueue<>();

  private final List<Consumer<String>> calls;

  CallsByNameTest(Mode mode) {
    cluster = mode.start(3, it -> it.message("room", Message.class));
    a = cluster.node("a");
    b = cluster.node("b");
    client = cluster.client("a");
    calls =
        List.of(
            name -> assertReply(a.names().ref(name).call(Count::new, TIMEOUT), 0),
            name -> assertReply(http(name).call(Count::new, TIMEOUT), 0),
            this::askInOrder,
            this::callInOrderFromClient);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ModeTest
  void a_call_reaches_a_name_whose_registration_has_returned() throws Exception {
    for (int i = 0; i < NAMES; i++) {
      open("room" + i);
      calls.get(i % calls.size()).accept("room" + i);
    }
  }

  @ModeTest
  void a_call_reaches_an_owner_that_its_supervisor_has_restarted() throws Exception {
    for (int i = 0; i < NAMES; i++) {
      Pid first = open("room" + i);
      calls.getFirst().accept("room" + i);
      b.system().exit(first, ExitReason.killed());
      assertThat(started.take()).isNotEqualTo(first);
      calls.get(i % calls.size()).accept("room" + i);
    }
  }

  @ModeTest
  void casts_and_lookups_from_outside_find_a_new_name() throws Exception {
    var directory = RegistryService.of(a.system()).directory();
    for (int i = 0; i < NAMES; i++) {
      String name = "room" + i;
      Pid room = open(name);
      switch (i % 4) {
        case 0 -> assertThat(client.whereis(name, TIMEOUT).orElseThrow()).contains(room);
        case 1 -> assertThat(directory.name(name).orElseThrow().owner()).isEqualTo(room);
        case 2 -> http(name).cast(new Skip(), TIMEOUT).orElseThrow();
        default -> client.ref(name).cast(new Skip(), TIMEOUT).orElseThrow();
      }
      assertThat(a.names().whereis(name)).contains(room);
      assertReply(client.ref(name).call(Count::new, TIMEOUT), i % 4 < 2 ? 0 : 1);
    }
  }

  @ModeTest(onlyWithVoters = READS_IN_A_SPLIT)
  void a_cut_off_node_confirms_no_miss_even_while_it_holds_the_quorum() {
    assertMisses(CallFailure.NoSuchName.class);

    // Neither gossip nor the name store notices this.
    for (String other : List.of("b", "c")) {
      cluster.find(other).inbox.close();
    }
    assertMisses(CallFailure.NotSent.class);
  }

  @ModeTest(onlyWithVoters = READS_IN_A_SPLIT)
  void a_node_without_the_quorum_confirms_no_miss() {
    cluster.split("a");
    assertFailure(http("nobody").call(Count::new, TIMEOUT), CallFailure.NotSent.class);
  }

  @ModeTest
  void a_node_confirms_misses_again_when_a_heal_has_returned() {
    cluster.split("a");
    cluster.heal();
    assertMisses(CallFailure.NoSuchName.class);
  }

  /** Its exit reason is {@code NoProcess}, for which a call would go on to the next owner. */
  @ModeTest
  void a_call_counts_as_run_if_its_handler_links_to_an_exited_process() throws Exception {
    Pid exited = b.system().spawn(_ -> {});
    b.system().awaitExit(exited, TIMEOUT);
    Function<ReplyTo<Integer>, Message> join = reply -> new Join(exited, reply);
    List<Function<String, CallResult<Integer>>> callers =
        List.of(
            name -> a.names().ref(name).call(join, TIMEOUT),
            name -> b.names().ref(name).call(join, TIMEOUT),
            name -> http(name).call(join, TIMEOUT),
            name -> client.ref(name).call(join, TIMEOUT),
            name -> cluster.client("b").ref(name).call(join, TIMEOUT));
    for (int i = 0; i < callers.size(); i++) {
      open("room" + i);
      var failed = (CallResult.Failed<Integer>) callers.get(i).apply("room" + i);
      cluster.settle();

      assertThat(started).as("restarts for caller %s", i).hasSize(1);
      assertThat(failed.failure().certainlyNotRun()).as("%s of caller %s", failed, i).isFalse();
      started.clear();
    }
  }

  private void assertMisses(Class<? extends CallFailure> fromOutside) {
    assertFailure(client.ref("nobody").call(Count::new, TIMEOUT), fromOutside);
    assertFailure(http("nobody").call(Count::new, TIMEOUT), fromOutside);
    assertFailure(a.names().ref("nobody").call(Count::new, TIMEOUT), CallFailure.NoSuchName.class);
  }

  private Pid open(String name) throws InterruptedException {
    var via = new Via(b.names(), new ProcessName(name));
    var supervisor = b.system().start(Supervisor.oneForOne());
    var _ = supervisor.startChild(name, Room::new, child -> child.named(via));
    return started.take();
  }

  private void askInOrder(String name) {
    var replies = IntStream.range(0, 8).mapToObj(_ -> a.names().ref(name).ask(Count::new)).toList();
    IntStream.range(0, 8).forEach(i -> assertReply(replies.get(i).await(TIMEOUT), i));
  }

  private void callInOrderFromClient(String name) {
    var to = ClientTarget.global(name);
    var replies =
        IntStream.range(0, 8).mapToObj(_ -> client.callAsync(to, Count::new, TIMEOUT)).toList();
    IntStream.range(0, 8).forEach(i -> assertReply(replies.get(i).join(), i));
  }

  private GlobalRef http(String name) {
    return new GlobalRef(a.system(), new ProcessName(name));
  }

  private static void assertReply(CallResult<Integer> result, int expected) {
    assertThat(result).isEqualTo(new CallResult.Replied<>(expected));
  }

  private static void assertFailure(CallResult<Integer> result, Class<?> expected) {
    assertThat(((CallResult.Failed<Integer>) result).failure()).isInstanceOf(expected);
  }
}
