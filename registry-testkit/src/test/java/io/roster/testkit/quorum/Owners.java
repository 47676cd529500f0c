package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.internal.NamesInput.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Knows which running processes believe that they own a name, and checks that it is only one. */
final class Owners {
  private final List<Candidate> running = new ArrayList<>();

  /** A process that registers one name, and traps exits. */
  static final class Candidate {
    final SimQuorumNode node;
    final Pid pid;
    final ProcessName name;
    final Mode mode;
    @Nullable Registration outcome;
    private boolean isReplaced;
    private boolean hasClaimed;

    Candidate(SimQuorumNode node, Pid pid, ProcessName name, Mode mode) {
      this.node = node;
      this.pid = pid;
      this.name = name;
      this.mode = mode;
    }

    boolean isOwner() {
      return outcome instanceof Registration.Registered && !isReplaced;
    }

    /** Later processes mostly have greater fences. */
    String fence() {
      return mode instanceof Mode.Supersede ? Long.toString(100_000 + pid.serial()) : "";
    }

    private boolean mayReplace(Candidate other) {
      return switch (mode) {
        case Mode.Unique() -> false;
        case Mode.Replace() -> true;
        case Mode.Transfer(Pid from) -> from.equals(other.pid);
        case Mode.Supersede() -> !other.fence().isEmpty() && fence().compareTo(other.fence()) > 0;
      };
    }

    @Override
    public String toString() {
      return pid + " (" + mode + ")";
    }
  }

  void started(Candidate candidate) {
    running.add(candidate);
  }

  void ended(Candidate candidate) {
    running.remove(candidate);
  }

  List<Candidate> all() {
    return running.stream().filter(Candidate::isOwner).toList();
  }

  Optional<Candidate> of(ProcessName name) {
    return running.stream().filter(one -> one.isOwner() && one.name.equals(name)).findFirst();
  }

  /** The table has the claim. A process that it replaces on purpose keeps running. */
  void claimed(Candidate heir) {
    if (heir.hasClaimed) {
      return;
    }
    heir.hasClaimed = true;
    for (var other : running) {
      if (other != heir && other.hasClaimed && other.name.equals(heir.name)) {
        other.isReplaced |= heir.mayReplace(other);
      }
    }
  }

  /** Two owners can only begin to overlap here. */
  void registered(Candidate owner) {
    claimed(owner);
    for (var other : running) {
      if (other != owner && other.name.equals(owner.name) && other.isOwner() && owner.isOwner()) {
        assertThat(other.node.isPaused())
            .as("%s has two owners: %s and %s", owner.name, other, owner)
            .isTrue();
        other.node.overdue.add(other);
      }
    }
  }
}
