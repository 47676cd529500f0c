package io.roster.node.fleet.internal.memory;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.node.fleet.internal.memory.MemoryPartitions.Request;
import io.roster.proto.memory.wire.MemoryOutcome;
import io.roster.proto.memory.wire.MemoryOutcome.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Makes {@link MemoryPartitions#call} from single requests.
 *
 * @param isClosed whether outcomes may no longer arrive
 */
public record PartitionCalls(
    BiConsumer<Request, Consumer<MemoryOutcome>> submit, BooleanSupplier isClosed) {

  private static final long CALL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  static MemoryOutcome failure(Result result, String reason) {
    return MemoryOutcome.newBuilder().setResult(result).setDetail(reason).build();
  }

  /**
   * Repeats the requests that fail while others succeed. A busy cluster would rarely answer for all
   * partitions in one attempt.
   */
  public List<MemoryOutcome> call(List<Request> requests, BooleanSupplier mayRepeat) {
    long startNanos = System.nanoTime();
    var outcomes = new ArrayList<>(attempt(requests));
    while (true) {
      List<Integer> failed =
          IntStream.range(0, requests.size())
              .filter(i -> Census.hasFailed(outcomes.get(i)))
              .boxed()
              .toList();
      if (failed.isEmpty()
          || failed.size() == requests.size()
          || System.nanoTime() - startNanos > CALL_NANOS) {
        return outcomes;
      }
      Uninterruptibles.sleepUninterruptibly(RETRY_DELAY);
      if (!mayRepeat.getAsBoolean() || isClosed.getAsBoolean()) {
        return outcomes;
      }
      Iterator<MemoryOutcome> next = attempt(Lists.transform(failed, requests::get)).iterator();
      for (int index : failed) {
        MemoryOutcome outcome = next.next();
        if (outcome.getResult() != Result.UNAVAILABLE) { // an earlier attempt may have run
          outcomes.set(index, outcome);
        }
      }
    }
  }

  private List<MemoryOutcome> attempt(List<Request> requests) {
    var outcomes = new AtomicReferenceArray<MemoryOutcome>(requests.size());
    var open = new CountDownLatch(requests.size());
    MemoryOutcome late = failure(Result.UNKNOWN, "a Hazelcast partition does not reply");
    for (int i = 0; i < requests.size(); i++) {
      int index = i;
      outcomes.set(index, late);
      submit.accept(
          requests.get(index),
          outcome -> {
            outcomes.set(index, outcome);
            open.countDown();
          });
    }
    if (!isClosed.getAsBoolean()) {
      var _ = Uninterruptibles.awaitUninterruptibly(open, CALL_NANOS, TimeUnit.NANOSECONDS);
    }
    return IntStream.range(0, requests.size()).mapToObj(outcomes::get).toList();
  }
}
