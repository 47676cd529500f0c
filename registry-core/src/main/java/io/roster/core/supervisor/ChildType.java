package io.roster.core.supervisor;

/** The kind of a child, for counts and listings. */
public enum ChildType {
  WORKER,
  SUPERVISOR
}
