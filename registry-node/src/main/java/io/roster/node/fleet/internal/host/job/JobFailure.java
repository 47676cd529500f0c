package io.roster.node.fleet.internal.host.job;

import io.roster.node.fleet.internal.mail.DeadLetter;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What an attempt has thrown, in a form that is safe to store and to log. The methods of an
 * exception are the user's code, and can throw or return anything.
 *
 * @param reason short enough to be stored
 * @param forLog the exception, or a stand-in with its stack
 */
record JobFailure(String reason, Throwable forLog) {

  private static final int LOGGED_CHARS_MAX = 64 << 10;
  private static final int LOGGED_EXCEPTIONS_MAX = 200;

  private static final class StandIn extends Exception {
    StandIn(String reason) {
      super(reason);
    }
  }

  static JobFailure of(Throwable thrown) {
    String reason = DeadLetter.storable(textOf(thrown));
    return new JobFailure(reason, isLoggable(thrown) ? thrown : standIn(thrown, reason));
  }

  private static String textOf(Throwable thrown) {
    try {
      return Objects.requireNonNull(thrown.toString());
    } catch (Throwable _) {
      return thrown.getClass().getName();
    }
  }

  /** Calls what a logger calls, also on all causes and suppressed exceptions. */
  private static boolean isLoggable(Throwable thrown) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    var open = new ArrayDeque<>(List.of(thrown));
    long chars = 0;
    try {
      while (!open.isEmpty() && seen.size() < LOGGED_EXCEPTIONS_MAX) {
        Throwable next = open.remove();
        if (seen.add(next)) {
          chars += Math.max(next.toString().length(), String.valueOf(next.getMessage()).length());
          var _ = List.of(next.getStackTrace());
          Optional.ofNullable(next.getCause()).ifPresent(open::add);
          Collections.addAll(open, next.getSuppressed());
        }
      }
    } catch (Throwable _) {
      return false;
    }
    return open.isEmpty() && chars <= LOGGED_CHARS_MAX;
  }

  private static Throwable standIn(Throwable thrown, String reason) {
    var standIn = new StandIn(reason);
    try {
      standIn.setStackTrace(thrown.getStackTrace());
    } catch (Throwable _) {
      standIn.setStackTrace(new StackTraceElement[0]);
    }
    return standIn;
  }
}
