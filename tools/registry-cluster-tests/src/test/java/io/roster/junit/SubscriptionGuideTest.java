package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.JobType;
import io.roster.worker.MissedTicks;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The service of {@code docs/workers/timers-and-jobs.md}, through a year with faults. */
@Timeout(600)
class SubscriptionGuideTest {

  // @start region=messages
  interface Payments {
    void charge(String idempotencyKey, Invoice invoice) throws Exception;
  }

  record Invoice(String customer, Instant due, long cents) {}

  record Totals(long paid, long unpaid) {}

  sealed interface Message {}

  record Subscribe(long cents, ZoneId zone, ReplyTo<Boolean> reply) implements Message {}

  record Bill(long cents) implements Message {}

  record Paid(long cents) implements Message {}

  record Unpaid(long cents, String reason) implements Message {}

  record Read(ReplyTo<Totals> reply) implements Message {}

  // @end

  // @start region=job
  static final JobType<Invoice, Message> CHARGE =
      JobType.of(
              "charge",
              Invoice.class,
              Message.class,
              (job, invoice) -> {
                job.provided(Payments.class).charge(job.key(), invoice);
                return new Paid(invoice.cents());
              },
              (invoice, reason) -> new Unpaid(invoice.cents(), reason))
          .withRunningMax(4)
          .withRetries(15, Duration.ofMinutes(1));

  // @end

  // @start region=customer
  record Customer(WorkerContext worker) implements Worker<Totals, Message> {

    static final WorkerType<Totals, Message, String> TYPE =
        WorkerType.perId("customer", Customer.class, Customer::new)
            .withView(Totals.class, totals -> totals);

    @Override
    public Totals initialState() {
      return new Totals(0, 0);
    }

    @Override
    public Next<Totals> handle(Message message, Totals totals) {
      switch (message) {
        case Subscribe(long cents, var zone, var reply) -> {
          worker.scheduleCron("bill", "0 9 1 * *", zone, MissedTicks.ALL, new Bill(cents));
          reply.reply(true);
        }
        case Bill(long cents) ->
            worker.startJob(
                CHARGE, new Invoice(worker.id(), worker.dueTime().orElseThrow(), cents));
        case Paid(long cents) -> totals = new Totals(totals.paid() + cents, totals.unpaid());
        case Unpaid(long cents, _) -> totals = new Totals(totals.paid(), totals.unpaid() + cents);
        case Read(var reply) -> reply.reply(totals);
      }
      return Next.proceed(totals);
    }
  }

  // @end

  // @start region=module
  static RosterModule billing(Payments payments) {
    return context -> context.worker(Customer.TYPE).job(CHARGE).provide(Payments.class, payments);
  }

  // @end

  static long revenue(String url) throws SQLException {
    String sql =
        "SELECT sum(CAST(state ->> 'paid' AS bigint)) FROM roster_states WHERE type = 'customer'";
    try (var connection = DriverManager.getConnection(url);
        var row = connection.createStatement().executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  /** Charges each key once, before it replies. */
  private static final class FakePayments implements Payments {
    final Map<String, Invoice> charges = new ConcurrentHashMap<>();
    final AtomicInteger open = new AtomicInteger();
    final AtomicInteger peak = new AtomicInteger();
    final AtomicInteger refusals = new AtomicInteger();
    final AtomicInteger repeats = new AtomicInteger();
    volatile CountDownLatch replies = new CountDownLatch(0);
    volatile boolean isDown;

    @Override
    public void charge(String key, Invoice invoice) throws IOException, InterruptedException {
      peak.accumulateAndGet(open.incrementAndGet(), Math::max);
      try {
        if (isDown) {
          refusals.incrementAndGet();
          throw new IOException("503 Service Unavailable");
        }
        if (charges.putIfAbsent(key, invoice) != null) {
          repeats.incrementAndGet();
        }
        replies.await();
      } finally {
        open.decrementAndGet();
      }
    }
  }

  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final int CUSTOMERS = Integer.getInteger("subscriptions.customers", 24);
  private static final FakePayments PAYMENTS = new FakePayments();
  static final RosterModule BILLING = billing(PAYMENTS);

  @Test
  @RosterCluster(nodes = 3, store = RosterCluster.SQLITE)
  void each_customer_is_charged_twelve_times_in_a_year_with_an_outage_and_a_killed_node(
      TestCluster cluster) throws SQLException {
    YearMonth start = YearMonth.now(cluster.clock()).plusMonths(1);
    advanceTo(cluster, start.atDay(15));
    for (int i = 0; i < CUSTOMERS; i++) {
      ZoneId zone = zoneOf(i);
      cluster
          .worker(Customer.TYPE, "c" + i)
          .<Boolean>call(reply -> new Subscribe(900, zone, reply), Scripted.TIMEOUT)
          .orElseThrow();
    }

    advanceTo(cluster, start.plusMonths(2).atDay(15));
    PAYMENTS.isDown = true;
    advanceTo(cluster, start.plusMonths(3).atDay(1));
    cluster.advance(Duration.ofMinutes(5));
    assertAllHavePaid(cluster, 2);
    PAYMENTS.isDown = false;

    advanceTo(cluster, start.plusMonths(6).atDay(15));
    PAYMENTS.replies = new CountDownLatch(1);
    advanceTo(cluster, start.plusMonths(7).atDay(1));
    assertAllHavePaid(cluster, 6);
    String job = cluster.node().fleet().workers("job.", 1).getFirst().name().value();
    cluster.kill(cluster.node().fleet().placeOf(job).orElseThrow().value());
    assertAllHavePaid(cluster, 6);
    PAYMENTS.replies.countDown();

    advanceTo(cluster, start.plusMonths(12).atDay(15));
    assertAllHavePaid(cluster, 12);
    assertThat(PAYMENTS.charges.values()).containsExactlyInAnyOrderElementsOf(invoicesAfter(start));
    assertThat(PAYMENTS.peak).hasValueBetween(4, 3 * 4);
    assertThat(PAYMENTS.refusals).hasValueGreaterThan(CUSTOMERS);
    assertThat(PAYMENTS.repeats).as("requests of the killed node").hasPositiveValue();
    assertThat(revenue(cluster.storeUrl())).isEqualTo(CUSTOMERS * 12L * 900);
  }

  private static ZoneId zoneOf(int customer) {
    return customer % 6 == 0 ? ZoneId.of("America/New_York") : BERLIN;
  }

  private static Instant nineOn(LocalDate day, ZoneId zone) {
    return day.atTime(9, 0).atZone(zone).toInstant();
  }

  private static void advanceTo(TestCluster cluster, LocalDate day) {
    cluster.advance(Duration.between(cluster.clock().instant(), nineOn(day, BERLIN)));
  }

  private static void assertAllHavePaid(TestCluster cluster, int months) {
    for (int i = 0; i < CUSTOMERS; i++) {
      assertThat(
              cluster
                  .worker(Customer.TYPE, "c" + i)
                  .call(Read::new, Scripted.TIMEOUT)
                  .orElseThrow())
          .isEqualTo(new Totals(months * 900L, 0));
    }
  }

  private static List<Invoice> invoicesAfter(YearMonth start) {
    var invoices = new ArrayList<Invoice>();
    for (int i = 0; i < CUSTOMERS; i++) {
      for (int month = 1; month <= 12; month++) {
        invoices.add(
            new Invoice("c" + i, nineOn(start.plusMonths(month).atDay(1), zoneOf(i)), 900));
      }
    }
    return invoices;
  }
}
