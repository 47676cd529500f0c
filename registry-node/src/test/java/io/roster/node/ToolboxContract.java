package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.StartOptions;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.nodes.PingResult;
import io.roster.net.rpc.RemoteFunction;
import io.roster.net.rpc.RpcResult;
import io.roster.node.config.NodeOptions;
import io.roster.node.groups.GroupEvent;
import io.roster.node.groups.PublishResult;
import io.roster.node.locks.LockResult;
import io.roster.node.toolbox.Toolbox;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The guarantees of the toolbox, both within a node and between nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before all tests
abstract class ToolboxContract {

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  RosterNode here;
  NodeName there;
  final List<AutoCloseable> opened = new ArrayList<>();

  /** Starts the other node, if there is one. */
  abstract String startOther(Path folder) throws Exception;

  /** {@link ToolboxWithVotersIT} repeats these tests in the other modes. */
  NodeMode mode() {
    return NodeMode.DEFAULT;
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    here = mode().start(NodeOptions.loopback("here"), new Puppet.Puppets());
    opened.add(here);
    there = new NodeName(startOther(folder));
    await()
        .atMost(TIMEOUT.multipliedBy(3))
        .untilAsserted(
            () -> {
              assertThat(here.nodes().ping(there, TIMEOUT)).isInstanceOf(PingResult.Pong.class);
              assertThat(here.view().members().members())
                  .filteredOn(member -> !member.name().equals("old")) // see NodeMode
                  .allMatch(member -> member.arbiterReady() || mode() != NodeMode.DEFAULT);
              assertThat(here.hasAllCopies()).isTrue();
            });
  }

  @AfterAll
  void stop() throws Exception {
    for (var each : opened) {
      each.close();
    }
  }

  @Test
  void a_function_returns_its_result() {
    assertThat(run("hi")).isEqualTo(new RpcResult.Returned<>("hi on " + there));
  }

  @Test
  void an_exception_comes_back_with_its_stack() {
    assertThat(run("throw"))
        .isInstanceOfSatisfying(
            RpcResult.Raised.class,
            raised -> {
              assertThat(raised.type()).isEqualTo("java.io.IOException");
              assertThat(raised.message()).isEqualTo("disk full");
              assertThat(raised.stackTrace()).contains("Puppets.run");
            });
  }

  @Test
  void an_exit_and_a_kill_are_not_exceptions() {
    assertThat(run("exit")).isEqualTo(new RpcResult.Exited<>(new ExitReason.Shutdown("enough")));
    assertThat(run("kill")).isEqualTo(new RpcResult.Exited<>(ExitReason.killed()));
  }

  @Test
  void a_function_that_blocks_times_out_and_delays_no_other() {
    var limit = Duration.ofMillis(200);
    assertThat(here.rpc().call(there, Puppet.RUN, "block", limit))
        .isEqualTo(new RpcResult.TimedOut<>(limit));
    assertThat(run("next")).isInstanceOf(RpcResult.Returned.class);
  }

  @Test
  void an_unknown_function_is_refused_with_the_known_ones() {
    assertThat(
            here.rpc().call(there, new RemoteFunction<>("walk", int.class, int.class), 1, TIMEOUT))
        .isEqualTo(new RpcResult.Refused<>("expected one of [greet, run], got: walk"));
  }

  @Test
  void a_multicall_has_a_result_for_each_node() {
    var nowhere = new NodeName("nowhere");
    assertThat(here.rpc().multicall(List.of(nowhere, there), Puppet.RUN, "hi", TIMEOUT).values())
        .containsExactly(
            new RpcResult.NodeDown<>(nowhere), new RpcResult.Returned<>("hi on " + there));
    assertThat(here.nodes().ping(nowhere, TIMEOUT)).isEqualTo(new PingResult.NotConnected());
  }

  @Test
  void a_function_without_a_result_can_be_cast_and_called() throws Exception {
    inProcess(
        self -> {
          here.rpc().cast(there, Puppet.GREET, self.pid());
          assertThat(next(self)).isEqualTo("hello");
          assertThat(here.rpc().call(there, Puppet.GREET, self.pid(), TIMEOUT))
              .isInstanceOf(RpcResult.Returned.class);
        });
  }

  @Test
  void a_linked_process_that_crashes_at_once_reports_its_own_reason() throws Exception {
    inProcess(
        self -> {
          self.trapExits(true);
          for (int i = 0; i < 100; i++) {
            Pid pid = here.rpc().startLink(there, Puppet.CRASHING, "oops", TIMEOUT).orElseThrow();
            assertThat(next(self))
                .isEqualTo(new Signal.Exit(pid, new ExitReason.Crashed("oops"), true));
          }
        });
  }

  @Test
  void a_process_is_a_member_as_often_as_it_joined_and_until_it_ends() throws Exception {
    inProcess(
        self -> {
          Pid puppet = puppet(self);
          var joined = new GroupEvent.Joined("default", "g", List.of(puppet));
          var left = new GroupEvent.Left("default", "g", List.of(puppet));
          assertThat(here.groups().monitor("g", self.pid())).isEmpty();
          assertThat(order(puppet, "leave", "g")).isEqualTo("NOT_JOINED");
          for (int i = 0; i < 2; i++) {
            order(puppet, "join", "g");
            assertThat(next(self)).isEqualTo(joined);
          }
          assertThat(here.groups().members("g")).containsExactly(puppet, puppet);
          assertThat(here.groups().scope("other").members("g")).isEmpty();

          order(puppet, "leave", "g");
          assertThat(next(self)).isEqualTo(left);
          assertThat(here.groups().members("g")).containsExactly(puppet);

          self.exit(puppet, ExitReason.killed());
          assertThat(next(self)).isEqualTo(left);
          assertThat(here.groups().groups()).doesNotContain("g");
        });
  }

  @Test
  void a_scope_monitor_gets_the_events_of_all_groups_until_it_is_removed() throws Exception {
    inProcess(
        self -> {
          var scope = here.groups().scope("watched");
          var me = List.of(self.pid());
          scope.join("old", self.pid());
          assertThat(scope.monitorScope(self.pid())).isEqualTo(Map.of("old", me));

          here.groups().join("elsewhere", self.pid());
          scope.join("new", self.pid());
          assertThat(next(self)).isEqualTo(new GroupEvent.Joined("watched", "new", me));
          scope.join("queued", self.pid());
          scope.demonitorScope(self.pid());
          scope.join("late", self.pid());

          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void publications_and_sends_of_one_process_keep_their_order() throws Exception {
    inProcess(
        self -> {
          Pid puppet = puppet(self);
          order(puppet, "subscribe", "t");
          order(puppet, "subscribe", "t");
          here.topics().subscribe("t", self.pid());

          for (int i = 0; i < 2_000; i += 2) {
            here.topics().publishToOthers("t", i);
            self.send(puppet, i + 1);
          }

          for (int i = 0; i < 2_000; i++) {
            assertThat(next(self)).isEqualTo(new Puppet.Heard(i));
          }
          order(puppet, "unsubscribe", "t");
          here.topics().publish("t", "to all");
          self.send(puppet, "last");
          assertThat(List.of(next(self), next(self)))
              .containsExactly("to all", new Puppet.Heard("last"));
        });
  }

  @Test
  void a_full_subscriber_delays_neither_the_publisher_nor_others() throws Exception {
    inProcess(
        self -> {
          Pid stuck =
              here.system()
                  .start(new Puppet(self.pid()), StartOptions.DEFAULT.withMailboxMax(1))
                  .pid()
                  .orElseThrow();
          here.system().suspend(stuck);
          here.topics().subscribe("full", stuck);
          order(puppet(self), "subscribe", "full");

          for (int i = 0; i < 10; i++) {
            assertThat(here.topics().publish("full", i)).isEqualTo(new PublishResult.Published());
            assertThat(next(self)).isEqualTo(new Puppet.Heard(i));
          }
          assertThat(here.topics().publish("full", new Object()))
              .isInstanceOf(PublishResult.NotEncodable.class);
          self.exit(stuck, ExitReason.killed());
        });
  }

  @Test
  void a_publication_is_held_back_with_the_other_output_of_a_process() throws Exception {
    inProcess(
        self -> {
          Pid puppet = puppet(self);
          order(puppet, "subscribe", "held");
          var held = new ArrayList<Runnable>();
          self.sendThrough(held::add);
          here.topics().publish("held", "second");
          self.sendThrough(Runnable::run);

          self.send(puppet, "first");
          held.forEach(Runnable::run);

          assertThat(List.of(next(self), next(self)))
              .containsExactly(new Puppet.Heard("first"), new Puppet.Heard("second"));
        });
  }

  @Test
  void a_lock_is_free_when_its_holder_ends_and_the_next_token_is_greater() throws Exception {
    inProcess(
        self -> {
          Pid puppet = puppet(self);
          long token = (Long) order(puppet, "lock", "l");
          assertThat(here.locks().tryLock("l")).isEqualTo(new LockResult.Busy<>());
          assertThat(here.locks().lock("l", Duration.ofMillis(100)))
              .isEqualTo(new LockResult.Busy<>());
          assertThat(here.names().names()).isEmpty();

          here.system().stop(puppet, ExitReason.shutdown(), TIMEOUT);

          assertThat(here.locks().tryLock("l").orElseThrow().token()).isGreaterThan(token);
        });
  }

  @Test
  void a_waiter_gets_a_lock_after_as_many_releases_as_acquisitions() throws Exception {
    inProcess(
        self -> {
          var outer = here.locks().tryLock("nested").orElseThrow();
          var inner = here.locks().tryLock("nested").orElseThrow();
          var waiting =
              ServerRef.of(here.system(), puppet(self))
                  .ask(reply -> new Puppet.Order("lock", "nested", reply));

          inner.close();
          inner.close();
          assertThat(outer.isHeld()).isTrue();
          outer.close();

          assertThat((Long) waiting.await(TIMEOUT).orElseThrow()).isGreaterThan(outer.token());
        });
  }

  @Test
  void the_examples_of_groups_topics_and_locks_run() throws Exception {
    inProcess(
        self -> {
          var tokens = new ArrayList<Long>();
          // @start region=tools
          Toolbox tools = Toolbox.of(self.system());

          tools.groups().join("printers", self.pid());
          List<Pid> printers = tools.groups().members("printers");

          tools.topics().subscribe("prices", self.pid());
          tools.topics().publish("prices", "book: 12");
          String price = self.receive(String.class);
          // @end

          tools
              .locks()
              .withLock("invoices", Duration.ofSeconds(5), lock -> tokens.add(lock.token()))
              .orElseThrow();
          assertThat(printers).containsExactly(self.pid());
          assertThat(price).isEqualTo("book: 12");
          assertThat(tokens).hasSize(1);
        });
  }

  @Test
  void a_linked_server_that_traps_exits_ends_with_its_starter() throws Exception {
    var end = new CompletableFuture<ExitWatch>();
    inProcess(
        self ->
            end.complete(
                here.system()
                    .watchExit(
                        here.rpc()
                            .startLink(there, Puppet.TYPE, self.pid(), TIMEOUT)
                            .orElseThrow())));

    assertThat(end.get().await(TIMEOUT)).contains(ExitReason.normal());
  }

  RpcResult<String> run(String what) {
    return here.rpc().call(there, Puppet.RUN, what, TIMEOUT);
  }

  Pid puppet(ProcessContext self) {
    return here.rpc().start(there, Puppet.TYPE, self.pid(), TIMEOUT).orElseThrow();
  }

  Object order(Pid puppet, String verb, String name) {
    return ServerRef.of(here.system(), puppet)
        .call(reply -> new Puppet.Order(verb, name, reply), TIMEOUT)
        .orElseThrow();
  }

  static Object next(ProcessContext self) {
    return self.receive(TIMEOUT).orElseThrow();
  }

  void inProcess(ProcessBody body) throws Exception {
    var done = new CompletableFuture<Boolean>();
    here.system()
        .spawn(
            self -> {
              try {
                body.run(self);
                done.complete(true);
              } catch (Throwable e) {
                done.completeExceptionally(e);
              }
            });
    done.get();
  }
}
