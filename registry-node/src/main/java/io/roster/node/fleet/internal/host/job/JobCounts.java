package io.roster.node.fleet.internal.host.job;

/**
 * The jobs of one type on one node. Those that wait for a retry are not counted.
 *
 * @param type such as {@code job.charge}
 * @param waiting those that wait for room, as far as the node's queue holds them
 * @param timedOut attempts whose code has not ended after their timeout
 * @param unreadable those whose input this node cannot read
 * @param isBlocked whether attempts that have timed out take all places
 */
public record JobCounts(
    String type, int waiting, int running, int timedOut, int unreadable, boolean isBlocked) {}
