package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class SelfPingTest {

  private static final long QUICK = 30_000;
  private static final long OVERDUE = GossipOptions.lan().probeTimeout().toNanos() + 1;

  private final Context context = context();
  private final SelfPing echo = new SelfPing(context);

  @Test
  void a_delayed_ping_reports_its_full_delay() {
    long first = ask();
    ask();
    context.nowNanos += QUICK;

    assertThat(echo.received(first)).isGreaterThan(OVERDUE);
  }

  @Test
  void one_lost_ping_does_not_count_as_delay() {
    ask();
    long second = ask();
    long probed = context.nowNanos;
    context.nowNanos += QUICK;

    assertThat(echo.received(second)).isEqualTo(QUICK);
    assertThat(echo.canReceiveSince(probed)).isTrue();
    assertThat(echo.canReceiveSince(probed + 1)).isFalse();
  }

  @Test
  void repeated_loss_counts_as_delay() {
    ask();
    ask();
    long third = ask();
    context.nowNanos += QUICK;

    assertThat(echo.received(third)).isGreaterThan(2 * OVERDUE);
  }

  @Test
  void only_the_first_returned_ping_counts() {
    ask();
    long second = ask();
    long third = ask();

    assertThat(echo.received(second)).isPositive();
    assertThat(echo.received(third)).isZero();
  }

  @Test
  void pings_are_retried_until_one_returns() {
    ask();
    context.nowNanos += OVERDUE;
    echo.pingUntilReturned();
    long second = sequenceSent();
    context.nowNanos += QUICK;
    echo.received(second);
    context.nowNanos += OVERDUE;

    echo.pingUntilReturned();

    assertThat(context.drainEffects()).isEmpty();
  }

  @Test
  void retries_stop_if_no_ping_ever_returns() {
    int sent = 0;
    for (int tick = 0; tick < 1_000; tick++) {
      context.nowNanos += OVERDUE;
      echo.pingUntilReturned();
      sent += context.drainEffects().size();
    }

    assertThat(sent).isBetween(10, 30);
    assertThat(echo.canReceiveSince(context.nowNanos)).isTrue();
  }

  /** Pings after the previous ping is overdue. */
  private long ask() {
    context.nowNanos += OVERDUE;
    echo.ping();
    return sequenceSent();
  }

  private long sequenceSent() {
    return ((GossipEffect.Echo) context.drainEffects().getFirst()).sequence();
  }

  private static Context context() {
    var random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);
    var self = OneMachine.SELF.id();
    return new Context(
        self,
        GossipOptions.lan(),
        new MemberTable(self.name(), MemberTable.Base.EMPTY, random),
        random);
  }
}
