package io.roster.testkit.bank;

/** The role of each account. Accounts are numbered from zero. */
public final class BankPlan {
  public static final int ACCOUNTS = 1_000;

  /** The accounts from this number on get no call and no credit, so only timers start them. */
  public static final int FIRST_DORMANT = 950;

  /** The accounts below this number make half of the transfers, so their calls overlap. */
  static final int BUSY = 20;

  /** Few enough that messages between the same two accounts overlap. */
  static final int PAYEES = 4;

  private static final int ACTIVE_WITH_ORDER = 50;
  private static final long PERIOD_MILLIS = 1_500;

  /** Long enough for an account to be passivated between two ticks. */
  private static final long DORMANT_PERIOD_MILLIS = 6_000;

  private BankPlan() {}

  public static boolean hasOrder(int account) {
    return account < ACTIVE_WITH_ORDER || account >= FIRST_DORMANT;
  }

  /** The standing order of an account, in a drill whose orders begin at the given time. */
  public static StandingOrder order(int account, long beginMillis) {
    long period = account >= FIRST_DORMANT ? DORMANT_PERIOD_MILLIS : PERIOD_MILLIS;
    return new StandingOrder(payee(account, 1), beginMillis + account * 127L % period, period);
  }

  /** The first payee of each account is a busy one. The others are spread evenly. */
  static int payee(int account, int index) {
    return index == 0 ? (account + 1) % BUSY : (account * 7 + index * 131) % FIRST_DORMANT;
  }
}
