package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.Probe;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Children whose {@code init} asks their own supervisor something. */
@Timeout(20)
class CallFromInitTest extends SupervisorCase {

  /** Asks the process {@code levels} above it for its children. */
  private ChildSpec asking(String id, int levels) {
    return ChildSpec.worker(
        id,
        () ->
            new TestWorker(
                id,
                events,
                false,
                () -> {
                  List<Pid> ancestors = node.system().current().orElseThrow().ancestors();
                  return Init.ok(
                      SupervisorRef.of(node.system(), ancestors.get(levels - 1))
                          .children()
                          .toString());
                }));
  }

  private static void assertRefused(Object failure) {
    assertThat(failure.toString())
        .contains("expected no call to a supervisor that waits for the caller to start, got: ");
  }

  @ParameterizedTest
  @EnumSource
  void a_supervisor_that_starts_refuses_the_calls_of_its_children(RestartStrategy strategy) {
    StartResult<SupervisorRef> result =
        node.system()
            .tryStart(Supervisor.of(strategy, List.of(asking("a", 1))), StartOptions.DEFAULT);

    assertThat(result).isInstanceOf(StartResult.Failed.class);
    assertRefused(result);
  }

  @Test
  void an_ancestor_of_a_starting_supervisor_refuses_calls_too() {
    StartResult<SupervisorRef> result =
        node.system()
            .tryStart(
                Supervisor.oneForOne(
                    ChildSpec.supervisor("inner", () -> Supervisor.oneForOne(asking("a", 2)))),
                StartOptions.DEFAULT);

    assertThat(result).isInstanceOf(StartResult.Failed.class);
    assertRefused(result);
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_FOR_ALL", "REST_FOR_ONE"})
  void a_supervisor_of_dependent_children_refuses_the_calls_of_a_new_one(RestartStrategy strategy) {
    SupervisorRef supervisor = start(Supervisor.of(strategy, List.of(worker("first"))));

    ChildResult result = supervisor.startChild(asking("a", 1));

    assertThat(result).isInstanceOf(ChildResult.Failed.class);
    assertRefused(result);
    assertThat(supervisor.children()).extracting(ChildInfo::id).containsExactly("first");
  }

  /** Ways to stop a supervisor. */
  private List<Consumer<SupervisorRef>> stops() {
    return List.of(
        supervisor -> supervisor.stop(StartOptions.UNLIMITED),
        supervisor ->
            ServerRef.of(node.system(), supervisor.pid().orElseThrow())
                .stop(ExitReason.shutdown(), StartOptions.UNLIMITED),
        supervisor ->
            node.system()
                .stop(
                    supervisor.pid().orElseThrow(), ExitReason.shutdown(), StartOptions.UNLIMITED));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_FOR_ALL", "REST_FOR_ONE"})
  void a_child_cannot_stop_the_supervisor_that_waits_for_it(RestartStrategy strategy) {
    SupervisorRef supervisor = start(Supervisor.of(strategy, List.of()));
    for (Consumer<SupervisorRef> stop : stops()) {
      ChildResult result =
          supervisor.startChild(
              ChildSpec.worker(
                  "a",
                  () ->
                      new TestWorker(
                          "a",
                          events,
                          false,
                          () -> {
                            stop.accept(supervisor);
                            return Init.ok("stopped");
                          })));

      assertThat(result).isInstanceOf(ChildResult.Failed.class);
      assertThat(result.toString())
          .contains("expected no stop of a process that waits for the caller to start, got: ");
      assertThat(supervisor.children()).isEmpty();
    }
  }

  @Test
  void a_supervisor_of_independent_children_answers_a_new_one() {
    SupervisorRef supervisor = start(Supervisor.oneForOne());

    assertThat(supervisor.startChild(asking("a", 1))).isInstanceOf(ChildResult.Started.class);
  }

  /** Asks its supervisor as soon as it has started. */
  private record Asker(ProcessSystem system, Probe<Integer> siblings)
      implements GenServer<String, String> {

    @Override
    public Init<String> init(ProcessContext self) {
      return Init.ok("").thenContinue("ask");
    }

    @Override
    public Next<String> handle(String message, String state) {
      Pid supervisor = system.current().flatMap(ProcessContext::parent).orElseThrow();
      siblings.put(SupervisorRef.of(system, supervisor).children().size());
      return Next.proceed(state);
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_started_child_gets_its_reply_after_all_children_have_started(RestartStrategy strategy) {
    var siblings = new Probe<Integer>();

    start(
        Supervisor.of(
            strategy,
            List.of(ChildSpec.worker("a", () -> new Asker(node.system(), siblings)), worker("b"))));

    assertThat(siblings.next()).isEqualTo(2);
  }
}
