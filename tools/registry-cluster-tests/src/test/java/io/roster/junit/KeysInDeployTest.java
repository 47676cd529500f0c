package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.math.BigDecimal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Idempotency keys while one version of a message has a component that the other lacks. */
class KeysInDeployTest {

  record Pay(long cents, ReplyTo<Long> reply) {}

  record PayWithTip(long cents, ReplyTo<Long> reply, BigDecimal tip) {}

  record OldTill() implements Worker<Long, Pay> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Pay pay, Long count) {
      pay.reply().reply(count + 1);
      return Next.proceed(count + 1);
    }
  }

  record NewTill() implements Worker<Long, PayWithTip> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(PayWithTip pay, Long count) {
      pay.reply().reply(count + 1);
      return Next.proceed(count + 1);
    }
  }

  private static final WorkerType<Long, Pay, String> OLD =
      WorkerType.perId("till", OldTill.class, _ -> new OldTill()).withExactlyOnce();
  private static final WorkerType<Long, PayWithTip, String> NEW =
      WorkerType.perId("till", NewTill.class, _ -> new NewTill()).withExactlyOnce();

  private volatile WorkerType<?, ?, ?> code = OLD;
  private final RosterModule module = context -> context.worker(code);

  @AutoClose
  private final TestCluster cluster = TestCluster.start(1, RosterCluster.DATABASE, module);

  private final String oldNode = cluster.node().id().name().value();

  private String addNewNode() {
    code = NEW;
    return cluster.addNode().id().name().value();
  }

  private CallResult<Long> pay(String node, String id, int tip) {
    return cluster
        .node(node)
        .worker(NEW, id)
        .withKey("k")
        .call(reply -> new PayWithTip(5, reply, BigDecimal.valueOf(tip)), TIMEOUT);
  }

  @Test
  void new_code_can_repeat_the_call_of_old_code() {
    var _ = cluster.worker(OLD, "1").withKey("k").<Long>call(reply -> new Pay(5, reply));
    String node = addNewNode();
    cluster.leave(oldNode);

    assertThat(pay(node, "1", 0).orElseThrow()).isEqualTo(1);
    assertThat(failureOf(pay(node, "1", 2))).asString().contains("another request");
  }

  @Test
  void a_component_counts_although_the_code_of_the_worker_lacks_it() {
    String node = addNewNode();
    cluster.settle();
    String id = idOnOldNode(node);

    assertThat(pay(node, id, 2).orElseThrow()).isEqualTo(2);
    assertThat(failureOf(pay(node, id, 3))).asString().contains("another request");
    cluster.leave(oldNode);
    assertThat(pay(node, id, 2).orElseThrow()).isEqualTo(2);
    assertThat(failureOf(pay(node, id, 0))).asString().contains("another request");
  }

  /** Its worker has had one call. */
  private String idOnOldNode(String caller) {
    for (int i = 0; i < 100; i++) {
      String id = "id" + i;
      var till = cluster.node(caller).worker(NEW, id);
      var _ = till.<Long>call(reply -> new PayWithTip(1, reply, BigDecimal.ZERO));
      if (cluster.nodeOf(NEW, id).equals(oldNode)) {
        return id;
      }
    }
    throw new AssertionError("expected a worker on " + oldNode + ", got none");
  }
}
