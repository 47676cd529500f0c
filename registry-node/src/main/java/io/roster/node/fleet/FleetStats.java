package io.roster.node.fleet;

import java.time.Duration;

/**
 * Statistics of one node's workers. Counters start with the node.
 *
 * @param started starts and restarts, not counting moves
 * @param oldestMove the age of the oldest running move
 * @param framesRefused invalid frames from other nodes
 */
public record FleetStats(
    int running,
    long started,
    long movedOut,
    long movedIn,
    long movesAborted,
    int movesRunning,
    Duration oldestMove,
    long framesRefused) {}
