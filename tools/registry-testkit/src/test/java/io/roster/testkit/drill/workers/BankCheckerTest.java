package io.roster.testkit.drill.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.testkit.bank.AccountBook;
import io.roster.testkit.bank.TransferResults;
import io.roster.testkit.drill.workers.BankVerdict.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each test changes a passing history, in which account 0 has paid account 1 twice. */
class BankCheckerTest {
  private static final String CLIENT = "client1";
  private static final CallResult<Long> REFUSED =
      CallResult.failed(new CallFailure.NotSent("full"));
  private static final CallResult<Long> UNKNOWN =
      CallResult.failed(new CallFailure.Unknown("late"));

  private final List<String> problems = new ArrayList<>();
  private TransferResults results = TransferResults.none(CLIENT, 0).with(1, replied(1));
  private AccountBook payer =
      AccountBook.NEW.withDebit(CLIENT, 1).paid(1, 5).withTick(1).paid(1, 5);
  private AccountBook payee = AccountBook.NEW.credited(0, 1, 5).credited(0, 2, 5);
  private long ticksDue = 1;

  @Test
  void a_correct_history_passes() {
    assertThat(check().toJson().toString())
        .startsWith(
            """
            {"ok":true,"transfers":1,"moneyBefore":200000,"moneyAfter":200000,"appliedTwice":0,\
            "neverApplied":0,"timersMissed":0,"timersTwice":0,"unknown":0,"faults":3,\
            """);
  }

  @Test
  void a_transfer_that_is_applied_twice_fails_although_the_money_adds_up() {
    payer = payer.withDebit(CLIENT, 1).paid(1, 5);
    payee = payee.credited(0, 3, 5);

    assertOnly(Violation.APPLIED_TWICE);
  }

  @Test
  void a_credit_that_is_applied_twice_fails() {
    payee = payee.credited(0, 2, 5);

    assertOnly(Violation.APPLIED_TWICE);
  }

  @Test
  void an_acknowledged_transfer_without_a_debit_fails() {
    results = results.with(2, replied(2));

    assertOnly(Violation.NEVER_APPLIED);
  }

  @Test
  void a_debit_without_its_credit_fails() {
    payee = AccountBook.NEW.credited(0, 1, 5);

    assertOnly(Violation.NEVER_APPLIED);
  }

  @Test
  void a_credit_without_its_debit_fails() {
    payee = payee.credited(0, 3, 5);

    assertOnly(Violation.UNEXPLAINED);
  }

  @Test
  void a_debit_that_no_client_asked_for_fails() {
    payer = payer.withDebit(CLIENT, 2);

    assertOnly(Violation.UNEXPLAINED);
  }

  @Test
  void a_refused_transfer_fails_only_if_it_was_applied() {
    results = results.with(2, REFUSED).with(3, REFUSED);
    payer = payer.withDebit(CLIENT, 3);

    assertOnly(Violation.REFUSED_BUT_APPLIED);
  }

  @Test
  void an_unknown_transfer_may_be_applied_once_or_not_at_all() {
    results = results.with(2, UNKNOWN).with(3, UNKNOWN);
    payer = payer.withDebit(CLIENT, 3);

    assertThat(check().complaints()).isEmpty();
    assertThat(check().unknown()).isEqualTo(2);
  }

  @Test
  void an_unknown_transfer_that_is_applied_twice_fails() {
    results = results.with(2, UNKNOWN);
    payer = payer.withDebit(CLIENT, 2).withDebit(CLIENT, 2);

    assertOnly(Violation.APPLIED_TWICE);
  }

  @Test
  void the_reply_of_another_transfer_fails() {
    results = results.with(2, replied(1));
    payer = payer.withDebit(CLIENT, 2);

    assertOnly(Violation.WRONG_REPLIES);
  }

  @Test
  void credits_of_one_pair_in_the_wrong_order_fail() {
    payee = AccountBook.NEW.credited(0, 2, 5).credited(0, 1, 5);

    assertOnly(Violation.OUT_OF_ORDER);
  }

  @Test
  void a_skipped_tick_fails() {
    payer = payer.withTick(3);

    assertOnly(Violation.TIMERS_MISSED);
  }

  @Test
  void a_timer_that_has_stopped_early_fails() {
    ticksDue = 2;

    assertOnly(Violation.TIMERS_MISSED);
  }

  @Test
  void a_tick_that_is_handled_twice_fails() {
    payer = payer.withTick(1);

    assertOnly(Violation.TIMERS_TWICE);
  }

  @Test
  void a_credit_of_the_wrong_amount_fails() {
    payee = AccountBook.NEW.credited(0, 1, 5).credited(0, 2, 6);

    assertThat(check().complaints()).containsExactly("the money has changed from 200000 to 200001");
  }

  @Test
  void a_drill_without_progress_fails() {
    results = TransferResults.none(CLIENT, 0).with(1, UNKNOWN);
    problems.add("not recovered");

    assertThat(check().complaints())
        .containsExactly("not recovered", "no transfer was acknowledged");
  }

  private void assertOnly(Violation violation) {
    assertThat(check().violations()).isEqualTo(Map.of(violation, 1L));
    assertThat(check().isPass()).isFalse();
  }

  private BankVerdict check() {
    return BankChecker.check(
        new BankHistory(
            200_000, List.of(results), List.of(payer, payee), Map.of(0, ticksDue), 3, problems));
  }

  private static CallResult<Long> replied(long number) {
    return new CallResult.Replied<>(number);
  }
}
