package io.roster.testkit.drill.workers;

import io.roster.testkit.report.JsonLine;
import java.util.List;
import java.util.Map;

/**
 * The result of a bank drill.
 *
 * @param transfers those that were acknowledged
 * @param violations the count of each kind that has occurred
 * @param complaints why the drill failed, with examples
 */
public record BankVerdict(
    long transfers,
    long refused,
    long unknown,
    long ticks,
    long moneyBefore,
    long moneyAfter,
    int faults,
    Map<Violation, Long> violations,
    List<String> complaints) {

  /** A way in which a message was not applied exactly once. */
  public enum Violation {
    APPLIED_TWICE("debits or credits were applied twice"),
    NEVER_APPLIED("acknowledged transfers have no debit, or debits have no credit"),
    TIMERS_MISSED("ticks were missed"),
    TIMERS_TWICE("ticks were handled twice"),
    REFUSED_BUT_APPLIED("transfers failed as certainly not run, but were applied"),
    OUT_OF_ORDER("credits or ticks were handled after a later one"),
    UNEXPLAINED("debits have no transfer, or credits have no debit"),
    WRONG_REPLIES("transfers got the reply of another");

    final String text;

    Violation(String text) {
      this.text = text;
    }
  }

  public boolean isPass() {
    return complaints.isEmpty();
  }

  public long count(Violation violation) {
    return violations.getOrDefault(violation, 0L);
  }

  public String summary() {
    return "%s: %d transfers and %d ticks under %d faults; %d refused, %d unknown"
        .formatted(isPass() ? "pass" : "fail", transfers, ticks, faults, refused, unknown);
  }

  public JsonLine toJson() {
    return new JsonLine()
        .put("ok", isPass())
        .put("transfers", transfers)
        .put("moneyBefore", moneyBefore)
        .put("moneyAfter", moneyAfter)
        .put("appliedTwice", count(Violation.APPLIED_TWICE))
        .put("neverApplied", count(Violation.NEVER_APPLIED))
        .put("timersMissed", count(Violation.TIMERS_MISSED))
        .put("timersTwice", count(Violation.TIMERS_TWICE))
        .put("unknown", unknown)
        .put("faults", faults)
        .put("refused", refused)
        .put("ticks", ticks)
        .put("refusedButApplied", count(Violation.REFUSED_BUT_APPLIED))
        .put("outOfOrder", count(Violation.OUT_OF_ORDER))
        .put("unexplained", count(Violation.UNEXPLAINED))
        .put("wrongReplies", count(Violation.WRONG_REPLIES))
        .put("complaints", complaints);
  }
}
