package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a call gets whose key was used for another request. */
class ReusedKeysTest {

  record Order(Object contents, ReplyTo<Integer> reply) {}

  /** Replies with the number of orders. */
  static final class Shop implements Worker<Integer, Order> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Order order, Integer count) {
      if (order.contents() instanceof ArrayList<?> mutable) {
        mutable.clear();
      }
      order.reply().reply(count + 1);
      return Next.proceed(count + 1);
    }
  }

  private static final WorkerType<Integer, Order, String> SHOP =
      WorkerType.perId("shop", Shop.class, _ -> new Shop()).withExactlyOnce();

  private static CallResult<Integer> order(TestCluster cluster, String key, Object contents) {
    return cluster
        .worker(SHOP, "1")
        .withKey(key)
        .call(reply -> new Order(contents, reply), TIMEOUT);
  }

  record Unregistered(String text) {}

  @Test
  void a_key_is_refused_for_a_request_that_has_no_hash() {
    try (var cluster = TestCluster.start(1, SHOP)) {
      assertThat(order(cluster, "used", "tea").orElseThrow()).isEqualTo(1);

      for (String key : List.of("used", "new")) {
        CallFailure failure = failureOf(order(cluster, key, new Unregistered("jam")));
        assertThat(failure.certainlyNotRun()).isTrue();
        assertThat(failure).asString().contains("can be encoded");
      }
    }
  }

  @Test
  void a_key_refuses_another_request_and_answers_an_equal_one() {
    record Requests(Object first, Object equal, Object other) {}
    var all =
        List.of(
            new Requests(new ArrayList<>(List.of(1, 2)), List.of(1, 2), List.of(2, 1)),
            new Requests(ImmutableSet.of(1, 2), ImmutableSet.of(2, 1), Set.of(1, 3)),
            new Requests(
                ImmutableMap.of(1, 2, 3, 4), ImmutableMap.of(3, 4, 1, 2), Map.of(1, 4, 3, 2)));
    try (var cluster = TestCluster.start(2, RosterCluster.DATABASE, SHOP)) {
      int count = 0;
      for (Requests requests : all) {
        String key = "k" + ++count;
        assertThat(order(cluster, key, requests.first()).orElseThrow()).isEqualTo(count);
        cluster.restartAll();

        assertThat(failureOf(order(cluster, key, requests.other())))
            .isInstanceOf(CallFailure.NotSent.class)
            .asString()
            .contains("another request");
        assertThat(order(cluster, key, requests.equal()).orElseThrow()).isEqualTo(count);
      }
    }
  }
}
