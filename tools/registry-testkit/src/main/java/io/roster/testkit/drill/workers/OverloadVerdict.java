package io.roster.testkit.drill.workers;

import io.roster.core.server.CallFailure;
import io.roster.core.server.ServerRef;
import io.roster.testkit.drill.internal.stress.BurstVerdict;
import io.roster.testkit.report.JsonLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The result of an overload drill, which its loads add to. Not thread-safe. */
public final class OverloadVerdict {
  private static final double GOODPUT_MIN = 0.9;

  private final Consumer<String> progress;
  private final List<String> loads = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final List<String> missedGoals = new ArrayList<>();
  private final List<JsonLine> bursts = new ArrayList<>();
  private final JsonLine ratios = new JsonLine();
  private OptionalDouble goodput = OptionalDouble.empty();
  private long nodesDied;
  private long handled;
  private long refused;
  private long lost;
  private long bystanderCalls;
  private long bystanderFailed;

  OverloadVerdict(Consumer<String> progress) {
    this.progress = progress;
  }

  void begin(Overload load) {
    loads.add(load.toString());
    progress.accept(load.toString());
  }

  /**
   * Compares what senders were told with what the receiver has handled and the nodes have counted
   * as dropped.
   */
  void account(Outcomes sent, long received, long dropped) {
    long missing = Math.max(0, sent.accepted() - received - dropped);
    handled += received;
    refused += sent.refused() + dropped;
    lost += missing;
    note(
        "%d accepted, %d refused, %d unknown; %d handled, %d counted as dropped",
        sent.accepted(), sent.refused(), sent.unknown(), received, dropped);
    if (missing > 0) {
      violated(missing + " accepted messages were neither handled nor counted as dropped");
    } else if (received > sent.accepted() + sent.unknown()) {
      violated("messages were handled twice, or although they were refused");
    } else if (received == 0) {
      violated("no message was handled");
    }
  }

  void goodput(int factor, double share) {
    goodput = OptionalDouble.of(Math.min(share, goodput.orElse(share)));
    note("goodput at %d times the capacity: %.2f", factor, share);
    if (share < GOODPUT_MIN) {
      complain(
          missedGoals, "the goodput at " + factor + " times the capacity is below " + GOODPUT_MIN);
    }
  }

  /** A {@code base} of 0 was not measured. */
  void ratio(String key, double value, double base, int max) {
    if (base > 0) {
      ratios.put(key, value / base);
      note("%s: %.1f against %.1f", key, value, base);
      if (value > max * base) {
        complain(missedGoals, "the ratio " + key + " is above " + max);
      }
    }
  }

  /** Takes the time of each call, and the failures among them. */
  void bystander(List<Double> millis, List<CallFailure> failures) {
    long late = millis.stream().filter(it -> it > ServerRef.DEFAULT_TIMEOUT.toMillis()).count();
    bystanderCalls += millis.size();
    bystanderFailed += failures.size();
    note("the bystander's slowest call took %.0f ms", millis.stream().reduce(0.0, Math::max));
    if (!failures.isEmpty()) {
      violated(
          failures.size() + " calls of the bystander failed, first with " + failures.getFirst());
    } else if (late > 0) {
      complain(missedGoals, late + " calls of the bystander took longer than the default timeout");
    }
  }

  /** Adds the result of the noisy neighbour. */
  public void add(BurstVerdict verdict) {
    bursts.addAll(verdict.toJson());
    violations.addAll(verdict.violations());
    missedGoals.addAll(verdict.missedTimes());
    nodesDied += verdict.nodesDied();
  }

  void died(String node) {
    nodesDied++;
    violated(node + " has died");
  }

  void violated(String what) {
    complain(violations, what);
  }

  private void complain(List<String> kind, String what) {
    kind.add(loads.getLast() + ": " + what);
    note("%s", what);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private void note(String format, Object... values) {
    progress.accept("  " + String.format(Locale.ROOT, format, values));
  }

  /** Whether everything held that does not depend on the machine's speed. */
  public boolean isSafe() {
    return violations.isEmpty();
  }

  public boolean isPass() {
    return complaints().isEmpty();
  }

  public List<String> complaints() {
    return Stream.concat(violations.stream(), missedGoals.stream()).toList();
  }

  public JsonLine toJson() {
    return new JsonLine()
        .put("ok", isPass())
        .put("safe", isSafe())
        .put("nodesDied", nodesDied)
        .put("lost", lost)
        .put("goodput", goodput)
        .put("handled", handled)
        .put("refused", refused)
        .put("bystanderCalls", bystanderCalls)
        .put("bystanderFailed", bystanderFailed)
        .put("ratios", ratios)
        .put("loads", loads)
        .put("bursts", bursts)
        .put("complaints", complaints());
  }
}
