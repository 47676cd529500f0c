package io.roster.junit;

/** The rows of the table in {@code docs/registry/modes.md}, which {@link ModesTest} compares. */
public enum Difference {
  GRANTS_IN_A_SPLIT("Grants in a split"),
  LEASES_IN_A_SPLIT("Leases in a split"),
  READS_IN_A_SPLIT("Reads in a split"),
  NAMES_OF_A_FAILED_NODE("The names of a failed node"),
  MOST_NODES_FAIL("Most nodes or disks fail"),
  FULL_RESTART("A restart of all nodes"),
  LOST_PROCESS_OF_A_LEASE("A lease that loses its node"),
  LOST_NAME_OF_A_LEASE("A lease that loses a name"),
  CONSISTENT_LOOKUPS("Consistent lookups");

  final String title;

  Difference(String title) {
    this.title = title;
  }
}
