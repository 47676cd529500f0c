package io.roster.core.supervisor;

/**
 * Counts of a supervisor's children. {@code active} counts live processes, the others count
 * specifications.
 */
public record ChildCounts(int specs, int active, int supervisors, int workers) {}
