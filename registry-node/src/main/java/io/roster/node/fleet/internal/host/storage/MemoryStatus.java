package io.roster.node.fleet.internal.host.storage;

import java.util.Map;

/**
 * How the store in the nodes' memory is doing.
 *
 * @param fill the share of its limit that is used; from 1 on, new ids and growth are refused
 * @param bytes the size of one copy of all states
 * @param ids the number of stored ids of each type
 * @param lostPercent the share of all ids whose copies are gone, or beyond a split
 * @param lostAtStop how many states were lost when all nodes were stopped
 * @param kept how many states a split has set aside
 * @param isUsed see {@link StoreUse}
 */
public record MemoryStatus(
    double fill,
    long bytes,
    Map<String, Long> ids,
    int lostPercent,
    long lostAtStop,
    long kept,
    boolean isUsed) {}
