package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.internal.NamesInput.Mode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Knows which running processes believe that they own a name, and checks that it is only one. */
final class Owners {
  private final SetMultimap<ProcessName, Candidate> running = LinkedHashMultimap.create();

  /** The log can still apply the registration of a process that has ended. */
  private final Map<Pid, Candidate> unclaimed = new HashMap<>();

  /** A process that registers one name, and traps exits. */
  static final class Candidate {
    final SimQuorumNode node;
    final Pid pid;
    final ProcessName name;
    final Mode mode;
    @Nullable Registration outcome;

    /** Empty if there is none. A transfer passes it on. */
    String fence;

    private boolean isReplaced;

    Candidate(SimQuorumNode node, Pid pid, ProcessName name, Mode mode) {
      this.node = node;
      this.pid = pid;
      this.name = name;
      this.mode = mode;
      fence = mode instanceof Mode.Supersede ? Long.toString(100_000 + pid.serial()) : "";
    }

    boolean isOwner() {
      return outcome instanceof Registration.Registered && !isReplaced;
    }

    private boolean mayReplace(Candidate other) {
      return switch (mode) {
        case Mode.Unique _, Mode.Update _, Mode.Restore _ -> false;
        case Mode.Replace() -> true;
        case Mode.Transfer(Pid from) -> from.equals(other.pid);
        case Mode.Supersede() -> !other.fence.isEmpty() && fence.compareTo(other.fence) > 0;
      };
    }

    @Override
    public String toString() {
      return pid + " (" + mode + ")";
    }
  }

  void started(Candidate candidate) {
    for (var other : running.get(candidate.name)) {
      if (candidate.mode.equals(new Mode.Transfer(other.pid))) {
        candidate.fence = other.fence;
      }
    }
    running.put(candidate.name, candidate);
    unclaimed.put(candidate.pid, candidate);
  }

  void ended(Candidate candidate) {
    running.remove(candidate.name, candidate);
  }

  List<Candidate> all() {
    return running.values().stream().filter(Candidate::isOwner).toList();
  }

  Optional<Candidate> of(ProcessName name) {
    return running.get(name).stream().filter(Candidate::isOwner).findFirst();
  }

  /** The table has the claim. A process that it replaces on purpose keeps running. */
  void claimed(Pid pid) {
    Candidate successor = unclaimed.remove(pid);
    if (successor == null) {
      return;
    }
    for (var other : running.get(successor.name)) {
      if (other != successor && !unclaimed.containsKey(other.pid)) {
        other.isReplaced |= successor.mayReplace(other);
      }
    }
  }

  /** Two owners can only begin to overlap here. */
  void registered(Candidate owner) {
    claimed(owner.pid);
    for (var other : running.get(owner.name)) {
      if (other != owner && other.isOwner() && owner.isOwner()) {
        assertThat(other.node.isPaused())
            .as("%s has two owners: %s and %s", owner.name, other, owner)
            .isTrue();
        other.node.overdue.add(other);
      }
    }
  }
}
