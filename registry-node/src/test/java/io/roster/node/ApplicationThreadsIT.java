package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.rpc.RemoteFunction;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Durability;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The class loader and the interrupts of an application that embeds nodes. */
@Timeout(180)
@SuppressWarnings("try") // tests close a client early
class ApplicationThreadsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Map<String, ClassLoader> SEEN = new ConcurrentHashMap<>();
  private static final RemoteFunction<Integer, Integer> LOOK =
      new RemoteFunction<>("look", Integer.class, Integer.class);
  private static final WorkerType<Integer, Add, String> COUNTER =
      WorkerType.perId(
          "counter",
          Counter.class,
          _ -> {
            look("factory");
            return new Counter();
          });

  record Add(int amount, ReplyTo<Integer> replyTo) {}

  /** Its constructor runs on the thread that reads a link. */
  record Note(String text) {
    Note {
      if (!Thread.currentThread().getName().equals("sender")) {
        look("decoder");
      }
    }
  }

  static final class Counter implements Worker<Integer, Add> {
    @Override
    public Integer initialState() {
      look("init");
      return 0;
    }

    @Override
    public Next<Integer> handle(Add add, Integer count) {
      look("handler");
      add.replyTo().reply(count + add.amount());
      return Next.proceed(count + add.amount());
    }
  }

  private static void look(String where) {
    SEEN.put(where, Thread.currentThread().getContextClassLoader());
  }

  private static <T> T with(ClassLoader loader, Callable<T> code) throws Exception {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader);
    try {
      return code.call();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  private static NodeOptions joining(RosterNode seed) {
    return NodeOptions.loopback("b", HostPort.of(seed.gossipAddress())).withStore("memory");
  }

  private static String address(RosterNode node) {
    return HostPort.of(node.linkAddress()).toString();
  }

  @Test
  void a_node_runs_all_code_with_the_loader_of_the_thread_that_started_it() throws Exception {
    var application = new ClassLoader(getClass().getClassLoader()) {};
    RosterModule notes = context -> context.message("note", Note.class);
    RosterModule function =
        context ->
            context.function(
                LOOK,
                _ -> {
                  look("rpc");
                  return 0;
                });
    SEEN.clear();
    try (var a = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), notes);
        var b = with(application, () -> RosterNode.start(joining(a), COUNTER, notes, function))) {
      var _ = b.names().watchAll(_ -> look("name listener"));
      b.membership().subscribe(_ -> look("member listener"));
      var _ = b.system().timers().after(Duration.ZERO, () -> look("timer"));
      Pid receiver = b.system().spawn(ProcessContext::receive);
      var _ =
          b.worker(COUNTER, "1").<Integer>call(reply -> new Add(1, reply), TIMEOUT).orElseThrow();
      var _ = a.rpc().call(b.id().name(), LOOK, 1, TIMEOUT).orElseThrow();
      Thread.ofPlatform().name("sender").start(() -> a.system().send(receiver, new Note("")));

      await().atMost(TIMEOUT).until(() -> SEEN.size() == 8);

      assertThat(SEEN)
          .allSatisfy((where, loader) -> assertThat(loader).as(where).isSameAs(application));
    }
  }

  @Test
  void a_client_runs_callbacks_with_its_loader_and_can_be_closed_in_one() throws Exception {
    var application = new ClassLoader(getClass().getClassLoader()) {};
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), COUNTER);
        var client = with(application, () -> RosterClient.connect(address(node), COUNTER))) {
      Pid server = node.system().start(new Counter()).pid().orElseThrow();
      node.system().suspend(server);
      var loader =
          client
              .<Integer>callAsync(ClientTarget.at(server), reply -> new Add(1, reply), TIMEOUT)
              .thenApply(
                  _ -> {
                    client.close();
                    return Thread.currentThread().getContextClassLoader();
                  });

      node.system().resume(server);

      assertThat(loader).succeedsWithin(TIMEOUT).isSameAs(application);
    }
  }

  @Test
  void a_node_that_leaves_on_an_interrupted_thread_moves_its_workers() throws Exception {
    var type = COUNTER.withDurability(new Durability.Interval(Duration.ofHours(1)));
    try (var a = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type);
        var b = RosterNode.start(joining(a), type);
        var client = RosterClient.connect(address(a), type)) {
      var count = new AtomicInteger();
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(10))
          .until(
              () -> {
                var _ =
                    a.worker(type, "c" + count.getAndIncrement())
                        .<Integer>call(reply -> new Add(1, reply), TIMEOUT)
                        .orElseThrow();
                return b.fleet().stats().running() >= 10;
              });

      Thread.currentThread().interrupt();
      client.close();
      var report = b.leave();

      assertThat(Thread.interrupted()).isTrue();
      assertThat(report.workersMoved()).isGreaterThanOrEqualTo(10);
      for (int i = 0; i < count.get(); i++) {
        assertThat(a.worker(type, "c" + i).<Integer>call(reply -> new Add(0, reply), TIMEOUT))
            .isEqualTo(new CallResult.Replied<>(1));
      }
    }
  }

  @Test
  void an_interrupt_during_a_leave_does_not_cut_it_short() throws Exception {
    var node =
        RosterNode.start(NodeOptions.loopback("a").withStore("memory").withStopTimeout(TIMEOUT));
    var hasEnded = new CompletableFuture<Boolean>();
    var isInterrupted = new CompletableFuture<Boolean>();
    var leaver =
        new Thread(
            () -> {
              node.leave();
              isInterrupted.complete(Thread.interrupted());
            });
    node.system().start(new Terminating(() -> hasEnded.complete(true)));
    node.system().start(new Terminating(leaver::interrupt)); // the newest process stops first

    leaver.start();

    assertThat(isInterrupted).succeedsWithin(TIMEOUT).isEqualTo(true);
    assertThat(hasEnded).isCompleted();
  }

  private record Terminating(Runnable action) implements GenServer<Integer, String> {
    @Override
    public Init<Integer> init(ProcessContext self) {
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(String message, Integer state) {
      return Next.proceed(state);
    }

    @Override
    public void terminate(ExitReason reason, Integer state) {
      action.run();
    }
  }

  @Test
  void a_process_can_make_its_own_node_leave() throws Exception {
    var node =
        RosterNode.start(
            NodeOptions.loopback("a").withStore("memory").withStopTimeout(Duration.ofHours(1)));
    var report = new CompletableFuture<LeaveReport>();

    node.system().spawn(_ -> report.complete(node.leave()));

    assertThat(report).succeedsWithin(TIMEOUT);
  }
}
