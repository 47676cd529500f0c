package io.roster.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.support.LocalNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Key equality and queries with duplicate keys. */
@Timeout(60)
@ParameterizedClass(name = "{0} partitions by pid")
@ValueSource(ints = {1, 4})
class DuplicateKeysTest {

  /** Similar but unequal keys. */
  private static final List<Object> ALIKE =
      List.of(1, 1.0, 1L, "1", "_", List.of("_"), Map.of("b", "b"), Map.of("a", "a", "b", "b"));

  @RegisterExtension final LocalNode node = new LocalNode();

  private final DuplicateRegistry<Object, Object> registry;

  DuplicateKeysTest(int partitions) {
    registry = DuplicateRegistry.partitionedByPid(node.system(), partitions);
  }

  private static Match<Object, Object> match(Object key, Pid pid, Object value) {
    return new Match<>(key, pid, value);
  }

  @Test
  void keys_are_compared_by_equals() {
    Pid pid = node.forever();
    assertThat(registry.size()).isZero();
    for (Object key : ALIKE) {
      assertThat(registry.register(key, pid, 1)).isTrue();
      assertThat(registry.register(key, pid, 2)).isTrue();
    }
    assertThat(registry.keys(pid)).containsExactlyInAnyOrderElementsOf(ALIKE);

    for (int i = 0; i < ALIKE.size(); i++) {
      Object key = ALIKE.get(i);
      assertThat(registry.lookup(key)).containsExactly(match(key, pid, 1), match(key, pid, 2));
      assertThat(registry.unregister(key, pid)).isTrue();
      assertThat(registry.unregister(key, pid)).isFalse();
      assertThat(registry.lookup(key)).isEmpty();
      assertThat(registry.size()).isEqualTo(2L * (ALIKE.size() - i - 1));
    }
  }

  @Test
  void select_filters_by_key_value_and_pid() {
    Pid one = node.forever();
    Pid other = node.forever();
    assertThat(registry.select((_, _) -> true)).isEmpty();
    registry.register("a", one, 1);
    registry.register("a", one, "two");
    registry.register("a", other, 3);
    registry.register("b", other, 3);

    assertThat(registry.select((_, _) -> true)).hasSize(4);
    assertThat(registry.select((key, value) -> key.equals("a") && value.equals(3)))
        .containsExactly(match("a", other, 3));
    assertThat(registry.select((_, value) -> value instanceof Integer n && n > 1))
        .containsExactlyInAnyOrder(match("a", other, 3), match("b", other, 3));
    assertThat(registry.lookup("a").stream().filter(it -> it.pid().equals(one)))
        .containsExactly(match("a", one, 1), match("a", one, "two"));
  }

  @Test
  void dispatch_runs_on_the_calling_thread() {
    Pid pid = node.forever();
    var seen = new ArrayList<Object>();
    registry.dispatch("free", seen::add);
    assertThat(seen).isEmpty();
    registry.register("t", pid, 1);
    registry.register("t", pid, 2);
    registry.register("other", pid, 3);

    registry.dispatch("t", entry -> seen.add(List.of(entry, Thread.currentThread())));

    Thread own = Thread.currentThread();
    assertThat(seen)
        .containsExactly(List.of(match("t", pid, 1), own), List.of(match("t", pid, 2), own));
  }
}
