package io.roster.core.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason.Crashed;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules for all task streams, with and without a supervisor and at any concurrency. */
@Timeout(60)
class StreamRulesTest {

  private static final List<Integer> FOUR = List.of(1, 2, 3, 4);
  private static final Duration SHORT = Duration.ofMillis(5);

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessSystem system() {
    return node.system();
  }

  record Way(boolean isSupervised, boolean isLinked, int concurrency) {

    StreamOptions options() {
      StreamOptions options =
          StreamOptions.defaults().withConcurrencyMax(concurrency).withTimeout(LocalNode.DEADLINE);
      return isLinked ? options : options.nolink();
    }

    <T> TaskStream<Integer, T> open(
        ProcessSystem system, Iterable<Integer> inputs, Function<Integer, T> work) {
      return open(system, inputs, work, options());
    }

    <T> TaskStream<Integer, T> open(
        ProcessSystem system,
        Iterable<Integer> inputs,
        Function<Integer, T> work,
        StreamOptions options) {
      return isSupervised
          ? system.start(TaskSupervisor.create()).stream(inputs, work, options)
          : Task.stream(system, inputs, work, options);
    }
  }

  static Stream<Way> ways() {
    return Stream.of(
        new Way(false, true, 2),
        new Way(false, true, 4),
        new Way(false, true, 8),
        new Way(true, true, 4),
        new Way(true, false, 4));
  }

  private static <T> List<TaskResult<T>> results(TaskStream<Integer, T> stream) {
    return stream.toList().stream().map(TaskStream.Item::result).toList();
  }

  private static int await(CountDownLatch latch) {
    try {
      latch.await();
      return 0;
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
  }

  private int exit(int input) {
    system().current().orElseThrow().exit(new Crashed("of " + input));
    return input;
  }

  private static void assertNothingCame(ProcessContext self) {
    assertThat(self.receive(Duration.ZERO)).isEmpty();
  }

  private List<Pid> links(ProcessContext self) {
    return system().info(self.pid()).orElseThrow().links();
  }

  @ParameterizedTest
  @MethodSource("ways")
  void results_keep_input_order_even_if_the_first_task_finishes_last(Way way) {
    node.inProcess(
        self -> {
          self.trapExits(true);
          var second = new CountDownLatch(1);
          TaskStream<Integer, Integer> stream =
              way.open(
                  system(),
                  FOUR,
                  i -> {
                    if (i == 1) {
                      await(second);
                    }
                    second.countDown();
                    return i;
                  });

          assertThat(results(stream)).extracting(TaskResult::orElseThrow).isEqualTo(FOUR);
          assertNothingCame(self);
        });
  }

  @ParameterizedTest
  @MethodSource("ways")
  void a_reader_that_traps_exits_gets_exits_only_as_results(Way way) {
    node.inProcess(
        self -> {
          self.trapExits(true);

          List<TaskResult<Integer>> results = results(way.open(system(), FOUR, this::exit));

          assertThat(results)
              .isEqualTo(
                  FOUR.stream()
                      .map(i -> new TaskResult.Exited<Integer>(new Crashed("of " + i)))
                      .toList());
          assertThat(links(self)).isEmpty();
          assertNothingCame(self);
        });
  }

  @ParameterizedTest
  @MethodSource("ways")
  void a_reader_that_stops_early_leaves_no_task_no_link_and_no_message(Way way) {
    var begun = new Probe<Pid>();
    node.inProcess(
        self -> {
          try (TaskStream<Integer, Integer> stream =
              way.open(
                  system(),
                  List.of(0, 1, 1, 1),
                  i -> {
                    begun.put(system().self());
                    return i == 0 ? 0 : await(new CountDownLatch(1));
                  })) {
            assertThat(stream.next().result()).isEqualTo(new TaskResult.Done<>(0));
          }

          assertThat(links(self)).isEmpty();
          LocalNode.eventually(
              "all have ended", () -> begun.all().stream().noneMatch(system()::isAlive));
          assertNothingCame(self);
        });
  }

  @ParameterizedTest
  @MethodSource("ways")
  void two_streams_can_be_read_in_turn(Way way) {
    node.inProcess(
        self -> {
          self.trapExits(true);
          for (Function<Integer, Integer> work :
              List.<Function<Integer, Integer>>of(i -> i, this::exit)) {
            TaskStream<Integer, Integer> left = way.open(system(), FOUR, work);
            TaskStream<Integer, Integer> right = way.open(system(), FOUR, work);
            while (left.hasNext()) {
              assertThat(left.next()).isEqualTo(right.next());
            }
            assertThat(right.hasNext()).isFalse();
          }
        });
  }

  @ParameterizedTest
  @MethodSource("ways")
  void inputs_are_read_lazily(Way way) {
    var taken = new ArrayList<Integer>();
    Iterable<Integer> endless = () -> Stream.iterate(1, i -> i + 1).peek(taken::add).iterator();
    node.inProcess(
        self -> {
          self.trapExits(true);
          try (TaskStream<Integer, Integer> stream = way.open(system(), endless, this::exit)) {
            for (int input : FOUR) {
              assertThat(stream.next().input()).isEqualTo(input);
            }
          }
          assertThat(taken).hasSizeLessThanOrEqualTo(FOUR.size() + way.concurrency());
        });
  }

  @ParameterizedTest
  @MethodSource("ways")
  void a_timed_out_task_is_returned_in_order_with_its_input(Way way) {
    node.inProcess(
        self -> {
          self.trapExits(true);
          TaskStream<Integer, Integer> stream =
              way.open(
                  system(),
                  FOUR,
                  _ -> await(new CountDownLatch(1)),
                  way.options().withTimeout(SHORT));

          for (int input : FOUR) {
            assertThat(stream.next())
                .isEqualTo(new TaskStream.Item<>(input, new TaskResult.TimedOut<>(SHORT)));
          }
          assertNothingCame(self);
        });
  }

  @ParameterizedTest
  @MethodSource("ways")
  void a_task_knows_its_callers_and_ancestors(Way way) {
    node.inProcess(
        self -> {
          TaskStream<Integer, ProcessInfo> outer =
              way.open(
                  system(),
                  List.of(1),
                  _ -> way.open(system(), List.of(1), _ -> own()).next().result().orElseThrow());

          ProcessInfo inner = outer.next().result().orElseThrow();

          assertThat(inner.callers()).hasSize(2).last().isEqualTo(self.pid());
          assertThat(inner.ancestors()).last().isEqualTo(self.pid());
        });
  }

  private ProcessInfo own() {
    return system().info(system().self()).orElseThrow();
  }

  @ParameterizedTest
  @MethodSource("ways")
  void a_stream_can_be_read_by_another_process(Way way) {
    var seen = new Probe<Integer>();
    TaskStream<Integer, Integer> stream = way.open(system(), FOUR, i -> i);

    system().spawn(_ -> stream.forEachRemaining(item -> seen.put(item.input())));

    assertThat(seen.next(4)).isEqualTo(FOUR);
  }

  @ParameterizedTest
  @MethodSource("ways")
  void messages_to_the_reader_do_not_disturb_the_stream(Way way) {
    node.inProcess(
        self -> {
          TaskStream<Integer, Integer> stream =
              way.open(
                  system(),
                  List.of(1),
                  i -> {
                    system().send(self.pid(), "hello");
                    return i;
                  });

          assertThat(stream.next().result()).isEqualTo(new TaskResult.Done<>(1));
          assertThat(self.receive()).isEqualTo("hello");
        });
  }

  @Test
  void a_task_that_fails_ends_a_reader_that_does_not_trap_exits() {
    Pid reader =
        system()
            .spawn(
                self -> {
                  self.receive();
                  Task.stream(system(), FOUR, this::exit, StreamOptions.defaults()).next();
                  self.receive();
                });
    var end = system().watchExit(reader);
    system().send(reader, "go");

    assertThat(end.await(LocalNode.DEADLINE)).containsInstanceOf(Crashed.class);
  }

  @Test
  void a_stream_throws_and_stops_its_tasks_when_the_supervisor_is_full() {
    TaskSupervisorRef tasks = system().start(TaskSupervisor.create().withTasksMax(1));
    node.inProcess(
        self -> {
          self.trapExits(true);
          TaskStream<Integer, Integer> stream =
              tasks.stream(
                  FOUR,
                  _ -> await(new CountDownLatch(1)),
                  StreamOptions.defaults().withConcurrencyMax(2));

          assertThatThrownBy(stream::next)
              .isInstanceOf(IllegalStateException.class)
              .hasMessageContaining("MaxChildren[childrenMax=1]");
          LocalNode.eventually("nothing runs", () -> tasks.active() == 0);
          assertThat(links(self)).isEmpty();
          assertNothingCame(self);
        });
  }

  @Test
  void a_task_may_have_no_timeout() {
    StreamOptions options = StreamOptions.defaults().withTimeout(StartOptions.UNLIMITED);

    assertThat(Task.stream(system(), FOUR, i -> i, options).next().result())
        .isEqualTo(new TaskResult.Done<>(1));
  }

  @Test
  void a_zero_timeout_expires() {
    TaskStream<Integer, Integer> stream =
        Task.stream(
            system(),
            FOUR,
            _ -> await(new CountDownLatch(1)),
            StreamOptions.defaults().withTimeout(Duration.ZERO));

    assertThat(results(stream))
        .hasSize(FOUR.size())
        .containsOnly(new TaskResult.TimedOut<>(Duration.ZERO));
  }

  @Test
  void invalid_options_are_rejected() {
    assertThatThrownBy(() -> StreamOptions.defaults().withConcurrencyMax(0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("expected concurrencyMax greater than zero, got: 0");
    assertThatThrownBy(() -> StreamOptions.defaults().withTimeout(Duration.ofMillis(-1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("expected a timeout of zero or more, got: PT-0.001S");
  }
}
