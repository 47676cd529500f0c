package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.node.fleet.internal.protocol.CallCycle.Hop;
import io.roster.node.fleet.internal.protocol.CallCycle.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

final class CallCycleTest {

  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);

  @Test
  void every_probe_of_a_cycle_refuses_the_same_queued_call() {
    for (int size = 2; size <= 5; size++) {
      int workers = size;
      for (int bits = 1; bits < 1 << size; bits++) {
        int queued = bits;
        var refused = new HashSet<Optional<Integer>>();
        for (int first = 0; first < size; first++) {
          refused.add(chase(first, it -> (it + 1) % workers, it -> (queued >> it & 1) == 1));
        }

        assertThat(refused).containsExactly(Optional.of(Integer.numberOfTrailingZeros(queued)));
      }
    }
  }

  @Test
  void a_call_that_only_waits_for_a_cycle_is_not_refused() {
    // 0 -> 1 -> 2 -> 1
    assertThat(chase(0, it -> it == 2 ? 1 : it + 1, it -> it != 1)).contains(2);
  }

  @Test
  void a_probe_ends_on_an_endless_chain() {
    assertThat(chase(0, it -> it + 1, _ -> true)).isEmpty();
  }

  /** Follows a probe of the worker {@code first}, and returns the caller that is refused. */
  private static Optional<Integer> chase(int first, IntUnaryOperator calls, IntPredicate isQueued) {
    List<Hop> hops = List.of(new Hop(name(first), call(first), false));
    for (int caller = first; ; caller = calls.applyAsInt(caller)) {
      int receiver = calls.applyAsInt(caller);
      switch (CallCycle.next(hops, isQueued.test(caller), name(receiver), call(receiver))) {
        case Step.Forward(List<Hop> more) -> hops = more;
        case Step.Refuse _ -> {
          return Optional.of(caller);
        }
        case Step.Drop() -> {
          return Optional.empty();
        }
      }
    }
  }

  private static ProcessName name(int worker) {
    return new ProcessName("w" + worker);
  }

  private static Ref call(int worker) {
    return new Ref(NODE, worker + 1L);
  }
}
