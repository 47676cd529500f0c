package io.roster.core.internal.holder;

import io.roster.core.internal.holder.HolderEvent.Fact;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tells the drill of a deploy how the calls of this JVM end, through its {@link HolderJournal}.
 * Thread-safe.
 */
public final class CallJournal {
  /** The environment variable that turns it on. Only a drill sets it. */
  public static final String VARIABLE = "IO_ROSTER_INTERNAL_JOURNAL_CALLS";

  public static final @Nullable CallJournal OF_JVM = ofEnvironment();

  private static final long COUNT_MILLIS = 100;

  private final HolderJournal journal;
  private final AtomicLong successes = new AtomicLong();

  private CallJournal(HolderJournal journal) {
    this.journal = journal;
  }

  private static @Nullable CallJournal ofEnvironment() {
    if (HolderJournal.OF_JVM == null || System.getenv(VARIABLE) == null) {
      return null;
    }
    var calls = new CallJournal(HolderJournal.OF_JVM);
    var unused =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("roster-calls").factory())
            .scheduleWithFixedDelay(calls::count, 0, COUNT_MILLIS, TimeUnit.MILLISECONDS);
    return calls;
  }

  /** Only counted, because a line for each would slow the load and fill the journal. */
  public void onSuccess() {
    successes.incrementAndGet();
  }

  public void onFailure(String recipient, long startNanos, String reason) {
    add(Fact.FAILS, recipient, (System.nanoTime() - startNanos) / 1_000_000, reason);
  }

  private void count() {
    long count = successes.getAndSet(0);
    if (count > 0) {
      add(Fact.SUCCEEDS, "", count, "");
    }
  }

  private void add(Fact fact, String name, long number, String text) {
    journal.add(
        new HolderEvent(
            System.currentTimeMillis(), fact, 0, HolderKind.PROCESS, name, number, text));
  }
}
