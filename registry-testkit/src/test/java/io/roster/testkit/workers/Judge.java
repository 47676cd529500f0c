package io.roster.testkit.workers;

import io.roster.core.identity.ProcessName;
import io.roster.testkit.workers.SimRequest.Answer;
import java.util.HashMap;
import java.util.Map;

/** What senders were told, and whether it fits together. */
final class Judge {

  private final Map<ProcessName, Told> workers = new HashMap<>();

  /** Whether answers must be those of one process without faults. */
  private final boolean isStrict;

  /** What the senders to one worker know. */
  private static final class Told {
    private final int args;
    private final Map<Integer, Long> entries = new HashMap<>();
    private final Map<Integer, Long> hashes = new HashMap<>();
    private int length;

    Told(int args) {
      this.args = args;
    }

    Known known() {
      return new Known(args, length);
    }
  }

  /**
   * The latest that anybody has been told of a worker: a later request must not be told of less.
   *
   * @param args with which it began; greater ones are later
   * @param length how many entries it had
   */
  record Known(int args, int length) {}

  Judge(boolean isStrict) {
    this.isStrict = isStrict;
  }

  Known known(ProcessName worker) {
    return told(worker).known();
  }

  /**
   * Entries that the worker must have if it began with {@code args}, and when they were
   * acknowledged.
   */
  Map<Integer, Long> acknowledged(ProcessName worker, int args) {
    Told told = told(worker);
    return told.args == args ? told.entries : Map.of();
  }

  void answered(SimRequest request, Known before, Answer.Entries answer, long nowNanos) {
    if (isStrict
        && (answer.args() < before.args()
            || (answer.args() == before.args() && answer.length() < before.length()))) {
      throw new AssertionError("out of date: " + request + ", " + answer + " after " + before);
    }
    if (answer.args() > told(request.worker()).args) {
      workers.put(request.worker(), new Told(answer.args()));
    }
    Told told = told(request.worker());
    if (answer.args() < told.args) {
      return;
    }
    if (!request.isRead()) {
      told.entries.put(request.entry(), nowNanos);
    }
    told.length = Math.max(told.length, answer.length());
    if (!isStrict) {
      return;
    }
    Long hash = told.hashes.putIfAbsent(answer.length(), answer.hash());
    if (hash != null && hash != answer.hash()) {
      throw new AssertionError("two histories: " + request);
    }
  }

  /** The same message has reached a worker twice, and it had an effect the first time. */
  void repeated(SimRequest request) {
    if (isStrict) {
      throw new AssertionError("handled twice: " + request);
    }
  }

  private Told told(ProcessName worker) {
    return workers.computeIfAbsent(worker, _ -> new Told(0));
  }
}
