package io.roster.core.process;

/**
 * The limits of a {@link ProcessSystem}.
 *
 * @param mailboxMax the number of queued user messages at which a mailbox returns {@code
 *     Overloaded}. System signals and messages from a process to itself are exempt. See also {@link
 *     StartOptions#withMailboxMax}
 * @param processesMax the number of live processes at which {@code spawn} throws
 */
public record Limits(int mailboxMax, int processesMax) {

  /*
   * A waiting message takes 24 bytes and its own size, so the default of 100,000 small ones is
   * about 10 MB. With a million, a few slow servers could fill the heap. With 10,000, a loop of
   * casts would lose messages, because few programs check the result of a cast. A process's own
   * messages are exempt because its timers and multi-step jobs would stall without them.
   */

  public static final Limits DEFAULT = new Limits(100_000, 10_000_000);

  public Limits {
    requirePositive("mailboxMax", mailboxMax);
    requirePositive("processesMax", processesMax);
  }

  public Limits withMailboxMax(int mailboxMax) {
    return new Limits(mailboxMax, processesMax);
  }

  private static void requirePositive(String what, int value) {
    if (value <= 0) {
      throw new IllegalArgumentException("expected " + what + " greater than zero, got: " + value);
    }
  }
}
