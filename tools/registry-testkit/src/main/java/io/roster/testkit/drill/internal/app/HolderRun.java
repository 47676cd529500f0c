package io.roster.testkit.drill.internal.app;

import io.roster.core.internal.holder.HolderKind;
import io.roster.testkit.drill.internal.app.AppJournals.Jvm;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a drill knows of one run of a holder's code. {@link RunLedger} keeps it up to date. */
final class HolderRun {
  /** A zombie is a fault only after this much more, because the JVMs of a drill share the cores. */
  static final Duration SLACK = Duration.ofSeconds(1);

  final Jvm jvm;
  final HolderKind kind;
  final Duration since;

  /** The tokens of its present names. A lock has its prefix. */
  final Map<String, Long> tokens = new LinkedHashMap<>();

  /** The class of a leader, the frame that took a lock, or the label and pid of a process. */
  String code = "";

  String reason = "";
  String stack = "";
  Duration grace = Duration.ZERO;

  /** Moves on by the length of a pause, in which the code cannot end. */
  @Nullable Duration lostAt;

  @Nullable Duration endedAt;
  boolean isPaused;

  /** Whether it was lost, killed or paused, rather than ended in order. */
  boolean wasStruck;

  /** Its latest overlap, which goes on if the code regains the name at once. */
  @Nullable Overlap overlap;

  HolderRun(Jvm jvm, HolderKind kind, Duration since) {
    this.jvm = jvm;
    this.kind = kind;
    this.since = since;
  }

  /** How long it has run since its loss. */
  Duration ranOn(Duration now) {
    return lostAt == null ? Duration.ZERO : (endedAt == null ? now : endedAt).minus(lostAt);
  }

  boolean isFault(Duration now) {
    return !stack.isEmpty() && ranOn(now).compareTo(grace.plus(SLACK)) > 0;
  }

  /** Names the holder at the start of a sentence. */
  String subject() {
    String names =
        AppChecker.examples(tokens.keySet(), it -> it + " (token " + tokens.get(it) + ")");
    return "on %s, %s".formatted(jvm.place(), kind.subject(code, names));
  }
}
