package io.roster.core.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A queue with random arrivals and handler times, in simulated time. */
class LateCallsTest {
  private static final long MILLI = 1_000_000;
  private static final int HANDLER_TIMES = 20_000;

  @ParameterizedTest(name = "{0} times the capacity, handler {1} ms, timeout {2} ms")
  @CsvSource({
    "1.2, 10, 1000",
    "2, 10, 1000",
    "10, 10, 1000",
    "2, 1, 5000",
    "10, 1, 5000",
    "2, 20, 200",
    "10, 20, 200",
    "2, 500, 5000",
    "10, 500, 5000",
    "10, 300, 1000"
  })
  void an_overloaded_server_spends_its_time_on_replies_that_arrive_in_time(
      double load, long handlerMillis, long timeoutMillis) {
    var random = new Random(1);
    long handler = handlerMillis * MILLI;
    var deadlines = new ArrayDeque<Long>();
    var late = new LateCalls();
    long arrival = 0;
    int inTime = 0;

    for (long now = 0; now < HANDLER_TIMES * handler; ) {
      for (; arrival <= now; arrival += (long) (random.nextExponential() * handler / load)) {
        if (late.admits(timeoutMillis * MILLI, deadlines.size())) {
          deadlines.add(arrival + timeoutMillis * MILLI);
        }
      }
      Long deadline = deadlines.poll();
      if (deadline == null) {
        late = new LateCalls();
        now = arrival;
      } else if (deadline <= now || !late.mayRun(deadline - now, deadlines.size())) {
        late.onMissed();
      } else {
        long nanos = random.nextLong(handler / 2, handler * 3 / 2);
        now += nanos;
        late.onHandled(true, nanos);
        inTime += now + 5 * MILLI <= deadline ? 1 : 0;
      }
    }

    assertThat((double) inTime / HANDLER_TIMES).isGreaterThan(0.9);
  }
}
