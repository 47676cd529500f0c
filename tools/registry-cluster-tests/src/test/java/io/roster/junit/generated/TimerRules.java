package io.roster.junit.generated;

import io.roster.junit.generated.History.Cancelled;
import io.roster.junit.generated.History.Entry;
import io.roster.junit.generated.History.Fired;
import io.roster.junit.generated.History.Phase;
import io.roster.junit.generated.History.Run;
import io.roster.junit.generated.History.Sent;
import io.roster.junit.generated.Script.Schedule;
import io.roster.junit.generated.Script.Timing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Replays the stored handler runs of one worker against a model of its durable timers. */
final class TimerRules {

  private final History history;

  /** The timers that handlers have set, by key. Those of {@code onStart} have other keys. */
  private final Map<String, Sent> pending = new HashMap<>();

  private final Map<String, Fired> lastTicks = new HashMap<>();

  TimerRules(History history) {
    this.history = history;
  }

  void check(List<Run> stored) {
    for (Run run : stored) {
      for (Entry entry : history.all(Entry.class, it -> it.at() > run.at())) {
        switch (entry) {
          case Fired fired when fired.run() == run.at() -> onFired(fired, run);
          case Cancelled(int _, int by, String key) when by == run.at() -> {
            pending.remove(key);
            lastTicks.remove(key);
          }
          case Sent sent
              when sent.run() == run.at() && sent.delivery() instanceof Schedule timer -> {
            pending.put(timer.key(), sent);
            if (timer.timing() == Timing.ONCE) {
              lastTicks.remove(timer.key());
            }
          }
          default -> {}
        }
      }
    }
    history.expect(pending.isEmpty(), "a timer fires", pending);
  }

  private void onFired(Fired fired, Run run) {
    Sent sent = history.sent(run.message());
    var timer = (Schedule) sent.delivery();
    boolean isOfStart = history.run(sent.run()).phase() == Phase.ON_START;
    history.expect(fired.dueMillis() <= run.millis(), "no timer fires early", fired, run);
    history.expect(
        isOfStart || sent.equals(pending.get(timer.key())),
        "a cancelled or replaced timer does not fire",
        run);
    if (timer.timing() == Timing.ONCE) {
      pending.remove(timer.key());
      return;
    }
    Fired last = lastTicks.put(timer.key(), fired);
    if (last != null) {
      long gap = fired.dueMillis() - last.dueMillis();
      history.expect(gap > 0, "a repeating timer never repeats handled time", last, fired);
      if (isOfStart || history.run(last.run()).message() == sent.at()) {
        long period = timer.seconds() * 1_000L;
        history.expect(
            timer.timing().skipsMissed() ? gap % period == 0 : gap == period,
            "no tick is skipped",
            last,
            fired);
      }
    }
  }
}
