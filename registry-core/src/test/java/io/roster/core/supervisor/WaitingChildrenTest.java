package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.hook.WatchedNames;
import io.roster.core.internal.supervisor.ChildWaits;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.registry.UniqueRegistry;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What waiting children cost, and what wakes them. Only the test fires timers. */
@Timeout(60)
class WaitingChildrenTest {

  private static final int CHILDREN = 100;

  private final List<Runnable> ticks = new CopyOnWriteArrayList<>();

  @AutoClose
  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1))
          .timers(
              (delay, action) -> {
                if (delay.compareTo(Duration.ofSeconds(1)) <= 0) {
                  ticks.add(action);
                }
                return () -> ticks.remove(action);
              })
          .build();

  private final DynamicSupervisorRef supervisor = system.start(DynamicSupervisor.create());
  private final Pid holder = system.spawn(ProcessContext::receive);
  private final Refusing refusing = new Refusing();

  private final class Refusing implements NameRegistry, WatchedNames {
    final AtomicInteger refusals = new AtomicInteger();
    final AtomicInteger listeners = new AtomicInteger();
    volatile String refusedPrefix = "";
    volatile Optional<Pid> remoteHolder = Optional.empty();

    @Override
    public Registration register(ProcessName name, Pid pid) {
      if (!name.value().startsWith(refusedPrefix)) {
        return system.names().register(name, pid);
      }
      refusals.incrementAndGet();
      return new Registration.Refused(name, "no room");
    }

    @Override
    public boolean unregister(ProcessName name, Pid pid) {
      return system.names().unregister(name, pid);
    }

    @Override
    public Optional<Pid> whereis(ProcessName name) {
      return remoteHolder.or(() -> system.whereis(name));
    }

    @Override
    public Runnable onRelease(ProcessName name, Runnable listener) {
      listeners.incrementAndGet();
      return listeners::decrementAndGet;
    }
  }

  private static ProcessName name(int number) {
    return new ProcessName("room/" + number);
  }

  private void startChildren(NameRegistry registry) {
    for (int i = 0; i < CHILDREN; i++) {
      supervisor.startChild(
          ChildSpec.task("room", ProcessContext::receive)
              .withRestart(Restart.PERMANENT)
              .named(new Via(registry, name(i)))
              .standingBy());
    }
  }

  private void holdAll(NameRegistry registry) {
    for (int i = 0; i < CHILDREN; i++) {
      registry.register(name(i), holder);
    }
  }

  private void tick() {
    assertThat(ticks).as("one timer for all children").hasSize(1);
    ticks.removeFirst().run();
  }

  private void awaitRunning(int count) {
    LocalNode.eventually(count + " run", () -> supervisor.counts().active() == count);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void standby_children_have_no_timer_and_a_release_wakes_them(boolean isLocal) {
    NameRegistry registry = isLocal ? system.names() : UniqueRegistry.ofNames(system);
    holdAll(registry);
    startChildren(registry);
    assertThat(ticks).isEmpty();

    registry.unregister(name(7), holder);
    awaitRunning(1);
    system.exit(holder, ExitReason.killed());
    awaitRunning(CHILDREN);
  }

  @Test
  void a_standby_child_follows_a_name_that_is_given_away() {
    var keys = new UniqueRegistry<ProcessName, Boolean>(system);
    NameRegistry registry = keys.asNames(name -> name, true);
    holdAll(registry);
    startChildren(registry);
    Pid next = system.spawn(ProcessContext::receive);

    keys.giveAway(name(7), holder, next);
    system.exit(next, ExitReason.killed());

    awaitRunning(1);
  }

  @Test
  void few_refused_children_try_at_each_tick_and_all_follow_a_success() {
    startChildren(refusing);

    tick();
    LocalNode.eventually(
        "they wait again",
        () ->
            supervisor.children().stream()
                .allMatch(it -> it.status() == ChildInfo.Status.STANDING_BY));
    assertThat(refusing.refusals).hasValue(CHILDREN + ChildWaits.PROBES);

    refusing.refusedPrefix = "other";
    tick();
    awaitRunning(CHILDREN);
    assertThat(ticks).isEmpty();
  }

  @Test
  void children_that_stay_refused_do_not_keep_the_others_from_their_turn() {
    startChildren(refusing);
    refusing.refusedPrefix = "room/1"; // 11 names

    LocalNode.eventually(
        "the others run",
        () -> {
          ticks.forEach(Runnable::run);
          return supervisor.counts().active() == CHILDREN - 11;
        });
  }

  @Test
  void no_child_tries_without_the_quorum_and_all_try_at_its_return() {
    var hasQuorum = new AtomicBoolean();
    NodeCondition.of(system).requireQuorum(hasQuorum::get);
    startChildren(refusing);
    refusing.refusedPrefix = "other";

    tick();
    assertThat(supervisor.children()).allMatch(it -> it.status() == ChildInfo.Status.STANDING_BY);

    hasQuorum.set(true);
    tick();
    awaitRunning(CHILDREN);
  }

  @Test
  void a_supervisor_does_not_ask_for_a_name_that_it_sees_on_another_node() {
    refusing.remoteHolder = Optional.of(new Pid(new NodeId(new NodeName("b"), 1), 1));
    var child =
        ChildSpec.task("room", ProcessContext::receive)
            .named(new Via(refusing, name(0)))
            .standingBy();

    var rooms = system.start(Supervisor.of(RestartStrategy.ONE_FOR_ONE, List.of(child)));

    assertThat(rooms.pid()).isPresent();
    assertThat(refusing.refusals).hasValue(0);
    assertThat(refusing.listeners).hasValue(1);
  }

  @Test
  void the_waits_end_with_a_killed_supervisor() {
    refusing.refusedPrefix = "room/1";
    holdAll(refusing);
    startChildren(refusing);
    assertThat(refusing.listeners).hasValue(CHILDREN - 11);
    assertThat(ticks).hasSize(1);
    Runnable tick = ticks.getFirst(); // the kill of a running process sets a timer too

    system.exit(supervisor.pid().orElseThrow(), ExitReason.killed());

    LocalNode.eventually(
        "none is left", () -> refusing.listeners.get() == 0 && !ticks.contains(tick));
  }
}
