package io.roster.testkit.drill.workers;

import com.google.common.collect.Iterables;
import io.roster.testkit.bank.AccountBook;
import io.roster.testkit.bank.TransferResults;
import io.roster.testkit.drill.workers.BankVerdict.Violation;
import io.roster.testkit.journal.Entries;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks the history of a bank drill. A pure function. */
final class BankChecker {
  private static final int EXAMPLES_MAX = 5;

  private final BankHistory history;
  private final List<AccountBook> books;
  private final Map<Violation, Long> counts = new EnumMap<>(Violation.class);
  private final Map<Violation, List<String>> examples = new EnumMap<>(Violation.class);

  private BankChecker(BankHistory history) {
    this.history = history;
    this.books = history.books();
  }

  static BankVerdict check(BankHistory history) {
    var checker = new BankChecker(history);
    var byAccount =
        history.transfers().stream().collect(Collectors.groupingBy(TransferResults::account));
    for (int account = 0; account < history.books().size(); account++) {
      checker.checkDebits(account, byAccount.getOrDefault(account, List.of()));
      checker.checkCredits(account);
      checker.checkTicks(account);
    }
    return checker.verdict();
  }

  static long money(List<AccountBook> books) {
    return books.stream().mapToLong(AccountBook::cents).sum();
  }

  private void checkDebits(int account, List<TransferResults> transfers) {
    AccountBook book = books.get(account);
    long unexplained = book.debits().values().stream().mapToLong(Entries::size).sum();
    for (var results : transfers) {
      String where = "%s on account %d".formatted(results.client(), account);
      Entries debits = book.debitsOf(results.client());
      long acknowledged = debits.countShared(results.acknowledged());
      long refused = debits.countShared(results.refused());
      add(Violation.APPLIED_TWICE, debits.duplicated(), where);
      add(Violation.NEVER_APPLIED, results.acknowledged().size() - acknowledged, where);
      add(Violation.REFUSED_BUT_APPLIED, refused, where);
      add(Violation.WRONG_REPLIES, results.wrongReplies(), where);
      unexplained -= acknowledged + refused + debits.countShared(results.unknown());
    }
    add(Violation.UNEXPLAINED, unexplained, "account " + account);
  }

  private void checkCredits(int account) {
    AccountBook book = books.get(account);
    book.sent()
        .forEach(
            (payee, sent) -> {
              long missing = books.get(payee).creditsOf(account).missing(sent);
              add(Violation.NEVER_APPLIED, missing, pair(account, payee));
            });
    book.credits()
        .forEach(
            (payer, credits) -> {
              long sent = books.get(payer).sentTo(account);
              long expected = sent - credits.missing(sent);
              add(Violation.APPLIED_TWICE, credits.duplicated(), pair(payer, account));
              add(Violation.OUT_OF_ORDER, credits.outOfOrder(), pair(payer, account));
              add(Violation.UNEXPLAINED, credits.size() - expected, pair(payer, account));
            });
  }

  private static String pair(int payer, int payee) {
    return "account %d to %d".formatted(payer, payee);
  }

  private void checkTicks(int account) {
    Entries ticks = books.get(account).ticks();
    long last = ticks.ranges().isEmpty() ? 0 : ticks.ranges().getLast().last();
    long due = Math.max(last, history.ticksDue().getOrDefault(account, 0L));
    String where = "the order of account " + account;
    add(Violation.TIMERS_MISSED, ticks.missing(due), where);
    add(Violation.TIMERS_TWICE, ticks.duplicated(), where);
    add(Violation.OUT_OF_ORDER, ticks.outOfOrder(), where);
  }

  private void add(Violation violation, long count, String where) {
    if (count > 0) {
      counts.merge(violation, count, Long::sum);
      examples.computeIfAbsent(violation, _ -> new ArrayList<>()).add(where);
    }
  }

  private BankVerdict verdict() {
    var complaints = new ArrayList<>(history.problems());
    long money = money(books);
    if (money != history.moneyBefore()) {
      complaints.add("the money has changed from %d to %d".formatted(history.moneyBefore(), money));
    }
    long transfers = total(TransferResults::acknowledged);
    if (transfers == 0) {
      complaints.add("no transfer was acknowledged");
    }
    examples.forEach(
        (violation, places) ->
            complaints.add(
                "%d %s: %s"
                    .formatted(
                        counts.get(violation),
                        violation.text,
                        String.join(", ", Iterables.limit(places, EXAMPLES_MAX)))));
    return new BankVerdict(
        transfers,
        total(TransferResults::refused),
        total(TransferResults::unknown),
        books.stream().mapToLong(book -> book.ticks().size()).sum(),
        history.moneyBefore(),
        money,
        history.faults(),
        Map.copyOf(counts),
        List.copyOf(complaints));
  }

  private long total(Function<TransferResults, Entries> kind) {
    return history.transfers().stream().map(kind).mapToLong(Entries::size).sum();
  }
}
