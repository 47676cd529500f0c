package io.roster.testkit.journal;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * One client's calls to one journal. It prints their results. One thread writes and another reads,
 * so that reads continue while a write waits.
 */
final class JournalCaller {

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

  /** Calls find such a journal running, passivated, or in between. */
  private static final Duration IDLE_PAUSE_MAX = Duration.ofSeconds(12);

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /** After the longest time limit, retries slow down and leave the CPU to the nodes. */
  private static final Duration OUTAGE = Duration.ofSeconds(5);

  private static final Duration OUTAGE_RETRY_DELAY = Duration.ofMillis(200);

  /** How long retries continue after {@link #finish}. */
  private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(20);

  private final RosterClient client;
  private final String writer;
  private final String journal;
  private final CountDownLatch finishing = new CountDownLatch(1);
  private volatile long finishNanos;

  /** The number of the last attempt to write. */
  private long attempt;

  /** The attempts that failed as certainly not run. */
  private Entries refused = Entries.NONE;

  JournalCaller(RosterClient client, String writer, String journal) {
    this.client = client;
    this.writer = writer;
    this.journal = journal;
  }

  /** Writes consecutive numbers until {@link #finish}. */
  void keepWriting(Duration writePause) {
    long number = 1;
    do {
      System.out.println(write(number++).toLine());
    } while (pause(writePause));
    System.out.println(new WriterEntries(journal, writer, refused).toLine(WriterEntries.REFUSED));
  }

  private WriteResult write(long number) {
    long began = System.nanoTime();
    var why = "";
    boolean hasOnlyTimedOut = true;
    while (true) {
      long sent = System.nanoTime();
      long thisAttempt = ++attempt;
      CallResult<Long> result =
          client.call(
              ClientTarget.global(journal),
              replyTo -> new Journal.Write(writer, number, replyTo, thisAttempt),
              CALL_TIMEOUT);
      long now = System.nanoTime();
      switch (result) {
        case CallResult.Replied<Long>(Long missing) -> {
          return new WriteResult(
              writer, journal, number, began, now, OptionalLong.of(missing), why);
        }
        case CallResult.Failed<Long>(var failure) -> {
          if (failure.certainlyNotRun()) {
            refused = refused.with(thisAttempt);
          }
          if (failure instanceof CallFailure.ServerDown(var _, ExitReason.StateUnreachable _)) {
            // This counts as a reply: it is correct on this side of a split.
            began = now;
          }
          // A node can report the timeout shortly before the client's own deadline.
          hasOnlyTimedOut &=
              now - sent >= CALL_TIMEOUT.toNanos() * 9 / 10 || isHeartbeatTimeout(failure);
          why =
              "%s%s after %d ms"
                  .formatted(
                      hasOnlyTimedOut ? WriteResult.TIMED_OUT : "",
                      failure,
                      (now - began) / 1_000_000);
        }
      }
      if (finishing.getCount() == 0 && now - finishNanos > 0) {
        return new WriteResult(writer, journal, number, began, now, OptionalLong.empty(), why);
      }
      LockSupport.parkNanos(
          (now - began < OUTAGE.toNanos() ? RETRY_DELAY : OUTAGE_RETRY_DELAY).toNanos());
    }
  }

  /** Reads until {@link #finish}. A failed read is not repeated. */
  void keepReading(Duration writePause) {
    // Not a multiple, so that reads fall at all times between the writes.
    while (pause(writePause.multipliedBy(15).dividedBy(4))) {
      var _ = read();
    }
  }

  private Optional<Journal.Contents> read() {
    long began = System.nanoTime();
    CallResult<Journal.Contents> result =
        client.call(ClientTarget.global(journal), Journal.Read::new, CALL_TIMEOUT);
    if (result instanceof CallResult.Replied<Journal.Contents>(var contents)) {
      var read = new ReadResult(writer, journal, began, System.nanoTime(), contents.byWriter());
      System.out.println(read.toLine());
      return Optional.of(contents);
    }
    return Optional.empty();
  }

  /** Returns false after {@link #finish}. */
  private boolean pause(Duration usual) {
    var time =
        JournalModule.fallsIdle(journal)
            ? Duration.ofMillis(ThreadLocalRandom.current().nextLong(IDLE_PAUSE_MAX.toMillis()))
            : usual;
    return !Uninterruptibles.awaitUninterruptibly(finishing, time);
  }

  /** Starts no further call. Does not wait. */
  void finish() {
    finishNanos = System.nanoTime() + FINISH_TIMEOUT.toNanos();
    finishing.countDown();
  }

  /** Prints nothing if the journal does not reply. */
  void printContents() {
    long deadline = System.nanoTime() + FINISH_TIMEOUT.toNanos();
    do {
      var contents = read();
      if (contents.isPresent()) {
        WriterEntries.printAll(WriterEntries.VERB, journal, contents.get().byWriter());
        WriterEntries.printAll(WriterEntries.HANDLED, journal, contents.get().attempts());
        return;
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    } while (System.nanoTime() - deadline < 0);
  }

  /**
   * The client has given up on a silent node. Only the text tells that from a closed connection.
   */
  private static boolean isHeartbeatTimeout(CallFailure failure) {
    return failure instanceof CallFailure.Unknown(String detail) && detail.endsWith(" heartbeats");
  }
}
