package io.roster.testkit.bank;

import io.roster.testkit.journal.Entries;
import java.util.HashMap;
import java.util.Map;

/**
 * The state of an account. All but the balance is evidence for the checker: a message that arrives
 * twice is counted, and moves money twice.
 *
 * @param debits the numbers of each client's transfers
 * @param sent how many credits it has sent to each account
 * @param credits the numbers of each account's credits
 * @param ticks of its standing order
 */
public record AccountBook(
    long cents,
    Map<String, Entries> debits,
    Map<Integer, Long> sent,
    Map<Integer, Entries> credits,
    Entries ticks) {
  public static final AccountBook NEW =
      new AccountBook(100_000, Map.of(), Map.of(), Map.of(), Entries.NONE);

  public AccountBook {
    debits = Map.copyOf(debits);
    sent = Map.copyOf(sent);
    credits = Map.copyOf(credits);
  }

  public Entries debitsOf(String client) {
    return debits.getOrDefault(client, Entries.NONE);
  }

  public long sentTo(int payee) {
    return sent.getOrDefault(payee, 0L);
  }

  public Entries creditsOf(int payer) {
    return credits.getOrDefault(payer, Entries.NONE);
  }

  public AccountBook withDebit(String client, long number) {
    var next = with(debits, client, debitsOf(client).with(number));
    return new AccountBook(cents, next, sent, credits, ticks);
  }

  public AccountBook withTick(long number) {
    return new AccountBook(cents, debits, sent, credits, ticks.with(number));
  }

  public AccountBook paid(int payee, long amount) {
    var next = with(sent, payee, sentTo(payee) + 1);
    return new AccountBook(cents - amount, debits, next, credits, ticks);
  }

  public AccountBook credited(int payer, long number, long amount) {
    var next = with(credits, payer, creditsOf(payer).with(number));
    return new AccountBook(cents + amount, debits, sent, next, ticks);
  }

  private static <K, V> Map<K, V> with(Map<K, V> map, K key, V value) {
    var changed = new HashMap<>(map);
    changed.put(key, value);
    return changed;
  }
}
