package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.internal.mail.MailMessage;
import io.roster.node.RosterNode;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages that are short on the wire, and large in the heap. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Timeout(120)
class ManyObjectsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final int MANY = 50_000;
  private static final AtomicInteger DECODED = new AtomicInteger();

  /** Holds up the decoding of the last record of a long list. */
  private static volatile CountDownLatch gate = new CountDownLatch(0);

  private static final AtomicBoolean IS_AT_GATE = new AtomicBoolean();

  private static final Dot PLAIN = new Dot(false);
  private static final Dot LAST = new Dot(true);

  record Dot(boolean isLast) {
    Dot {
      DECODED.incrementAndGet();
      if (isLast) {
        IS_AT_GATE.set(true);
        Uninterruptibles.awaitUninterruptibly(gate);
      }
    }
  }

  record Dots(List<Dot> all) {}

  /** Asks for {@code wanted} dots in return. */
  record Draw(List<Dot> dots, int wanted, ReplyTo<Dots> reply) {}

  record Canvas(BlockingQueue<Object> seen) implements Worker<Integer, Draw> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Draw draw, Integer state) {
      seen.add(draw.dots().size());
      draw.reply().reply(new Dots(dots(draw.wanted())));
      return Next.proceed(state);
    }
  }

  enum Path {
    LINK,
    CLIENT,
    CLIENT_THROUGH_LINK,
    WORKER_OVER_LINK,
    WORKER_FROM_CLIENT
  }

  private final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
  private final WorkerType<Integer, Draw, String> type =
      WorkerType.perId("canvas", Canvas.class, _ -> new Canvas(seen));
  private final TestCluster cluster =
      TestCluster.start(2, type, context -> context.message("dots", Dots.class));
  private final RosterNode a = cluster.node("a");
  private final RosterNode b = cluster.node("b");
  private final RosterClient clientOfA = cluster.client("a");
  private final RosterClient clientOfB = cluster.client("b");
  private final ByteBudget budget = ByteBudget.of(b.system());
  private final long limit = budget.limitBytes();
  private final List<String> idsOnB = new ArrayList<>();

  ManyObjectsTest() {
    for (int i = 0; idsOnB.size() < 2; i++) {
      a.worker(type, "w" + i)
          .<Dots>call(reply -> new Draw(List.of(), 0, reply), LONG)
          .orElseThrow();
      if (cluster.nodeOf(type, "w" + i).equals("b")) {
        idsOnB.add("w" + i);
      }
    }
    b.names().register("p0", b.system().spawn(this::serve));
    b.names().register("p1", b.system().spawn(this::serve));
    cluster.settle();
    seen.clear();
  }

  private void serve(ProcessContext self) throws InterruptedException {
    while (true) {
      var _ = new Canvas(seen).handle(self.receive(Draw.class), 0);
    }
  }

  @AfterEach
  void reset() {
    gate.countDown();
    budget.setLimit(limit);
    await().atMost(LONG).until(() -> budget.usedBytes() == 0);
    seen.clear();
    DECODED.set(0);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void a_long_decoding_delays_only_later_messages_to_the_same_receiver(Path path) throws Exception {
    gate = new CountDownLatch(1);
    var large = draw(path, 0, MANY, 0);
    var behind = draw(path, 0, 1, 0);
    await().atMost(LONG).until(() -> DECODED.get() >= MANY);

    assertThat(draw(path, 1, 2, 0).get()).isInstanceOf(CallResult.Replied.class);
    assertThat(budget.usedBytes()).as("the objects so far").isGreaterThan(20L * MANY);
    gate.countDown();

    assertThat(List.of(large.get(), behind.get())).allMatch(CallResult.Replied.class::isInstance);
    assertThat(seen).containsExactly(2, MANY, 1);
  }

  @ParameterizedTest
  @EnumSource
  void a_message_is_refused_as_soon_as_its_objects_do_not_fit(Path path) throws Exception {
    budget.setLimit(512 << 10);

    CallResult<Dots> result = draw(path, 0, MANY, 0).get();

    assertThat(((CallResult.Failed<Dots>) result).failure())
        .isInstanceOf(CallFailure.Overloaded.class);
    assertThat(DECODED).hasValueLessThan(MANY);
    assertThat(seen).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"LINK", "CLIENT"})
  void a_long_reply_does_not_delay_that_of_another_server(Path path) throws Exception {
    gate = new CountDownLatch(1);
    var large = draw(path, 0, 0, MANY);
    await().atMost(LONG).until(() -> DECODED.get() >= MANY);

    assertThat(draw(path, 1, 0, 1).get()).isEqualTo(new CallResult.Replied<>(new Dots(dots(1))));
    gate.countDown();

    assertThat(large.get()).isInstanceOf(CallResult.Replied.class);
  }

  @Test
  void a_clients_message_to_a_pid_stays_behind_one_to_the_name() throws Exception {
    gate = new CountDownLatch(1);
    var large = draw(Path.CLIENT, 0, MANY, 0);
    var byPid = ClientTarget.at(b.names().whereis("p0").orElseThrow());
    var behind = clientOfB.<Dots>callAsync(byPid, reply -> new Draw(dots(1), 0, reply), LONG);

    assertThat(draw(Path.CLIENT, 1, 2, 0).get()).isInstanceOf(CallResult.Replied.class);
    gate.countDown();

    assertThat(List.of(large.get(), behind.get())).allMatch(CallResult.Replied.class::isInstance);
    assertThat(seen).containsExactly(2, MANY, 1);
  }

  @Test
  @SuppressWarnings("unchecked") // a release is no message of the worker's type
  void the_release_of_reliable_sends_is_not_refused_behind_a_long_decoding() throws Exception {
    gate = new CountDownLatch(1);
    IS_AT_GATE.set(false);
    var _ = draw(Path.WORKER_OVER_LINK, 0, MANY, 0);
    await().atMost(LONG).until(IS_AT_GATE::get);
    budget.setLimit(64 << 10);
    long dropped = budget.usage(0).dropped();

    var worker = (WorkerRef<Object>) (WorkerRef<?>) a.worker(type, idsOnB.getFirst());
    worker.cast(new MailMessage.Release(1, 1, 1, 0));

    assertThat(draw(Path.WORKER_OVER_LINK, 0, 1, 0).get()).isInstanceOf(CallResult.Failed.class);
    assertThat(budget.usage(0).dropped()).isEqualTo(dropped);
  }

  @Test
  void publications_and_the_exit_of_the_sender_stay_behind_a_long_decoding() throws Exception {
    gate = new CountDownLatch(1);
    Pid sender =
        a.system()
            .spawn(
                self -> {
                  Pid to = self.receive(Pid.class);
                  a.system().send(to, new Dots(dots(MANY)));
                  a.topics().publish("news", "published");
                  a.system().send(to, "sent");
                });
    var _ =
        b.system()
            .spawn(
                self -> {
                  b.topics().subscribe("news", self.pid());
                  self.monitor(sender);
                  b.system().send(sender, self.pid());
                  for (int i = 0; i < 4; i++) {
                    Object next = self.receive();
                    seen.add(next instanceof String ? next : next.getClass().getSimpleName());
                  }
                });
    await().atMost(LONG).until(() -> DECODED.get() >= MANY && !a.system().isAlive(sender));
    cluster.settle();
    assertThat(seen).isEmpty();

    gate.countDown();

    assertThat(List.of(seen.take(), seen.take(), seen.take(), seen.take()))
        .containsExactly("Dots", "published", "sent", "Down");
  }

  private CompletableFuture<CallResult<Dots>> draw(Path path, int receiver, int count, int wanted) {
    String name = "p" + receiver;
    Function<ReplyTo<Dots>, Draw> draw = reply -> new Draw(dots(count), wanted, reply);
    return switch (path) {
      case LINK -> {
        var result = new CompletableFuture<CallResult<Dots>>();
        a.names().<Draw>ref(name).ask(draw, LONG).whenDone(result::complete);
        yield result;
      }
      case CLIENT, CLIENT_THROUGH_LINK -> {
        RosterClient client = path == Path.CLIENT ? clientOfB : clientOfA;
        yield client.callAsync(client.ref(name).target(), draw, LONG);
      }
      case WORKER_OVER_LINK -> a.worker(type, idsOnB.get(receiver)).callAsync(draw, LONG);
      case WORKER_FROM_CLIENT -> clientOfB.worker(type, idsOnB.get(receiver)).callAsync(draw, LONG);
    };
  }

  private static List<Dot> dots(int count) {
    var dots = new ArrayList<>(Collections.nCopies(count, PLAIN));
    if (count == MANY) {
      dots.set(count - 1, LAST);
    }
    return List.copyOf(dots);
  }
}
