package io.roster.testkit.drill.gossip;

import java.util.List;

/**
 * One fault and the nodes' reports around it.
 *
 * @param before the reports between the previous round and the fault
 * @param sightings the reports since the start of the fault, in order
 * @param whole whether every node saw all others alive at the end
 */
record Round(
    int number,
    long beginNanos,
    long endNanos,
    List<Sighting> before,
    List<Sighting> sightings,
    boolean whole) {}
