package io.roster.testkit.histories;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the model knows of one process's requests for one name. Numbers are lines of the history.
 */
final class Attempt {
  static final int NEVER = Integer.MAX_VALUE;

  final String name;
  final Pid pid;

  /** When each place last reported it as gone, unless it has shown it since. */
  final Map<Fact.Place, Integer> gone = new HashMap<>();

  int requests;
  int asked = NEVER;
  @Nullable NodeId caller;
  @Nullable Pid from;
  int answered = NEVER;
  @Nullable Registration result;

  /** Whether a release or a transfer has followed the last request. It may have failed. */
  boolean isGivenUp;

  /** Whether a release has followed the last request, and no fault can have lost it. */
  boolean mustBeReleased;

  /** When the owner's own node reported it as gone. */
  int released = NEVER;

  long toldToken;

  Attempt(String name, Pid pid) {
    this.name = name;
    this.pid = pid;
  }

  void ask(Fact.Asked request, int line) {
    requests++;
    asked = line;
    caller = request.node();
    from = request.from();
    answered = NEVER;
    result = null;
    isGivenUp = false;
    mustBeReleased = false;
  }

  boolean isGranted() {
    return result instanceof Registration.Registered;
  }

  boolean isRefused() {
    return requests == 1
        && (result instanceof Registration.Refused
            || result instanceof Registration.AlreadyRegistered);
  }
}
