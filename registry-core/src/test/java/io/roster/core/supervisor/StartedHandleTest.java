package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.Agent;
import io.roster.core.server.Init;
import io.roster.core.server.ServerRef;
import io.roster.core.supervisor.TestWorker.Began;
import io.roster.core.supervisor.TestWorker.Ended;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starting a child returns its handle. */
@Timeout(60)
class StartedHandleTest extends SupervisorCase {

  @ParameterizedTest
  @EnumSource
  void the_handle_of_a_new_child_can_be_used_at_once(RestartStrategy strategy) {
    SupervisorRef supervisor = start(Supervisor.of(strategy, List.of()));

    ServerRef<TestWorker.Message> worker =
        supervisor.startChild("a", () -> new TestWorker("a", events));

    worker.cast(new TestWorker.Stop(BOOM));
    assertThat(events.next(2)).last().isEqualTo(new Ended("a", BOOM));
  }

  @Test
  void a_dynamic_supervisor_gives_handles_too() {
    DynamicSupervisorRef supervisor = node.system().start(DynamicSupervisor.create());

    Agent.Handle<Integer> one = supervisor.startChild("agent", () -> Agent.of(() -> 1));
    Agent.Handle<Integer> two = supervisor.startChild("agent", () -> Agent.of(() -> 2));

    assertThat(List.of(one, two))
        .extracting(agent -> agent.get(value -> value, LONG).orElseThrow())
        .containsExactly(1, 2);
  }

  @Test
  void a_supervisor_child_gets_supervisor_defaults() {
    SupervisorRef tree = start(Supervisor.oneForOne());

    DynamicSupervisorRef rooms = tree.startChild("rooms", DynamicSupervisor::create);

    assertThat(rooms.children()).isEmpty();
    assertThat(tree.children()).extracting(ChildInfo::policy).containsOnly(ChildPolicy.SUPERVISOR);
  }

  @Test
  void the_specification_can_be_changed() {
    SupervisorRef supervisor = start(Supervisor.oneForOne());

    ServerRef<TestWorker.Message> worker =
        supervisor.startChild(
            "a",
            () -> new TestWorker("a", events),
            child -> child.named("first").withRestart(Restart.TEMPORARY));

    assertThat(ServerRef.of(node.system(), "first").pid()).isEqualTo(worker.pid());
    assertThat(supervisor.child("a").orElseThrow().policy().restart()).isEqualTo(Restart.TEMPORARY);
  }

  @Test
  void each_start_uses_a_new_instance() {
    var made = new AtomicInteger();
    SupervisorRef supervisor = start(Supervisor.oneForOne());
    ServerRef<TestWorker.Message> first =
        supervisor.startChild("a", () -> new TestWorker("a" + made.incrementAndGet(), events));
    assertThat(events.next()).isEqualTo(new Began("a1", first.pid().orElseThrow()));

    first.cast(new TestWorker.Stop(BOOM));

    assertThat(events.next(2)).last().extracting(TestWorker.Event::id).isEqualTo("a2");
  }

  @Test
  void a_child_that_does_not_run_has_no_handle() {
    SupervisorRef supervisor = start(Supervisor.oneForOne(worker("taken")));

    assertThatThrownBy(() -> supervisor.startChild("taken", () -> Agent.of(() -> 0)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("expected a child to be started, got: AlreadyStarted");
    assertThatThrownBy(
            () ->
                supervisor.startChild(
                    "a", () -> new TestWorker("a", events, false, () -> Init.stop(BOOM))))
        .hasMessage("expected a child to be started, got: " + new ChildResult.Failed(BOOM));
    assertThatThrownBy(
            () ->
                supervisor.<Agent.Handle<Integer>>startChild(
                    "a",
                    () -> {
                      throw new IllegalArgumentException("no");
                    }))
        .hasMessageContaining("IllegalArgumentException: no");
    assertThat(supervisor.children()).extracting(ChildInfo::id).containsExactly("taken");
  }
}
