package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.CallException;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/workers/workers.md}. */
@RosterCluster(modules = {WorkersGuideTest.Wallet.class, WorkersGuideTest.Tab.class})
class WorkersGuideTest {

  record Change(BigDecimal amount, ReplyTo<BigDecimal> reply) {}

  static class Wallet implements Worker<BigDecimal, Change> {
    static final WorkerType<BigDecimal, Change, String> TYPE =
        WorkerType.perId("wallet", Wallet.class, worker -> new Wallet());

    @Override
    public BigDecimal initialState() {
      return new BigDecimal("10.00");
    }

    @Override
    public Next<BigDecimal> handle(Change change, BigDecimal balance) {
      BigDecimal next = balance.add(change.amount());
      if (next.signum() < 0) {
        throw new IllegalStateException("the balance is only " + balance);
      }
      change.reply().reply(next);
      return Next.proceed(next);
    }
  }

  /** A guest's open orders. The kitchen drops an order that is still unpaid after a minute. */
  static class Tab implements Worker<List<String>, Tab.Message> {
    static final WorkerType<List<String>, Message, String> TYPE =
        WorkerType.perId("tab", Tab.class, Tab::new);

    sealed interface Message {}

    record Order(String dish) implements Message {}

    record Pay(String dish, BigDecimal price, ReplyTo<BigDecimal> reply) implements Message {}

    record Expire(String dish) implements Message {}

    record Read(ReplyTo<List<String>> reply) implements Message {}

    private final WorkerContext worker;

    Tab(WorkerContext worker) {
      this.worker = worker;
    }

    @Override
    public List<String> initialState() {
      return new ArrayList<>();
    }

    /** Timers end with the process, so each start creates them from the state. */
    @Override
    public void onStart(WorkerContext context, List<String> orders) {
      orders.forEach(this::expireLater);
    }

    @Override
    public Next<List<String>> handle(Message message, List<String> orders) {
      switch (message) {
        case Order(var dish) -> {
          orders.add(dish);
          expireLater(dish);
        }
        case Pay(var dish, var price, var reply) -> {
          orders.remove(dish);
          var wallet = worker.worker(Wallet.TYPE, worker.id());
          BigDecimal balance = wallet.call(to -> new Change(price.negate(), to));
          reply.reply(balance);
        }
        case Expire(var dish) -> orders.remove(dish);
        case Read(var reply) -> reply.reply(orders);
      }
      return Next.proceed(orders);
    }

    private void expireLater(String dish) {
      worker.sendAfter(Duration.ofMinutes(1), new Expire(dish));
    }
  }

  @Test
  void an_order_expires_although_its_node_has_crashed(TestCluster cluster) {
    var tab = cluster.worker(Tab.TYPE, "ada");
    tab.cast(new Tab.Order("soup"));
    assertThat(tab.call(Tab.Read::new)).containsExactly("soup");

    cluster.kill(cluster.nodeOf(Tab.TYPE, "ada"));
    assertThat(tab.call(Tab.Read::new)).containsExactly("soup");
    cluster.advance(Duration.ofMinutes(1));

    assertThat(tab.call(Tab.Read::new)).isEmpty();
  }

  @Test
  void a_payment_that_fails_leaves_the_order_open(TestCluster cluster) {
    var tab = cluster.worker(Tab.TYPE, "ada");
    tab.cast(new Tab.Order("lobster"));
    var price = new BigDecimal("40.00");

    assertThatThrownBy(() -> tab.<BigDecimal>call(reply -> new Tab.Pay("lobster", price, reply)))
        .isInstanceOf(CallException.class)
        .hasMessageContaining("the balance is only 10.00");

    assertThat(tab.call(Tab.Read::new)).containsExactly("lobster");
  }

  @Test
  void a_payment_closes_the_order(TestCluster cluster) {
    var tab = cluster.worker(Tab.TYPE, "ada");
    tab.cast(new Tab.Order("soup"));

    BigDecimal balance = tab.call(reply -> new Tab.Pay("soup", new BigDecimal("4.50"), reply));

    assertThat(balance).isEqualTo(new BigDecimal("5.50"));
    assertThat(tab.call(Tab.Read::new)).isEmpty();
  }
}
