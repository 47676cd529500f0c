package io.roster.testkit.drill.intruder;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class CallersTest {

  private static final int CALLS = 10;

  private final List<String> progress = new CopyOnWriteArrayList<>();

  @Test
  void failures_before_the_first_reply_of_a_node_do_not_count() throws Exception {
    var calls = callWhileNodeBFails(call -> call <= 3);

    assertThat(calls.failed()).isZero();
    assertThat(calls.made()).isPositive();
    assertThat(progress).isEmpty();
  }

  @Test
  void later_failures_count_and_each_series_is_reported_once() throws Exception {
    var calls = callWhileNodeBFails(call -> call == 2 || call == 3 || call == 6);

    assertThat(calls.failed()).isEqualTo(3);
    assertThat(progress).hasSize(2).allMatch(line -> line.matches(".*node b.*no route.*"));
  }

  /** The calls to node b are numbered from 1. */
  private IntruderVerdict.Calls callWhileNodeBFails(IntPredicate fails)
      throws InterruptedException {
    var callsToB = new AtomicInteger();
    var enough = new CountDownLatch(CALLS);
    Callers.Echo echo =
        (node, number) -> {
          if (node.equals("b")) {
            enough.countDown();
            if (fails.test(callsToB.incrementAndGet())) {
              return CallResult.failed(new CallFailure.NotSent("no route"));
            }
          }
          return new CallResult.Replied<>(number);
        };
    try (var callers = Callers.start(echo, List.of("a", "b"), progress::add)) {
      enough.await();
      return callers.finish();
    }
  }
}
