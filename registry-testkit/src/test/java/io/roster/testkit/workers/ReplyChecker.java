package io.roster.testkit.workers;

import io.roster.core.identity.ProcessName;
import io.roster.testkit.workers.SimRequest.Answer;
import java.util.HashMap;
import java.util.Map;

/** Checks that the replies to clients are consistent. */
final class ReplyChecker {

  private final Map<ProcessName, Observed> workers = new HashMap<>();

  /** Whether replies must be linearizable. */
  private final boolean isStrict;

  private static final class Observed {
    private final int args;
    private final Map<Integer, Long> entries = new HashMap<>();
    private final Map<Integer, Long> hashes = new HashMap<>();
    private int length;

    Observed(int args) {
      this.args = args;
    }

    Known known() {
      return new Known(args, length);
    }
  }

  /** The latest state that any client has seen. Greater {@code args} mean a later generation. */
  record Known(int args, int length) {}

  ReplyChecker(boolean isStrict) {
    this.isStrict = isStrict;
  }

  Known known(ProcessName worker) {
    return observed(worker).known();
  }

  /** The entries of one generation, with the time of their acknowledgement. */
  Map<Integer, Long> acknowledged(ProcessName worker, int args) {
    Observed observed = observed(worker);
    return observed.args == args ? observed.entries : Map.of();
  }

  void answered(SimRequest request, Known before, Answer.Entries answer, long nowNanos) {
    if (isStrict
        && (answer.args() < before.args()
            || (answer.args() == before.args() && answer.length() < before.length()))) {
      throw new AssertionError("out of date: " + request + ", " + answer + " after " + before);
    }
    if (answer.args() > observed(request.worker()).args) {
      workers.put(request.worker(), new Observed(answer.args()));
    }
    Observed observed = observed(request.worker());
    if (answer.args() < observed.args) {
      return;
    }
    if (!request.isRead()) {
      observed.entries.put(request.entry(), nowNanos);
    }
    observed.length = Math.max(observed.length, answer.length());
    if (!isStrict) {
      return;
    }
    Long hash = observed.hashes.putIfAbsent(answer.length(), answer.hash());
    if (hash != null && hash != answer.hash()) {
      throw new AssertionError("two histories: " + request);
    }
  }

  /** A worker has handled the same attempt twice. */
  void repeated(SimRequest request) {
    if (isStrict) {
      throw new AssertionError("handled twice: " + request);
    }
  }

  private Observed observed(ProcessName worker) {
    return workers.computeIfAbsent(worker, _ -> new Observed(0));
  }
}
