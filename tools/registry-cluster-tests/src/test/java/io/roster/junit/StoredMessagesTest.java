package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.export.Exporter;
import io.roster.node.fleet.internal.export.Importer;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Messages, replies and arguments that other code has stored are never misread, and never lost. */
class StoredMessagesTest {

  sealed interface First {
    record Ship(int crates, int dock) implements First {}

    record Other(int left, int right) implements First {}

    record Ask(ReplyTo<List<First.Slip>> reply) implements First {}

    record Slip(int crates, int dock) {}
  }

  sealed interface Swapped {
    record Ship(int dock, int crates) implements Swapped {}

    record Ask(ReplyTo<List<Swapped.Slip>> reply) implements Swapped {}

    record Slip(int dock, int crates) {}
  }

  /** Only a variant that is not stored has changed in a way that is refused. */
  sealed interface Extended {
    record Added() implements Extended {}

    record Ship(long boxes, int dock, String note) implements Extended {}

    record Other(int right, int left) implements Extended {}
  }

  sealed interface Older {
    record Ship(int crates, int dock) implements Older {}
  }

  private static final First SHIP = new First.Ship(3, 7);
  private static final Duration HOUR = Duration.ofHours(1);

  private final List<Object> handled = new CopyOnWriteArrayList<>();
  private final List<Object> arguments = new CopyOnWriteArrayList<>();
  private volatile Consumer<WorkerContext> onAsk = _ -> {};

  interface FirstPort extends Worker<Integer, First> {}

  interface OlderPort extends Worker<Integer, Older> {}

  interface SwappedPort extends Worker<Integer, Swapped> {}

  interface ExtendedPort extends Worker<Integer, Extended> {}

  final class Port<M> implements Worker<Integer, M> {
    private final WorkerContext worker;

    Port(WorkerContext worker, Object args) {
      this.worker = worker;
      arguments.add(args);
    }

    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(M message, Integer state) {
      if (message instanceof First.Ask(var reply)) {
        onAsk.accept(worker);
        reply.reply(List.of(new First.Slip(3, 7)));
      } else {
        handled.add(message);
      }
      return Next.proceed(state);
    }
  }

  private <M, A> WorkerType<Integer, M, A> port(
      Class<? extends Worker<Integer, M>> server, Class<A> args) {
    return WorkerType.of("port", server, args, Port<M>::new).withExactlyOnce().withRetries(3, HOUR);
  }

  private final WorkerType<Integer, First, String> first = port(FirstPort.class, String.class);
  private final WorkerType<Integer, Swapped, String> swapped =
      port(SwappedPort.class, String.class);
  private volatile WorkerType<?, ?, ?> code = first;
  private final RosterModule module = context -> context.worker(code);

  @AutoClose
  private final TestCluster cluster = TestCluster.start(1, RosterCluster.DATABASE, module);

  private void deploy(WorkerType<?, ?, ?> next) {
    code = next;
    cluster.restartAll();
  }

  private CallResult<List<First.Slip>> ask() {
    return cluster.worker(first, "oslo").withKey("k").call(First.Ask::new, TIMEOUT);
  }

  private void store(Consumer<WorkerContext> action) {
    onAsk = action;
    var _ = cluster.node().fleet().start("oslo", first, "");
    var _ = ask().orElseThrow();
  }

  @Test
  void a_timer_that_does_not_fit_waits_for_code_that_reads_it() {
    store(it -> it.schedule("k", HOUR, SHIP));
    deploy(swapped);
    cluster.advance(Duration.ofMinutes(90));
    assertThat(handled).isEmpty();
    assertThat(arguments).as("one start for each deploy").hasSize(2);

    deploy(port(ExtendedPort.class, String.class));
    cluster.advance(HOUR);

    assertThat(handled).containsExactly(new Extended.Ship(3, 7, ""));
  }

  @Test
  void a_timer_of_an_unknown_variant_outlasts_the_attempts_of_its_worker() {
    var other = new First.Other(1, 2);
    store(it -> it.schedule("k", HOUR, other));
    deploy(swapped.withRetries(1, HOUR));
    cluster.advance(Duration.ofMinutes(65));
    assertThat(handled).isEmpty();

    deploy(first);
    cluster.advance(Duration.ofMinutes(2));

    assertThat(handled).containsExactly(other);
  }

  @Test
  void a_send_of_an_unknown_variant_waits_for_newer_code_and_is_not_overtaken() {
    var other = new First.Other(1, 2);
    store(
        it -> {
          it.send(first, "riga", other);
          it.send(first, "riga", SHIP);
        });
    var older = port(OlderPort.class, String.class);
    deploy(older);
    var _ = cluster.node().fleet().start("riga", older, "");
    deploy(older.withRetries(1, HOUR));
    cluster.advance(Duration.ofMinutes(65));
    assertThat(handled).isEmpty();

    deploy(first);
    cluster.advance(Duration.ofMinutes(2));

    assertThat(handled).containsExactly(other, SHIP);
  }

  @Test
  void a_send_that_does_not_fit_stays_a_dead_letter_until_code_reads_it() {
    store(it -> it.send(first, "riga", SHIP));
    deploy(swapped);
    var _ = cluster.addNode();
    var _ = cluster.node().fleet().start("riga", swapped, "");
    cluster.advance(Duration.ofDays(1));
    retryDeadLetter();
    assertThat(handled).isEmpty();

    deploy(first);
    retryDeadLetter();

    assertThat(handled).containsExactly(SHIP);
  }

  private void retryDeadLetter() {
    cluster.settle();
    var inspector = ((NodeFleet) cluster.node().fleet()).admin().inspector();
    var worker = inspector.find(new ProcessName("riga")).orElseThrow();
    var letter = worker.mail().dead().getFirst();
    assertThat(letter.reason()).contains("Ship.dock");
    var _ = inspector.decide(worker, letter.id(), true);
    cluster.settle();
  }

  @Test
  void a_remembered_reply_that_does_not_fit_fails_the_repeat_as_one_that_has_run() {
    store(_ -> {});
    deploy(swapped);

    var failure =
        failureOf(cluster.worker(swapped, "oslo").withKey("k").call(Swapped.Ask::new, TIMEOUT));

    assertThat(failure.certainlyNotRun()).isFalse();
    assertThat(failure).asString().contains("Slip.dock");
    assertThat(handled).isEmpty();
    deploy(first);
    assertThat(ask().orElseThrow()).containsExactly(new First.Slip(3, 7));
  }

  @Test
  void a_worker_whose_arguments_do_not_fit_starts_when_code_reads_them() throws Exception {
    var declared = port(FirstPort.class, First.Slip.class);
    deploy(declared);
    var _ = cluster.node().fleet().start("oslo", declared, new First.Slip(3, 7));
    cluster.settle();

    try (var warnings = new Warnings();
        var refusing = TestCluster.start(1, port(FirstPort.class, Swapped.Slip.class));
        var reading = TestCluster.start(1, port(FirstPort.class, Extended.Ship.class))) {
      copy(cluster, refusing);
      await().atMost(TIMEOUT).until(() -> warnings.containing("Slip.dock").size() > 1);
      copy(refusing, reading);
      await().atMost(TIMEOUT).until(() -> arguments.size() > 1);
    }

    assertThat(arguments).containsExactly(new First.Slip(3, 7), new Extended.Ship(3, 7, ""));
  }

  @Test
  void an_imported_timer_is_checked_too() throws Exception {
    store(it -> it.schedule("k", HOUR, SHIP));

    try (var warnings = new Warnings();
        var target = TestCluster.start(1, swapped)) {
      copy(cluster, target);
      target.advance(Duration.ofDays(1));

      assertThat(handled).isEmpty();
      assertThat(warnings.containing("dead letter"))
          .singleElement()
          .asString()
          .contains("Ship.dock");
    }
  }

  private static void copy(TestCluster from, TestCluster to) throws Exception {
    var file = new ByteArrayOutputStream();
    new Exporter(accessOf(from), false).writeTo(file, "test");
    var _ = new Importer(accessOf(to)).insert(new ByteArrayInputStream(file.toByteArray()), false);
  }

  private static ExportAccess accessOf(TestCluster cluster) {
    return ((NodeFleet) cluster.node().fleet()).admin().exports();
  }
}
