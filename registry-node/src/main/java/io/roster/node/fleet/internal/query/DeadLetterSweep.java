package io.roster.node.fleet.internal.query;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Stopwatch;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.node.fleet.internal.mail.DeadLetter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Retries or discards the dead letters of all workers of a type, one by one, on the caller's
 * thread. It visits each worker once, so it ends even if the letters fail again.
 */
public record DeadLetterSweep(WorkerInspector inspector, String type, boolean isRetry) {

  private static final int PAGE = 1_000;

  /** After this time, a part takes no further worker. */
  private static final Duration PART_TIME = Duration.ofSeconds(2);

  /**
   * What a part of the sweep has done. The components are JSON keys.
   *
   * @param unconfirmed the workers that may still have letters, because they did not reply
   * @param next the name after which the sweep continues; empty at its end
   */
  public record Progress(long letters, List<String> unconfirmed, String next) {}

  public DeadLetterSweep {
    checkArgument(inspector.isType(type), "expected a worker type of this cluster, got: %s", type);
  }

  /** See {@code Fleet.retryDeadLetters}. */
  public long all() {
    long letters = 0;
    var unconfirmed = new ArrayList<String>();
    String next = "";
    do {
      Progress part = after(next);
      letters += part.letters;
      unconfirmed.addAll(part.unconfirmed);
      next = part.next;
    } while (!next.isEmpty());
    if (!unconfirmed.isEmpty()) {
      throw new IllegalStateException(
          "%d dead letters are done, but %d workers did not confirm, such as %s"
              .formatted(letters, unconfirmed.size(), unconfirmed.getFirst()));
    }
    return letters;
  }

  /** Does the next part. {@code last} is empty for the first. */
  public Progress after(String last) {
    var spent = Stopwatch.createStarted();
    long letters = 0;
    var unconfirmed = new ArrayList<String>();
    List<ProcessName> page = inspector.withDeadLetters(last, PAGE);
    for (ProcessName name : page) {
      letters +=
          inspector
              .headerOf(name)
              .filter(header -> header.type().equals(type))
              .flatMap(_ -> inspector.find(name))
              .map(worker -> decide(worker, unconfirmed))
              .orElse(0);
      if (spent.elapsed().compareTo(PART_TIME) >= 0) {
        return new Progress(letters, unconfirmed, name.value());
      }
    }
    return new Progress(letters, unconfirmed, page.size() < PAGE ? "" : page.getLast().value());
  }

  /** Stops at a letter that is not confirmed, so that no later one overtakes it. */
  private int decide(StoredWorker worker, List<String> unconfirmed) {
    int done = 0;
    for (DeadLetter letter : worker.mail().dead()) {
      checkState(
          !Thread.currentThread().isInterrupted(),
          "interrupted at the dead letters of %s",
          worker.name());
      Answer.Kind answer = inspector.decide(worker, letter.id(), isRetry);
      if (answer == Answer.Kind.DONE) {
        done++;
      } else if (answer != Answer.Kind.MISSING) {
        unconfirmed.add(worker.name().value());
        break;
      }
    }
    return done;
  }
}
