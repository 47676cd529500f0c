package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class AgentTest {

  private static final Duration LONG = LocalNode.DEADLINE;

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessSystem system() {
    return node.system();
  }

  private static Map<String, String> with(Map<String, String> map, String key, String value) {
    var changed = new HashMap<>(map);
    changed.put(key, value);
    return changed;
  }

  /** The value of {@code key}, and the map without it. */
  private static Agent.Step<String, Map<String, String>> pop(Map<String, String> map, String key) {
    var rest = new HashMap<>(map);
    return new Agent.Step<>(String.valueOf(rest.remove(key)), rest);
  }

  @Test
  void an_agent_linked_to_its_starter_is_read_changed_and_stopped() {
    node.inProcess(
        self -> {
          Agent.Handle<Map<String, String>> agent =
              system().start(Agent.of(Map::of), StartOptions.DEFAULT.withLink());
          Pid pid = agent.ref().pid().orElseThrow();

          assertThat(system().info(self.pid()).orElseThrow().links()).containsExactly(pid);
          assertThat(system().info(pid).orElseThrow().label())
              .isEqualTo("agent lambda in AgentTest");
          agent.update(map -> with(map, "hello", "world"), LONG).orElseThrow();
          assertThat(agent.get(map -> map.getOrDefault("hello", ""), LONG).orElseThrow())
              .isEqualTo("world");
          assertThat(agent.getAndUpdate(map -> pop(map, "hello"), LONG).orElseThrow())
              .isEqualTo("world");
          assertThat(agent.get(map -> map, LONG).orElseThrow()).isEmpty();
          assertThat(agent.stop(LONG)).contains(ExitReason.normal());
          assertThat(system().isAlive(pid)).isFalse();
        });
  }

  @Test
  void a_named_agent_is_reachable_by_name_and_releases_it_when_it_stops() {
    system().start(Agent.of(Map::of), StartOptions.named("settings"));
    Agent.Handle<Map<String, String>> agent = Agent.Handle.of(system(), "settings");

    agent.cast(map -> with(map, "hello", "world"));

    assertThat(agent.getAndUpdate(map -> pop(map, "hello"), LONG).orElseThrow()).isEqualTo("world");
    assertThat(agent.stop(LONG)).contains(ExitReason.normal());
    assertThat(system().whereis(new ProcessName("settings"))).isEmpty();
  }

  @Test
  @SuppressWarnings("NullAway") // it takes the result of a lambda for non-null
  void get_may_return_null_without_changing_the_value() {
    Agent.Handle<Map<String, String>> agent =
        system().start(Agent.of(() -> Map.of("hello", "world")));

    CallResult<@Nullable String> missing =
        agent.<@Nullable String>get(map -> map.get("missing"), LONG);

    assertThat(missing.orElseThrow()).isNull();
    assertThat(agent.get(Map::size, LONG).orElseThrow()).isOne();
  }

  @Test
  @SuppressWarnings("NullAway") // it takes the result of a lambda for non-null
  void an_agent_may_keep_null() {
    Agent.Handle<@Nullable String> agent = system().start(Agent.<@Nullable String>of(() -> null));
    Pid pid = agent.ref().pid().orElseThrow();

    assertThat(agent.get(value -> value == null, LONG).orElseThrow()).isTrue();
    assertThat(system().state(pid, LONG).map(Object::toString)).contains("null");
    agent.cast(_ -> "here");

    assertThat(agent.update(value -> value + " again", LONG).orElseThrow()).isEqualTo("here again");
    assertThat(system().state(pid, LONG)).contains("here again");
  }
}
