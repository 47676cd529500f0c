package io.roster.node.fleet.internal.mail;

/**
 * What a worker's row gives it to do.
 *
 * @param receivers equal for senders with the same few receivers; otherwise zero
 * @param timerMillis when a handler has to run next; zero for never
 */
public record StoredWork(long rowBytes, boolean hasSends, int receivers, long timerMillis) {
  public static StoredWork of(Mail mail, long rowBytes) {
    return new StoredWork(
        rowBytes,
        !mail.outbox().entries().isEmpty(),
        mail.outbox().receiversHash(),
        mail.handlerMillis());
  }

  public boolean hasTimerBy(long millis) {
    return timerMillis != 0 && timerMillis <= millis;
  }
}
