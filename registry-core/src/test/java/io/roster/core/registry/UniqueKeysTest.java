package io.roster.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.registry.UniqueRegistry.Claim;
import io.roster.core.registry.UniqueRegistry.Entry;
import io.roster.core.server.Agent;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Key equality and queries with unique keys. */
@Timeout(60)
class UniqueKeysTest {

  /** Similar but unequal keys. */
  private static final List<Object> ALIKE =
      List.of(1, 1.0, 1L, "1", "_", List.of("_"), Map.of("b", "b"), Map.of("a", "a", "b", "b"));

  @RegisterExtension final LocalNode node = new LocalNode();

  private final UniqueRegistry<Object, Object> registry = new UniqueRegistry<>(node.system());

  private ProcessSystem system() {
    return node.system();
  }

  @Test
  void keys_are_compared_by_equals() {
    Pid pid = node.forever();
    assertThat(registry.size()).isZero();
    for (Object key : ALIKE) {
      assertThat(registry.register(key, pid, "of " + key)).isEqualTo(new Claim.Held());
    }
    assertThat(registry.size()).isEqualTo(ALIKE.size());
    assertThat(registry.keys(pid)).containsExactlyInAnyOrderElementsOf(ALIKE);

    for (int i = 0; i < ALIKE.size(); i++) {
      Object key = ALIKE.get(i);
      assertThat(registry.lookup(key)).contains(new Entry<>(pid, "of " + key));
      assertThat(registry.unregister(key, pid)).isTrue();
      assertThat(registry.unregister(key, pid)).isFalse();
      assertThat(registry.lookup(key)).isEmpty();
      assertThat(registry.size()).isEqualTo(ALIKE.size() - i - 1);
    }
  }

  @Test
  void conditional_unregister_checks_the_value() {
    Pid pid = node.forever();
    registry.register("k", pid, 7);

    assertThat(registry.unregister("k", pid, value -> value.equals(8))).isFalse();
    assertThat(registry.lookup("k")).contains(new Entry<>(pid, 7));
    assertThat(registry.unregister("k", node.forever(), _ -> true)).isFalse();
    assertThat(registry.unregister("k", pid, value -> value.equals(7))).isTrue();
    assertThat(registry.lookup("k")).isEmpty();
    assertThat(registry.keys(pid)).isEmpty();
  }

  @Test
  void select_filters_by_key_value_and_pid() {
    Pid one = node.forever();
    Pid other = node.forever();
    assertThat(registry.select((_, _) -> true)).isEmpty();
    registry.register("a", one, 1);
    registry.register("b", one, "two");
    registry.register("c", other, 3);

    assertThat(registry.select((_, _) -> true)).hasSize(3);
    assertThat(registry.select((key, _) -> key.equals("a"))).containsExactly(match("a", one, 1));
    assertThat(registry.select((_, value) -> value instanceof Integer n && n > 1))
        .containsExactly(match("c", other, 3));
    assertThat(registry.select((_, _) -> true).stream().filter(it -> it.pid().equals(one)))
        .containsExactlyInAnyOrder(match("a", one, 1), match("b", one, "two"));
  }

  private static Match<Object, Object> match(Object key, Pid pid, Object value) {
    return new Match<>(key, pid, value);
  }

  @Test
  void update_value_does_not_run_for_a_process_without_the_key() {
    Pid holder = node.forever();
    registry.register("held", holder, 1);

    for (Object key : List.of("held", "free")) {
      assertThat(
              registry.updateValue(
                  key,
                  node.forever(),
                  _ -> {
                    throw new AssertionError("it ran");
                  }))
          .isEmpty();
    }
    assertThat(registry.lookup("held")).contains(new Entry<>(holder, 1));
  }

  @Test
  void update_value_does_not_block_other_keys() {
    Pid pid = node.forever();
    registry.register("Aa", pid, 1);
    assertThat("BB").as("a key that lies beside the other").hasSameHashCodeAs("Aa");
    var claimed = new Probe<Claim>();

    registry.updateValue(
        "Aa",
        pid,
        value -> {
          system().spawn(_ -> claimed.put(registry.register("BB", pid, 2)));
          return List.of(value, claimed.next());
        });

    assertThat(registry.lookup("Aa")).contains(new Entry<>(pid, List.of(1, new Claim.Held())));
  }

  @Test
  void a_refused_key_is_not_listed_for_the_process() {
    Pid holder = node.forever();
    Pid late = node.forever();
    registry.register("k", holder, 1);

    assertThat(registry.register("k", late, 2)).isEqualTo(new Claim.AlreadyRegistered(holder));

    assertThat(registry.keys(late)).isEmpty();
    assertThat(registry.keys(holder)).containsExactly("k");
    assertThat(registry.size()).isOne();
  }

  @Test
  void a_key_can_be_claimed_as_soon_as_its_holder_is_dead() {
    Pid holder = node.forever();
    Pid next = node.forever();
    registry.register("k", holder, 1);
    // Runs during the holder's exit, before its keys are removed.
    system().onExit(holder, (_, _) -> registry.register("k", next, 2));

    system().exit(holder, ExitReason.killed());

    assertThat(registry.lookup("k")).contains(new Entry<>(next, 2));
  }

  @Test
  void a_server_started_under_a_key_is_reachable_by_that_key() {
    var via =
        new Via(registry.asNames(name -> List.of("room", name), "open"), new ProcessName("7"));
    var options = StartOptions.named(via);
    Pid pid = system().start(Agent.of(() -> 0), options).ref().pid().orElseThrow();

    Agent.Handle<Integer> agent = Agent.Handle.of(system(), via);
    int one = agent.update(value -> value + 1, LocalNode.DEADLINE).orElseThrow();

    assertThat(one).isOne();
    assertThat(registry.lookup(List.of("room", new ProcessName("7"))))
        .contains(new Entry<>(pid, "open"));
    assertThat(system().tryStart(Agent.of(() -> 0), options))
        .isEqualTo(new StartResult.AlreadyStarted<>(pid));
  }
}
