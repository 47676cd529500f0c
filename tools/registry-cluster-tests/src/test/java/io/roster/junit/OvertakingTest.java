package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A message that is delayed on its way does not run after a later one of its sender. */
class OvertakingTest {

  /** Runs once, when the method {@code within} reads a message. */
  private record Hook(String within, Callable<?> action) {}

  private static final AtomicReference<@Nullable Hook> HOOK = new AtomicReference<>();

  record Add(String word, List<String> padding, ReplyTo<List<String>> reply) {
    @Override
    public String word() {
      Hook hook = HOOK.get();
      if (hook != null
          && StackWalker.getInstance()
              .walk(all -> all.anyMatch(it -> it.toString().contains(hook.within)))
          && HOOK.compareAndSet(hook, null)) {
        try {
          var _ = hook.action.call();
        } catch (Exception e) {
          throw new IllegalStateException(e);
        }
      }
      return word;
    }
  }

  final class Journal implements Worker<List<String>, Add> {
    @Override
    public List<String> initialState() {
      return new ArrayList<>();
    }

    @Override
    public Next<List<String>> handle(Add add, List<String> all) throws InterruptedException {
      if (add.word.equals("slow")) {
        handler.pass();
      }
      all.add(add.word);
      add.reply.reply(all);
      return Next.proceed(all);
    }
  }

  private final Scripted words = new Scripted();
  private final Scripted.Gate handler = new Scripted.Gate();
  private final WorkerType<List<String>, Add, String> journals =
      WorkerType.perId("journal", Journal.class, _ -> new Journal());

  @AfterEach
  void removeHook() {
    HOOK.set(null);
  }

  /** The mutable list makes a node copy the message. */
  private static CompletableFuture<CallResult<List<String>>> add(WorkerRef<Add> to, String word) {
    return to.callAsync(reply -> new Add(word, new ArrayList<>(), reply), TIMEOUT);
  }

  @ModeTest
  @Tag("slow")
  void a_call_that_the_old_node_forwards_too_late_does_not_run(Mode mode) throws Exception {
    // A declared worker has the only shard, so the first move is its own.
    WorkerType<List<String>, Add, String> declared =
        WorkerType.of("journal", Journal.class, String.class, (_, _) -> new Journal());
    try (var cluster = mode.start(3, declared)) {
      var _ = cluster.node().fleet().start("journal", declared, "");
      cluster.settle();
      var source = cluster.node(cluster.nodeOf("journal"));
      var journal = source.fleet().worker(declared, "journal");
      var forwarding = new Scripted.Gate();
      HOOK.set(
          new Hook(
              ".ExitMessages.forwardAll(",
              () -> {
                forwarding.pass();
                return true;
              }));
      var _ = add(journal, "slow");
      handler.awaitEntered();
      var late = add(journal, "late");
      var drain = source.fleet().drain();
      await().atMost(TIMEOUT).until(() -> source.fleet().stats().movesRunning() == 1);
      handler.open();
      forwarding.awaitEntered();

      assertThat(add(journal, "next").join().orElseThrow()).endsWith("slow", "next");
      forwarding.open();

      assertThat(failureOf(late.join())).isInstanceOf(CallFailure.NotSent.class);
      var _ = drain.join();
      assertThat(add(journal, "last").join().orElseThrow()).endsWith("slow", "next", "last");
    }
  }

  private static void killBeforeNextCallArrives(RosterNode node, WorkerRef<Add> journal) {
    var process = node.names().whereis(journal.name()).orElseThrow();
    Runnable kill = () -> node.system().exit(process, ExitReason.killed());
    HOOK.set(
        new Hook(
            ".Request.deliver(",
            () -> {
              var _ = Thread.startVirtualThread(kill);
              await().atMost(TIMEOUT).until(() -> !node.system().isAlive(process));
              return true;
            }));
  }

  @ModeTest
  void a_blocking_call_that_misses_a_killed_process_runs_in_the_next(Mode mode) {
    try (var cluster = mode.start(1, journals)) {
      for (var journal :
          List.of(cluster.worker(journals, "1"), cluster.client().worker(journals, "2"))) {
        var _ = add(journal, "first").join().orElseThrow();
        killBeforeNextCallArrives(cluster.node(), journal);

        CallResult<List<String>> result =
            journal.call(reply -> new Add("missed", new ArrayList<>(), reply), TIMEOUT);

        assertThat(HOOK).hasNullValue();
        assertThat(result.orElseThrow()).containsExactly("first", "missed");
      }
    }
  }

  @ModeTest
  void a_call_that_misses_a_killed_process_does_not_run_after_a_later_one(Mode mode) {
    try (var cluster = mode.start(1, journals)) {
      for (var journal :
          List.of(cluster.worker(journals, "1"), cluster.client().worker(journals, "2"))) {
        var _ = add(journal, "first").join().orElseThrow();
        killBeforeNextCallArrives(cluster.node(), journal);

        var missed = add(journal, "missed");
        var next = add(journal, "next");

        if (missed.join() instanceof CallResult.Failed<?>(var failure)) {
          assertThat(failure.certainlyNotRun()).isTrue();
          assertThat(next.join().orElseThrow()).containsExactly("first", "next");
        } else {
          assertThat(next.join().orElseThrow()).containsExactly("first", "missed", "next");
        }
      }
    }
  }

  @ModeTest
  void a_call_waits_for_the_cast_of_an_earlier_handler(Mode mode, @TempDir Path folder)
      throws Exception {
    String url = "jdbc:sqlite:" + folder.resolve("roster.db");
    try (var cluster = mode.start(1, url, words.perId);
        var connection = DriverManager.getConnection(url + "?busy_timeout=60000");
        var lock = connection.createStatement()) {
      var from = cluster.worker(words.perId, "from");
      var to = cluster.worker(words.perId, "to");
      List.of(from, to).forEach(it -> words.write(it, "first"));
      var impatient = new CompletableFuture<CallResult<List<String>>>();
      var patient = new CompletableFuture<CallResult<List<String>>>();

      lock.execute("BEGIN IMMEDIATE");
      from.cast(
          words.tell(
              turn -> {
                turn.words().add("changed");
                to.cast(words.add("cast"));
              }));
      from.cast(
          words.tell(
              _ -> {
                impatient.complete(
                    to.call(reply -> words.ask(reply, Scripted::replyWords), Duration.ofMillis(1)));
                patient.complete(words.call(to, Scripted::replyWords));
              }));
      CallResult<List<String>> early = impatient.join();
      lock.execute("COMMIT");

      assertThat(patient.join().orElseThrow()).containsExactly("first", "cast");
      assertThat(failureOf(early)).isInstanceOf(CallFailure.NotSent.class);
    }
  }
}
