package io.roster.core.supervisor;

import io.roster.core.process.StartName;
import java.util.Optional;

/** The settings of a supervisor. A dynamic supervisor ignores the ids and order of its children. */
record SupervisorConfig(
    RestartStrategy strategy,
    RestartLimit limit,
    AutoShutdown autoShutdown,
    boolean dynamic,
    int childrenMax) {

  SupervisorConfig {
    if (childrenMax < 0) {
      throw new IllegalArgumentException(
          "expected childrenMax of zero or more, got: " + childrenMax);
    }
  }

  boolean independent() {
    return strategy == RestartStrategy.ONE_FOR_ONE;
  }

  /** Whether a child's specification is removed when it stops permanently. */
  boolean forgets(ChildPolicy policy) {
    return dynamic || policy.restart() == Restart.TEMPORARY;
  }

  /** Why {@code spec} is not valid here, or the empty string. */
  String problemWith(ChildSpec spec) {
    if (spec.policy().significant() && autoShutdown == AutoShutdown.NEVER) {
      return "expected no significant child under a supervisor with auto shutdown NEVER, got: "
          + spec.id();
    }
    if (spec.policy().standsBy() && spec.options().name() instanceof StartName.Anonymous) {
      return "expected a name for a standby child, got none: " + spec.id();
    }
    return "";
  }

  /** Why a child cannot be added, if it cannot. {@code present} is the child with the same id. */
  Optional<ChildResult> refusalToStart(ChildSpec spec, Optional<Child> present, int size) {
    String problem = problemWith(spec);
    if (!problem.isEmpty()) {
      return Optional.of(new ChildResult.BadSpec(problem));
    }
    if (present.isPresent()) {
      return present
          .flatMap(Child::pid)
          .<ChildResult>map(ChildResult.AlreadyStarted::new)
          .or(() -> Optional.of(new ChildResult.AlreadyPresent()));
    }
    return size < childrenMax()
        ? Optional.empty()
        : Optional.of(new ChildResult.MaxChildren(childrenMax()));
  }

  /** Only a stopped child can be restarted or deleted. */
  static Optional<ChildResult> refusalUnlessDown(Optional<ChildInfo.Status> present) {
    return present.isEmpty()
        ? Optional.of(new ChildResult.NotFound())
        : switch (present.get()) {
          case DOWN -> Optional.empty();
          case RUNNING, STARTING, STOPPING -> Optional.of(new ChildResult.Running());
          case RESTARTING, STANDING_BY -> Optional.of(new ChildResult.Restarting());
        };
  }
}
