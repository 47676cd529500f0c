package io.roster.node.names;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.ProcessName;

/** The global names that only Roster registers, such as those of locks. */
final class ReservedNames {
  static final String RULE = "names that begin with $ are reserved for Roster";

  private ReservedNames() {}

  static boolean contains(ProcessName name) {
    return name.value().startsWith("$");
  }

  static ProcessName checked(ProcessName name) {
    checkArgument(!contains(name), "name %s: %s", name, RULE);
    return name;
  }
}
